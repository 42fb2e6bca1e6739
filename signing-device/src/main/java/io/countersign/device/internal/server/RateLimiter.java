package io.countersign.device.internal.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A token bucket per sender, with a burst size and a sustained rate. Times come from the monotonic
 * clock. Not thread-safe.
 */
final class RateLimiter {
  private final Duration each;
  private final Duration most;

  /** The time at which each sender's bucket is full again. */
  private final Map<String, Duration> whole = new HashMap<>();

  RateLimiter(int burst, int perSecond) {
    this.each = Duration.ofSeconds(1).dividedBy(perSecond);
    this.most = each.multipliedBy(burst);
  }

  /** Returns the time until the sender has a token; zero if it has one now. */
  Duration timeUntilToken(String sender, Duration now) {
    Duration timeUntilToken = spent(sender, now).minus(now).minus(most);
    return timeUntilToken.isNegative() ? Duration.ZERO : timeUntilToken;
  }

  /** Consumes one token. */
  void spend(String sender, Duration now) {
    whole.put(sender, spent(sender, now));
  }

  private Duration spent(String sender, Duration now) {
    Duration before = whole.getOrDefault(sender, now);
    return (before.compareTo(now) < 0 ? now : before).plus(each);
  }
}
