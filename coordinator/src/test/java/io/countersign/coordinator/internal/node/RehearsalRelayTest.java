package io.countersign.coordinator.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RehearsalRelayTest {
  private final Ring ring = TestRing.shared(2, 3).ring();
  private final String device = ring.swa().device(1).name();
  private final List<SecureChannel.Message> sent = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private final RehearsalRelay relay = new RehearsalRelay(ring, () -> now, sent::add);

  private Question question(int number) {
    Octets challenge = Octets.of(new byte[] {(byte) number}).sha256();
    return new Question(device, challenge, challenge, Octets.EMPTY, Octets.EMPTY);
  }

  @Test
  void aFloodReachesADeviceOncePerInterval() {
    for (int i = 0; i < 100; i++) {
      assertThat(relay.ask("r" + i % 3, question(i)).state()).isEqualTo(Answer.PENDING);
    }
    assertThat(sent).hasSize(1);
    now = now.plus(RehearsalRelay.SPACING);
    relay.ask("r0", question(100));
    assertThat(sent).hasSize(2);
  }

  @Test
  void onlyTheAskedDeviceAnswersAndALostQuestionIsSentAgain() {
    Question question = question(1);
    var reply = new DeviceProtocol.Rehearsed(question.unproved(Answer.LOCKED, ""));
    relay.ask("r", question);
    relay.take(ring.swa().device(2).name(), reply);
    now = now.plus(RehearsalRelay.RESEND);
    assertThat(relay.ask("r", question).state()).isEqualTo(Answer.PENDING);
    assertThat(sent).hasSize(2);
    relay.take(device, reply);
    assertThat(relay.ask("r", question)).isEqualTo(reply.answer());
  }
}
