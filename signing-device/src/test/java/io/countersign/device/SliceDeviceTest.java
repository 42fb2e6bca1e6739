package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.policy.SliceRule;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.PrepareUse;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A device that is asked to sign a slice of a batch. */
class SliceDeviceTest {
  private static final TestMandates MAKE = new TestMandates(Bench.TEST_RING, Bench.NOW);
  private static final Mandate BATCH = MAKE.batch("a.jar", "b.jar", "c.exe");
  private static final SignedRequest ORDER = MAKE.order(BATCH, 1, "b.jar", "c.exe").sign();
  private static final TestAttempt ATTEMPT = attempt(ORDER, SigningMode.PARALLEL);

  private final TestPeople people = new TestPeople(Bench.TEST_RING);
  private final Ring ring = Bench.RING.snapshot();
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);

  private static TestAttempt attempt(SignedRequest request, SigningMode mode) {
    return new TestAttempt(request, Bench.plan(request, mode, 1, 1, 2, 3));
  }

  private static PrepareUse prepare(Mandate mandate, TestMandates.Draft order, SigningMode mode) {
    SignedRequest signed = order.sign();
    TestAttempt attempt = attempt(signed, mode);
    return new PrepareUse(
        new Prepare(
            signed.id(),
            signed.jws().text(),
            order.content,
            attempt.plan(),
            attempt.hash(),
            Bench.approvals(mandate.parent(), 1)),
        TestMandates.slot(mandate, Slice.first(signed.request())));
  }

  private static PrepareUse prepare(TestMandates.Draft order) {
    return prepare(BATCH, order, SigningMode.PARALLEL);
  }

  private static PrepareUse prepare() {
    return prepare(MAKE.order(BATCH, 1, "b.jar", "c.exe"));
  }

  private void assertRefuses(DeviceProtocol message, String check) {
    assertThat(device.ask(message, Refused.class).refusal().check()).isEqualTo(check);
  }

  private void changeRules(String names) {
    MachineRule rule = new MachineRule(List.of(), List.of(), List.of(), List.of(names), 0);
    var machine = new AccessPolicy.Machine("agent-1-1", List.of(rule), "");
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(machine)));
  }

  @Test
  void signsEachEntryAsItWouldAloneAndLogsItByName() {
    Voted vote = device.ask(prepare(), Voted.class);
    assertThat(device.ask(prepare(), Voted.class)).isEqualTo(vote);
    Octets values = device.ask(ATTEMPT.signPartially(), PartiallySigned.class).y();

    List<Octets> alone = new ArrayList<>();
    for (int slot = 1; slot <= 2; slot++) {
      SigningRequest entry = BATCH.entries().get(slot).enclosing(true);
      IdentitySigner requester = Bench.TEST_RING.identity(TestRing.REQUESTER);
      SignedRequest use =
          SignedRequest.sign(entry, requester.publicKey().serial(), requester::sign);
      TestAttempt single = attempt(use, SigningMode.PARALLEL);
      device.ask(
          new PrepareUse(
              Bench.prepare(
                  use,
                  single.plan(),
                  TestMandates.content(entry.name()),
                  Bench.approvals(BATCH.parent(), 1)),
              TestMandates.slot(BATCH, slot)),
          Voted.class);
      alone.add(device.ask(single.signPartially(), PartiallySigned.class).y());
      assertThat(Slice.Line.parse(device.record(0).texts("entries").get(slot - 1)))
          .isEqualTo(new Slice.Line(use.id().hex(), "document", entry.digest(), "", entry.name()));
      assertThat(device.record(1).texts("entries").get(slot - 1)).isEqualTo(use.id().hex());
    }
    assertThat(values).isEqualTo(Octets.join(alone));
  }

  @Test
  void refusesAnEntryWithOtherBytes() {
    assertRefuses(prepare(MAKE.order(BATCH, 1, "b.jar", "d.exe")), "request:digest");
    assertRefuses(prepare(MAKE.order(BATCH, 1, "b.jar", "c.exe and more")), "request:digest");
  }

  @Test
  void refusesSlotsThatTheBatchLacksAndOrdersOfAnother() {
    assertRefuses(prepare(MAKE.order(BATCH, 2, "c.exe", "d.exe")), "mandate:slot");
    assertRefuses(prepare(MAKE.order(BATCH, 1, "b.jar")), "mandate:slot");
    TestMandates.Draft renamed = MAKE.order(BATCH, 0, "a.jar", "b.jar");
    renamed.name = Slice.name(ORDER.id(), 0, 2);
    assertRefuses(prepare(renamed), "mandate:slot");
    assertRefuses(
        prepare(MAKE.order(MAKE.batch("a.jar", "b.jar"), 0, "a.jar", "b.jar")), "mandate:foreign");
  }

  @Test
  void neverSignsTheOrderItself() {
    TestMandates.Draft order = MAKE.order(BATCH, 1, "b.jar", "c.exe");
    assertRefuses(
        Bench.prepare(ORDER, ATTEMPT.plan(), order.content, Bench.approvals(ORDER, 1)),
        "request:purpose");
    assertRefuses(prepare(BATCH, order, SigningMode.SERIAL), "request:purpose");
    Mandate grant = MAKE.grant(5);
    assertRefuses(
        prepare(grant, MAKE.order(grant, 0, "a.jar", "b.jar"), SigningMode.PARALLEL),
        "mandate:purpose");

    device.ask(prepare(), Voted.class);
    device.restart();
    assertRefuses(ATTEMPT.signPartially(), "attempt:retired");
    assertRefuses(ATTEMPT.prove(), "attempt:retired");
  }

  @Test
  void refusesAnOrderForSerialMode() {
    TestMandates.Draft order = MAKE.order(BATCH, 1, "b.jar", "c.exe");
    order.mode = "serial";
    assertThatThrownBy(() ->
            SliceRule.require(ring, Bench.mainKey(), order.sign(), BATCH, order.content, Bench.NOW))
        .hasMessageContaining("parallel mode");
  }

  @Test
  void anApprovalMustCountForEveryEntry() {
    changeRules("*.jar");
    device.ask(prepare(MAKE.order(BATCH, 0, "a.jar", "b.jar")), Voted.class);
    assertRefuses(prepare(), "quorum");
  }

  @Test
  void withholdsItsValuesIfTheRecordChangesWhileItComputes() {
    device.holdingComputations().ask(prepare(), Voted.class);
    assertThat(device.ask(ATTEMPT.signPartially())).isEmpty();
    changeRules("*.jar");
    assertThat(device.compute()).singleElement().isInstanceOf(Refused.class);
  }

  @Test
  void withholdsThemIfItIsPausedMeanwhile() {
    device.holdingComputations().ask(prepare(), Voted.class);
    assertThat(device.ask(ATTEMPT.signPartially())).isEmpty();
    device.localPause = Optional.of("paused by ada");
    assertThat(device.compute()).singleElement().isInstanceOf(Refused.class);
  }

  @Test
  void provesOnlyAnEntryOfTheSlice() {
    device.ask(prepare(), Voted.class);
    device.ask(ATTEMPT.signPartially(), PartiallySigned.class);
    assertRefuses(new DeviceProtocol.ProveEntry(ATTEMPT.prove(), 2), "prove:released");
    assertRefuses(new DeviceProtocol.ProveEntry(ATTEMPT.prove(), -1), "message:form");
    device.ask(new DeviceProtocol.ProveEntry(ATTEMPT.prove(), 1), DeviceProtocol.Proved.class);
  }
}
