package io.countersign.device.internal.admission;

import io.countersign.device.LockOutPolicy;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Counts each sender's failures and applies the {@link LockOutPolicy}. Only authenticated failures
 * may be counted, or a stranger could get anyone locked out. Senders are parties of the ring, so
 * memory is bounded. Times come from the monotonic clock. Not thread-safe.
 */
public final class LockOutTracker {
  private final LockOutPolicy policy;
  private final Map<String, Sender> senders = new TreeMap<>();

  private static final class Sender {
    private final Deque<Duration> failures = new ArrayDeque<>();
    private int times;
    private Duration until = Duration.ofSeconds(Long.MIN_VALUE);
    private Duration last = Duration.ofSeconds(Long.MIN_VALUE);
  }

  /**
   * A sender's latest lock-out.
   *
   * @param times number of lock-outs so far
   * @param at its start
   */
  public record LastLockOut(int times, Instant at, Duration length) {
    /** Returns the remaining time, capped at the full length in case the clock was set back. */
    public Duration left(Instant now) {
      Duration left = Duration.between(now, at.plus(length));
      return left.compareTo(length) > 0 ? length : left;
    }
  }

  public LockOutTracker(LockOutPolicy policy) {
    this.policy = policy;
  }

  /**
   * Restores the lock-outs of earlier incarnations.
   *
   * @param wall the current time on the clock that the log uses
   */
  public void restore(Map<String, LastLockOut> logged, Instant wall, Duration now) {
    if (policy.failures() == 0) {
      return;
    }
    logged.forEach((name, kept) -> {
      Sender sender = new Sender();
      sender.times = kept.times();
      sender.until = now.plus(kept.left(wall));
      sender.last = sender.until;
      senders.put(name, sender);
    });
  }

  /** Counts a failure, and returns the lock-out if this failure triggers one. */
  public Optional<LockedOut> failed(String name, Duration now) {
    if (policy.failures() == 0 || left(name, now).isPresent()) {
      return Optional.empty();
    }
    Sender sender = senders.computeIfAbsent(name, key -> new Sender());
    if (sender.times > 0 && isOver(sender.last, policy.most(), now)) {
      sender.times = 0;
    }
    sender.last = now;
    sender.failures.addLast(now);
    while (isOver(sender.failures.getFirst(), policy.within(), now)) {
      sender.failures.removeFirst();
    }
    if (sender.failures.size() < policy.failures()) {
      return Optional.empty();
    }
    sender.failures.clear();
    sender.until = now.plus(length(sender.times));
    sender.last = sender.until;
    sender.times++;
    return Optional.of(shown(name, sender, now));
  }

  /** Returns the remaining time of a sender's lock-out; empty if there is none. */
  public Optional<Duration> left(String name, Duration now) {
    Sender sender = senders.get(name);
    return sender == null || now.compareTo(sender.until) >= 0
        ? Optional.empty()
        : Optional.of(sender.until.minus(now));
  }

  /**
   * Returns the refusal for a locked-out sender; empty for any other.
   *
   * @param by name of this node
   */
  public Optional<Refusal> refusal(String by, String name, Duration now) {
    return left(name, now)
        .map(left -> {
          String detail =
              "%s has locked %s out for %d s more: its messages failed too many checks"
                  .formatted(by, name, left.toSeconds());
          long retryAfter = left.toMillis() + 1;
          return new Refusal(Refusal.Code.BUSY, "sender:locked-out", detail, 0, 0, retryAfter);
        });
  }

  /** Returns the current lock-outs, sorted by sender. */
  public List<LockedOut> list(Duration now) {
    return senders.entrySet().stream()
        .filter(entry -> now.compareTo(entry.getValue().until) < 0)
        .map(entry -> shown(entry.getKey(), entry.getValue(), now))
        .toList();
  }

  private static LockedOut shown(String name, Sender sender, Duration now) {
    return new LockedOut(name, sender.times, sender.until.minus(now).toMillis());
  }

  private static boolean isOver(Duration since, Duration span, Duration now) {
    return now.compareTo(since.plus(span)) >= 0;
  }

  /** Returns the duration of a lock-out that follows {@code times} earlier ones. */
  private Duration length(int times) {
    Duration length = policy.first();
    for (int i = 0; i < times && length.compareTo(policy.most()) < 0; i++) {
      length = length.multipliedBy(2);
    }
    return length.compareTo(policy.most()) > 0 ? policy.most() : length;
  }
}
