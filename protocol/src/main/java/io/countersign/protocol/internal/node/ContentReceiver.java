package io.countersign.protocol.internal.node;

import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of {@link TransferProtocol}. It holds one content for each of at most two senders:
 * the serving coordinator and its successor. A piece for which there is no room gets no reply, and
 * its sender asks again. Times are monotonic. Not thread-safe, except for {@link Delivery#release}.
 */
public final class ContentReceiver {
  static final int SENDERS_MAX = 2;

  /** Time after which content that its sender has not mentioned is dropped. */
  static final Duration IDLE = Duration.ofSeconds(10);

  private static final int ID_BYTES = 32;

  private final BiConsumer<String, WireMessage> wire;
  private final Map<String, Slot> bySender = new HashMap<>();

  /**
   * A message with its content attached again.
   *
   * @param contentBytes the size of the content
   * @param release must run once, when the message no longer waits in a queue; until then its
   *     sender cannot send other content
   */
  public record Delivery(WireMessage message, int contentBytes, Runnable release) {}

  private static final class Slot {
    final Octets id;
    final int size;
    final AtomicInteger deliveries = new AtomicInteger();
    ByteBuffer arriving;
    @Nullable Octets whole;
    Duration mentioned = Duration.ZERO;

    Slot(Octets id, int size) {
      this.id = id;
      this.size = size;
      this.arriving = ByteBuffer.allocate(size);
    }

    int received() {
      return whole != null ? size : arriving.position();
    }

    void append(Octets bytes) {
      arriving.put(bytes.asBuffer());
      if (!arriving.hasRemaining()) {
        whole = Octets.of(arriving.array());
        arriving = ByteBuffer.allocate(0);
      }
    }
  }

  /**
   * @param wire sends one message to a party
   */
  public ContentReceiver(BiConsumer<String, WireMessage> wire) {
    this.wire = wire;
  }

  /**
   * Takes a message from an authenticated sender.
   *
   * @return the message that it completes, if any
   * @throws WireException {@code wire:payload}, {@code wire:type}
   */
  public Optional<Delivery> take(String from, TransferProtocol message, Duration now) {
    try {
      if (message instanceof TransferProtocol.ContentPiece piece) {
        take(from, piece, now);
        return Optional.empty();
      }
      if (message instanceof TransferProtocol.Detached detached) {
        return attach(from, detached);
      }
      throw new WireException("wire:type", "only a coordinator accepts " + Wire.typeOf(message));
    } catch (WireException e) {
      throw e.sentBy(from);
    }
  }

  private void take(String from, TransferProtocol.ContentPiece piece, Duration now) {
    if (piece.id().length() != ID_BYTES
        || piece.size() <= 0
        || piece.size() > LargeContent.MAX_BYTES
        || piece.offset() < 0
        || piece.offset() > piece.size() - piece.bytes().length()) {
      throw new WireException(
          "wire:payload",
          "a piece of %d bytes at %d of content of %d bytes; such content has at most 8 MiB"
              .formatted(piece.bytes().length(), piece.offset(), piece.size()));
    }
    Slot slot = bySender.get(from);
    if (slot == null || !slot.id.equals(piece.id()) || slot.size != piece.size()) {
      if (slot == null ? bySender.size() >= SENDERS_MAX : slot.deliveries.get() > 0) {
        return;
      }
      slot = new Slot(piece.id(), piece.size());
      bySender.put(from, slot);
    }
    slot.mentioned = now;
    if (slot.whole == null && piece.offset() == slot.received()) {
      slot.append(piece.bytes());
    }
    wire.accept(from, new TransferProtocol.ContentReceived(slot.id, slot.received()));
  }

  /** Drops a message whose content is not here, as if it were lost: its sender will repeat it. */
  private Optional<Delivery> attach(String from, TransferProtocol.Detached detached) {
    WireMessage bare = Wire.decode(detached.type(), detached.payload().toByteArray());
    Slot slot = bySender.get(from);
    if (slot == null || slot.whole == null || !slot.id.equals(detached.id())) {
      return Optional.empty();
    }
    WireMessage whole = EnclosedContent.with(bare, slot.whole);
    slot.deliveries.incrementAndGet();
    return Optional.of(new Delivery(whole, slot.size, slot.deliveries::decrementAndGet));
  }

  /** Drops idle content. Call it for every message; probes make that often enough. */
  public void expire(Duration now) {
    bySender
        .values()
        .removeIf(
            slot -> slot.deliveries.get() == 0 && now.minus(slot.mentioned).compareTo(IDLE) > 0);
  }
}
