package io.countersign.deploy.cluster;

import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when the messages for one party leave, after Nagle (RFC 896). While few questions are
 * open between the two, at once. With {@link #BUSY} of them, or {@link #STILL_BUSY} soon after, the
 * line is busy until all are answered: who asks keeps his next questions until then, who answers
 * keeps the answers. So under load each wakes, syncs its log and writes to the network once for
 * many, and without load nothing waits.
 *
 * <p>Messages are sealed, so they are only counted: what a coordinator sends is a question, what
 * others send an answer. Some get none, or are lost; therefore nothing waits for longer than {@link
 * #LONGEST}, and a line counts anew when it was busy for {@link #BUSIEST}, or is not and was silent
 * for {@link #LONGEST}. Times are nanoseconds of a monotonic clock. Thread: one.
 */
final class Batching {
  /** More than meet by chance at half of a ring's load, where to wait would only delay them. */
  static final int BUSY = 12;

  /** Enough for {@link #BUSIEST} after that: more than one request and the probes have open. */
  static final int STILL_BUSY = 5;

  /** Far below every deadline. */
  static final Duration LONGEST = Duration.ofMillis(200);

  /** A parcel of exponentiations takes longer than its first answers may wait. */
  static final Duration BUSIEST = Duration.ofSeconds(1);

  private final boolean asks;
  private final List<SealedEnvelope> kept = new ArrayList<>();
  private int octets;
  private int open;
  private boolean busy;

  /** When the line became busy; while it is not, when a message was counted last. */
  private long since;

  /** When {@link #BUSY} questions were open last. */
  private OptionalLong crowded = OptionalLong.empty();

  /** When the first of those was kept. */
  private long keptSince;

  /** Whether the line was free since the first of those was kept: they do not wait again. */
  private boolean due;

  /**
   * @param asks whether this end sends the questions
   */
  Batching(boolean asks) {
    this.asks = asks;
  }

  /** Whether a message fits into one {@link Parcel} with those that are kept. */
  boolean hasRoomFor(SealedEnvelope message) {
    return kept.isEmpty()
        || (kept.size() < Parcel.MOST_ENVELOPES && octets + message.length() <= Parcel.MOST_OCTETS);
  }

  /** A message for which there is room is to be sent. */
  void keep(SealedEnvelope message, long now) {
    if (kept.isEmpty()) {
      keptSince = now;
    }
    kept.add(message);
    octets += message.length();
    if (!asks) {
      count(-1, now);
    }
  }

  /** So many messages came from the other end. */
  void arrived(int messages, long now) {
    count(asks ? -messages : messages, now);
  }

  /** How long what is kept may still wait, zero if it is due; empty if nothing is kept. */
  Optional<Duration> patience(long now) {
    expire(now);
    long left = Math.min(LONGEST.toNanos() - (now - keptSince), BUSIEST.toNanos() - (now - since));
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(busy && !due ? Math.max(0, left) : 0));
  }

  /** What was kept, in its order; it is sent now. */
  List<SealedEnvelope> take(long now) {
    List<SealedEnvelope> taken = List.copyOf(kept);
    kept.clear();
    due = false;
    octets = 0;
    if (asks) {
      count(taken.size(), now);
    }
    return taken;
  }

  private void count(int questions, long now) {
    expire(now);
    open = Math.max(0, open + questions);
    if (!busy) {
      since = now;
    }
    if (open >= BUSY) {
      crowded = OptionalLong.of(now);
    }
    if (open == 0) {
      busy = false;
    } else if (!busy && open >= STILL_BUSY && wasCrowded(now)) {
      busy = true;

      due = !kept.isEmpty();
    }
  }

  private boolean wasCrowded(long now) {
    return crowded.isPresent() && now - crowded.getAsLong() < BUSIEST.toNanos();
  }

  private void expire(long now) {
    if (now - since >= (busy ? BUSIEST : LONGEST).toNanos()) {
      busy = false;
      open = 0;
    }
  }
}
