package io.countersign.device.internal.admission;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Bounds queued messages and bytes, in total and per sender. With several active coordinators each
 * gets at most half, so that none can starve the others. A sender with no bytes queued may exceed
 * its half with one message. Not thread-safe.
 */
public final class SenderQuota {
  /** Divisor for one sender's part of the total. */
  private static final int SHARE = 2;

  private static final Used NOTHING = new Used(0, 0);

  private final Ring ring;
  private final String where;
  private final Map<String, Used> bySender = new HashMap<>();
  private Used all = NOTHING;

  private record Used(int messages, long bytes) {
    private Used and(int moreMessages, long moreBytes) {
      return new Used(messages + moreMessages, bytes + moreBytes);
    }
  }

  /**
   * @param where the end of the refusal text "has 3 messages ..."
   */
  public SenderQuota(Ring ring, String where) {
    this.ring = ring;
    this.where = where;
  }

  /** Returns the number of occupied slots. */
  public int messages() {
    return all.messages;
  }

  /** Returns the reason why a message of this size does not fit; empty if it fits. */
  public Optional<String> reasonIfFull(String sender, long bytes, int maxMessages, long maxBytes) {
    Optional<String> full = reasonIfFull(all, bytes, maxMessages, maxBytes, "");
    if (full.isPresent() || ring.inForce(Role.COORDINATOR).size() < 2) {
      return full;
    }
    Used own = bySender.getOrDefault(sender, NOTHING);
    long share = own.bytes == 0 ? maxBytes : maxBytes / SHARE;
    return reasonIfFull(own, bytes, Math.max(1, maxMessages / SHARE), share, " of " + sender);
  }

  private Optional<String> reasonIfFull(
      Used used, long bytes, int maxMessages, long maxBytes, String whose) {
    if (used.messages >= maxMessages) {
      return Optional.of(
          "has %d messages%s %s, its limit is %d"
              .formatted(used.messages, whose, where, maxMessages));
    }
    return used.bytes + bytes > maxBytes
        ? Optional.of(
            "has messages%s of %d bytes %s, its limit is %d"
                .formatted(whose, used.bytes, where, maxBytes))
        : Optional.empty();
  }

  public void take(String sender, long bytes) {
    add(sender, 1, bytes);
  }

  /** Frees a message's bytes but keeps its slot. */
  public void freeBytes(String sender, long bytes) {
    add(sender, 0, -bytes);
  }

  public void freeSlot(String sender) {
    add(sender, -1, 0);
  }

  private void add(String sender, int messages, long bytes) {
    all = all.and(messages, bytes);
    Used own = bySender.getOrDefault(sender, NOTHING).and(messages, bytes);
    if (own.equals(NOTHING)) {
      bySender.remove(sender);
    } else {
      bySender.put(sender, own);
    }
  }
}
