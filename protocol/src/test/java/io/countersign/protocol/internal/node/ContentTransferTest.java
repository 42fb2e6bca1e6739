package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.TransferProtocol.ContentPiece;
import io.countersign.protocol.wire.TransferProtocol.ContentReceived;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a {@link ContentSender} and a {@link ContentReceiver} on a link that can lose messages. */
class ContentTransferTest {
  private static final String FROM = "coordinator-1";
  private static final String TO = "agents-1";
  private static final Octets LARGEST = content(LargeContent.MAX_BYTES, 1);
  private static final Octets OTHER = content(Wire.MAX_CONTENT + 1, 2);

  private final Deque<WireMessage> outward = new ArrayDeque<>();
  private final Deque<WireMessage> back = new ArrayDeque<>();
  private final ContentSender sender = new ContentSender((to, message) -> outward.add(message));
  private final ContentReceiver receiver = new ContentReceiver((to, message) -> back.add(message));
  private final List<ContentReceiver.Delivery> delivered = new ArrayList<>();
  private Duration now = Duration.ZERO;
  private long bytesSent;

  private static Octets content(int size, long seed) {
    byte[] bytes = new byte[size];
    new Random(seed).nextBytes(bytes);
    return Octets.of(bytes);
  }

  private static WireMessage ask(String agent, Octets content) {
    return new AgentProtocol.AskApproval(Octets.of(new byte[32]), agent, "d", "a.b.c", content);
  }

  /** Delivers messages both ways, for at most this many round trips. */
  private void run(int rounds) {
    for (int round = 0; round < rounds; round++) {
      assertThat(
              outward.stream().filter(m -> m instanceof ContentPiece p && p.bytes().length() > 0))
          .as("pieces under way")
          .hasSizeLessThan(2);
      while (!outward.isEmpty()) {
        byte[] payload = Wire.encode(outward.element());
        assertThat(payload.length).isLessThan(ContentSender.PIECE_BYTES + 1024);
        bytesSent += payload.length;
        WireMessage read = Wire.decode(Wire.typeOf(outward.remove()), payload);
        receiver.take(FROM, (TransferProtocol) read, now).ifPresent(delivered::add);
      }
      while (!back.isEmpty()) {
        sender.received(TO, (ContentReceived) back.remove(), now);
      }
    }
  }

  private void pass(Duration time) {
    now = now.plus(time);
    sender.tick(now);
    receiver.expire(now);
  }

  private boolean wasDelivered(WireMessage... messages) {
    // Not an assertion on the lists, whose failure would print megabytes.
    return delivered.stream()
        .map(ContentReceiver.Delivery::message)
        .toList()
        .equals(List.of(messages));
  }

  @Test
  void theLargestContentTravelsOnceForAllAgentsOfANode() {
    sender.send(TO, ask("ada", LARGEST), now);
    sender.send(TO, ask("boris", LARGEST), now);
    sender.send(TO, ask("ada", LARGEST), now);
    run(40);
    sender.send(TO, ask("cleo", LARGEST), now);
    run(2);

    assertThat(wasDelivered(ask("ada", LARGEST), ask("boris", LARGEST), ask("cleo", LARGEST)))
        .isTrue();
    assertThat(bytesSent).isLessThan(LARGEST.length() + 16 * 1024L);
  }

  @Test
  void continuesAfterALostPieceAndAfterALateReply() {
    sender.send(TO, ask("ada", OTHER), now);
    run(2);
    outward.clear();
    pass(ContentSender.ASK_AGAIN);
    run(1);
    pass(ContentSender.ASK_AGAIN);
    run(10);

    assertThat(wasDelivered(ask("ada", OTHER))).isTrue();
    assertThat(bytesSent).isLessThan(OTHER.length() + 16 * 1024L);
  }

  @Test
  void startsAgainIfTheReceiverHasForgottenIt() {
    sender.send(TO, ask("ada", OTHER), now);
    run(3);
    outward.clear();
    pass(ContentReceiver.IDLE.plusSeconds(1));
    run(10);

    assertThat(wasDelivered(ask("ada", OTHER))).isTrue();
    assertThat(bytesSent).isGreaterThan(OTHER.length() + (long) ContentSender.PIECE_BYTES);
  }

  @Test
  void takesNoOtherContentWhileAMessageWaitsInAQueue() {
    sender.send(TO, ask("ada", OTHER), now);
    sender.send(TO, ask("ada", LARGEST), now);
    run(50);
    assertThat(delivered.size()).isEqualTo(1);

    delivered.get(0).release().run();
    pass(ContentSender.ASK_AGAIN);
    run(40);
    assertThat(wasDelivered(ask("ada", OTHER), ask("ada", LARGEST))).isTrue();
  }

  @Test
  void aDocumentTravelsInPiecesIfItDoesNotFitBesideTheListOfItsBatch() {
    Octets document = content(Wire.MAX_CONTENT, 3);
    var plan = new DeviceProtocol.Plan(1, "parallel", Octets.EMPTY, 0, 0, List.of(1, 2));
    var prepare =
        new DeviceProtocol.Prepare(Octets.EMPTY, "use", document, plan, Octets.EMPTY, List.of());
    var withList = new DeviceProtocol.PrepareUse(prepare, new Use("batch", content(4096, 4), 0));
    var withoutList = new DeviceProtocol.PrepareUse(prepare, new Use("batch", Octets.EMPTY, 0));

    assertThat(ContentSender.isLarge(withoutList)).isFalse();
    assertThat(ContentSender.isLarge(withList)).isTrue();
    sender.send(TO, withList, now);
    run(10);
    assertThat(wasDelivered(withList)).isTrue();
  }

  @Test
  void givesUpOnASilentNode() {
    sender.send(TO, ask("ada", OTHER), now);
    outward.clear();
    pass(ContentSender.LIFETIME);

    assertThat(outward).isEmpty();
  }

  @Test
  void holdsContentForTwoSendersAtMost() {
    for (String coordinator : List.of("c-1", "c-2", "c-3")) {
      ContentPiece first = new ContentPiece(OTHER.sha256(), OTHER.length(), 0, Octets.EMPTY);
      assertThat(receiver.take(coordinator, first, now)).isEmpty();
    }

    assertThat(back).hasSize(ContentReceiver.SENDERS_MAX);
  }

  @ParameterizedTest
  @CsvSource({
    "8388609, 0",
    "0, 0",
    "-1, 0",
    "2000000, -1",
    "2000000, 1999999",
    "2000000, 2147483647"
  })
  void refusesAPieceOutOfBounds(int size, int offset) {
    ContentPiece piece = new ContentPiece(OTHER.sha256(), size, offset, Octets.ofHex("0000"));

    assertThatThrownBy(() -> receiver.take(FROM, piece, now))
        .isInstanceOfSatisfying(WireException.class, e -> assertThat(e.sender()).contains(FROM));
  }
}
