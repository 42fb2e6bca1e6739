package io.countersign.device;

import static io.countersign.device.Refusals.assertRefuses;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.internal.check.MessageValidator;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Prove;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests messages from an authenticated sender that have missing or oversized fields. */
@NullUnmarked
class MessageValidatorTest {
  private static final Octets ID = Octets.of(new byte[32]);
  private static final Octets SHORT = Octets.of(new byte[31]);
  private static final Plan PLAN = new Plan(1, "parallel", ID, 0, 0, List.of(1, 2, 4));

  static Stream<DeviceProtocol> malformed() {
    List<Integer> many = IntStream.rangeClosed(1, 17).boxed().toList();
    List<Vote> votes = Collections.nCopies(Threshold.DEVICES_MAX + 1, new Vote(1, ID));
    List<Hop> hops = Collections.nCopies(16, new Hop(1, ID, ID, ID));
    return Stream.of(
        new Prepare(null, "", null, PLAN, ID, List.of()),
        new Prepare(SHORT, "", null, PLAN, ID, List.of()),
        new Prepare(ID, null, null, PLAN, ID, List.of()),
        new Prepare(ID, "", null, null, ID, List.of()),
        new Prepare(ID, "", null, PLAN, null, List.of()),
        new Prepare(ID, "", null, PLAN, SHORT, List.of()),
        new Prepare(ID, "", null, new Plan(1, null, ID, 0, 0, List.of()), ID, List.of()),
        new Prepare(ID, "", null, new Plan(1, "serial", null, 0, 0, List.of()), ID, List.of()),
        new Prepare(ID, "", null, new Plan(1, "serial", SHORT, 0, 0, List.of()), ID, List.of()),
        new Prepare(ID, "", null, new Plan(1, "serial", ID, 0, 0, many), ID, List.of()),
        new SignPartially(null, 1, ID, List.of()),
        new SignPartially(ID, 1, SHORT, List.of()),
        new SignPartially(ID, 1, ID, List.of(new Vote(1, null))),
        new SignPartially(ID, 1, ID, votes),
        new SignHop(null, 1, ID, List.of(), List.of()),
        new SignHop(ID, 1, ID, List.of(new Vote(1, null)), List.of()),
        new SignHop(ID, 1, ID, List.of(), List.of(new Hop(1, null, ID, ID))),
        new SignHop(ID, 1, ID, List.of(), List.of(new Hop(1, ID, null, ID))),
        new SignHop(ID, 1, ID, List.of(), List.of(new Hop(1, ID, ID, null))),
        new SignHop(ID, 1, ID, List.of(), hops),
        new Prove(null, 1, ID),
        new DeviceProtocol.ProveHop(null, 1, ID, List.of()),
        new DeviceProtocol.ProveHop(ID, 1, ID, List.of(new DeviceProtocol.Hop(1, null, ID, ID))),
        new Prove(ID, 1, null),
        new DeviceProtocol.PrepareUse(null, new Use("", ID, 0)),
        new DeviceProtocol.PrepareUse(prepare(PLAN), null),
        new DeviceProtocol.PrepareUse(prepare(PLAN), new Use(null, ID, 0)),
        new DeviceProtocol.PrepareUse(prepare(PLAN), new Use("", null, 0)),
        new DeviceProtocol.DecryptPartially(null, ID),
        new DeviceProtocol.DecryptPartially(new SignPartially(ID, 1, ID, List.of()), null),
        new DeviceProtocol.Veto(ID, null, ""),
        new DeviceProtocol.Veto(ID, "", null),
        new DeviceProtocol.Revoke(ID, null));
  }

  private static Prepare prepare(Plan plan) {
    return new Prepare(ID, "", null, plan, ID, List.of());
  }

  @Test
  void takesTheLongestListsOfEachMode() {
    int most = Threshold.DEVICES_MAX;
    Vote vote = new Vote(1, ID);
    List<DeviceProtocol> longest =
        List.of(
            prepare(new Plan(1, "parallel", ID, 0, 0, Collections.nCopies(most, 1))),
            prepare(new Plan(1, "serial", ID, 0, 0, Collections.nCopies(16, 1))),
            new SignPartially(ID, 1, ID, Collections.nCopies(most, vote)),
            new SignHop(
                ID,
                1,
                ID,
                Collections.nCopies(16, vote),
                Collections.nCopies(15, new Hop(1, ID, ID, ID))));

    assertThat(longest).allSatisfy(MessageValidator::check);
  }

  @ParameterizedTest
  @MethodSource("malformed")
  void refusesAMessageThatLacksAPart(DeviceProtocol message) {
    assertRefuses(new CoreDevice(1), message, Code.BAD_REQUEST, "message:form");
  }
}
