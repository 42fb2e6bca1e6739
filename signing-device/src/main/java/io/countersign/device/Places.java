package io.countersign.device;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Bounds queued messages and bytes, in total and per sender. With several active coordinators each gets at most half, so that none can starve the others. A sender with no bytes queued may exceed its half with one message. Not thread-safe.
 */
final class Places {
  /**
   * Divisor for one sender's part of the total.
   */
  private static final int SHARE = 2;

  private static final Used NOTHING = new Used(0, 0);

  private final Ring ring;
  private final String where;
  private final Map<String, Used> bySender = new HashMap<>();
  private Used all = NOTHING;

  private record Used(int messages, long octets) {
    private Used and(int moreMessages, long moreOctets) {
      return new Used(messages + moreMessages, octets + moreOctets);
    }
  }

  /**
   * @param where the end of the refusal text "has 3 messages ..."
   */
  Places(Ring ring, String where) {
    this.ring = ring;
    this.where = where;
  }

  /**
   * Returns the number of occupied slots.
   */
  int messages() {
    return all.messages;
  }

  /**
   * Returns the reason why a message of this size does not fit; empty if it fits.
   */
  Optional<String> whyFull(String sender, long octets, int mostMessages, long mostOctets) {
    Optional<String> full = whyFull(all, octets, mostMessages, mostOctets, "");
    if (full.isPresent() || ring.inForce(Role.COORDINATOR).size() < 2) {
      return full;
    }
    Used own = bySender.getOrDefault(sender, NOTHING);
    long share = own.octets == 0 ? mostOctets : mostOctets / SHARE;
    return whyFull(own, octets, Math.max(1, mostMessages / SHARE), share, " of " + sender);
  }

  private Optional<String> whyFull(
      Used used, long octets, int mostMessages, long mostOctets, String whose) {
    if (used.messages >= mostMessages) {
      return Optional.of(
          "has %d messages%s %s, its limit is %d"
              .formatted(used.messages, whose, where, mostMessages));
    }
    return used.octets + octets > mostOctets
        ? Optional.of(
            "has messages%s of %d octets %s, its limit is %d"
                .formatted(whose, used.octets, where, mostOctets))
        : Optional.empty();
  }

  void take(String sender, long octets) {
    add(sender, 1, octets);
  }

  /**
   * Frees a message's bytes but keeps its slot.
   */
  void freeOctets(String sender, long octets) {
    add(sender, 0, -octets);
  }

  void freePlace(String sender) {
    add(sender, -1, 0);
  }

  private void add(String sender, int messages, long octets) {
    all = all.and(messages, octets);
    Used own = bySender.getOrDefault(sender, NOTHING).and(messages, octets);
    if (own.equals(NOTHING)) {
      bySender.remove(sender);
    } else {
      bySender.put(sender, own);
    }
  }
}
