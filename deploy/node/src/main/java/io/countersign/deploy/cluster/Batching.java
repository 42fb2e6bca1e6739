package io.countersign.deploy.cluster;

import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Nagle-style batching (RFC 896) of the messages for one peer. While few requests are outstanding,
 * messages are sent at once. At {@link #BUSY} outstanding requests, or {@link #STILL_BUSY} soon
 * afterwards, the connection is busy until all are answered: the requesting side holds new requests
 * and the responding side holds its responses. Under load, each side thus wakes, syncs its log and
 * writes to the network once per batch.
 *
 * <p>Messages are encrypted, so they are only counted: a coordinator's count as requests, all
 * others as responses. Because some are never answered, no message waits longer than {@link
 * #LONGEST}, and the count resets after {@link #BUSIEST} in the busy state or {@link #LONGEST} of
 * silence outside it. Times are monotonic nanoseconds. Not thread-safe.
 */
final class Batching {
  /**
   * Outstanding requests that start batching. Above chance peaks at half load, where batching would
   * only add latency.
   */
  static final int BUSY = 12;

  /**
   * The lower threshold that applies for {@link #BUSIEST} after {@link #BUSY} was reached. Above
   * what one signing request and the health probes have outstanding.
   */
  static final int STILL_BUSY = 5;

  /** The longest delay of a message, far below every protocol deadline. */
  static final Duration LONGEST = Duration.ofMillis(200);

  /** The longest busy period. A batch of exponentiations can outlast {@link #LONGEST}. */
  static final Duration BUSIEST = Duration.ofSeconds(1);

  private final boolean asks;
  private final List<SealedEnvelope> kept = new ArrayList<>();
  private int bytes;
  private int open;
  private boolean busy;

  /** Start of the busy period, or the time of the last counted message while not busy. */
  private long since;

  /** The last time {@link #BUSY} requests were outstanding. */
  private OptionalLong lastPeak = OptionalLong.empty();

  /** The time at which the oldest held message was queued. */
  private long keptSince;

  /** True if the held messages were ready before this busy period began, so they do not wait. */
  private boolean due;

  /**
   * @param asks true if this side sends the requests
   */
  Batching(boolean asks) {
    this.asks = asks;
  }

  /** Returns true if the message fits into one {@link Parcel} with the held messages. */
  boolean hasRoomFor(SealedEnvelope message) {
    return kept.isEmpty()
        || (kept.size() < Parcel.MAX_ENVELOPES && bytes + message.length() <= Parcel.MAX_BYTES);
  }

  /** Queues a message. Check {@link #hasRoomFor} first. */
  void keep(SealedEnvelope message, long now) {
    if (kept.isEmpty()) {
      keptSince = now;
    }
    kept.add(message);
    bytes += message.length();
    if (!asks) {
      count(-1, now);
    }
  }

  /** Counts messages received from the peer. */
  void arrived(int messages, long now) {
    count(asks ? -messages : messages, now);
  }

  /** Returns the time until the held messages are due (zero if now), or empty if there are none. */
  Optional<Duration> remainingDelay(long now) {
    expire(now);
    long left = Math.min(LONGEST.toNanos() - (now - keptSince), BUSIEST.toNanos() - (now - since));
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(busy && !due ? Math.max(0, left) : 0));
  }

  /** Removes and returns the held messages in order, counting them as sent. */
  List<SealedEnvelope> take(long now) {
    List<SealedEnvelope> taken = List.copyOf(kept);
    kept.clear();
    due = false;
    bytes = 0;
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
      lastPeak = OptionalLong.of(now);
    }
    if (open == 0) {
      busy = false;
    } else if (!busy && open >= STILL_BUSY && peakedRecently(now)) {
      busy = true;

      due = !kept.isEmpty();
    }
  }

  private boolean peakedRecently(long now) {
    return lastPeak.isPresent() && now - lastPeak.getAsLong() < BUSIEST.toNanos();
  }

  private void expire(long now) {
    if (now - since >= (busy ? BUSIEST : LONGEST).toNanos()) {
      busy = false;
      open = 0;
    }
  }
}
