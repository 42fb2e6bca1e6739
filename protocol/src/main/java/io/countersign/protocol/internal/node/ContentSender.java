package io.countersign.protocol.internal.node;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The coordinator's side of {@link TransferProtocol}. Each recipient gets one content at a time,
 * and gets it once for all messages that carry it. Content is never copied whole. As with any
 * message, delivery is not guaranteed. Times are monotonic. Not thread-safe.
 */
public final class ContentSender {
  static final int PIECE_BYTES = 256 * 1024;

  /** Contents that may wait for one recipient. Messages with further ones are dropped. */
  static final int CONTENTS_MAX = 4;

  /** Time without a reply after which the recipient is asked how much it has. */
  static final Duration ASK_AGAIN = Duration.ofSeconds(1);

  /** Time after which a transfer is given up, however far it has come. */
  static final Duration LIFETIME = Duration.ofSeconds(60);

  private final BiConsumer<String, WireMessage> wire;
  private final Map<String, Deque<Transfer>> byRecipient = new HashMap<>();

  private static final class Transfer {
    final Octets id;
    final Octets content;
    final Duration ends;
    final Set<TransferProtocol.Detached> messages = new LinkedHashSet<>();
    Duration askAt;
    boolean asked;
    int received;

    Transfer(Octets id, Octets content, Duration now) {
      this.id = id;
      this.content = content;
      this.ends = now.plus(LIFETIME);
      this.askAt = now;
    }
  }

  /**
   * @param wire sends one message to a party
   */
  public ContentSender(BiConsumer<String, WireMessage> wire) {
    this.wire = wire;
  }

  /** Returns true if the message's content is too large for an envelope, beside a batch's list. */
  public static boolean isLarge(WireMessage message) {
    int list =
        message instanceof DeviceProtocol.PrepareUse m
                && m.use().content().length() > BatchListReceiver.SHORT_BYTES
            ? m.use().content().length()
            : 0;
    return EnclosedContent.of(message)
        .filter(c -> c.length() + list > Wire.MAX_CONTENT)
        .isPresent();
  }

  /** Starts sending a message that {@link #isLarge}. */
  public void send(String to, WireMessage message, Duration now) {
    Octets content = EnclosedContent.of(message).orElseThrow();
    Octets id = idOf(content);
    Deque<Transfer> queue = byRecipient.computeIfAbsent(to, name -> new ArrayDeque<>());
    Transfer transfer = queue.stream().filter(t -> t.id.equals(id)).findFirst().orElse(null);
    if (transfer == null) {
      if (queue.size() >= CONTENTS_MAX) {
        return;
      }
      transfer = new Transfer(id, content, now);
      queue.add(transfer);
      if (queue.size() == 1) {
        ask(to, transfer, now);
      }
    }
    Octets payload = Octets.of(Wire.encode(EnclosedContent.with(message, null)));
    transfer.messages.add(new TransferProtocol.Detached(id, Wire.typeOf(message), payload));
  }

  /** Hashes the content, unless this very object is being sent already. */
  @SuppressWarnings("ReferenceEquality")
  private Octets idOf(Octets content) {
    return byRecipient.values().stream()
        .flatMap(Deque::stream)
        .filter(transfer -> transfer.content == content)
        .map(transfer -> transfer.id)
        .findFirst()
        .orElseGet(content::sha256);
  }

  /** Continues after a recipient's reply. A duplicate reply starts no second piece. */
  public void received(String from, TransferProtocol.ContentReceived reply, Duration now) {
    Deque<Transfer> queue = byRecipient.get(from);
    Transfer transfer = queue == null ? null : queue.peek();
    if (queue == null
        || transfer == null
        || !transfer.id.equals(reply.id())
        || reply.length() < 0
        || (reply.length() <= transfer.received && !transfer.asked)) {
      return;
    }
    int size = transfer.content.length();
    if (reply.length() >= size) {
      queue.remove().messages.forEach(message -> wire.accept(from, message));
      tick(now);
      return;
    }
    transfer.received = reply.length();
    transfer.asked = false;
    transfer.askAt = now.plus(ASK_AGAIN);
    byte[] piece = new byte[Math.min(PIECE_BYTES, size - transfer.received)];
    transfer.content.asBuffer().get(transfer.received, piece);
    wire.accept(
        from,
        new TransferProtocol.ContentPiece(transfer.id, size, transfer.received, Octets.of(piece)));
  }

  /** Restarts stalled transfers and drops old ones. Call it about twice a second. */
  public void tick(Duration now) {
    byRecipient.forEach((to, queue) -> {
      queue.removeIf(transfer -> now.compareTo(transfer.ends) >= 0);
      Transfer first = queue.peek();
      if (first != null && now.compareTo(first.askAt) >= 0) {
        ask(to, first, now);
      }
    });
    byRecipient.values().removeIf(Deque::isEmpty);
  }

  private void ask(String to, Transfer transfer, Duration now) {
    transfer.asked = true;
    transfer.askAt = now.plus(ASK_AGAIN);
    wire.accept(
        to,
        new TransferProtocol.ContentPiece(transfer.id, transfer.content.length(), 0, Octets.EMPTY));
  }
}
