package io.countersign.device;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A token bucket per sender, with a burst size and a sustained rate. Times come from the monotonic clock. Not thread-safe.
 */
final class PassBudget {
  private final Duration each;
  private final Duration most;

  /**
   * The time at which each sender's bucket is full again.
   */
  private final Map<String, Duration> whole = new HashMap<>();

  PassBudget(int atOnce, int perSecond) {
    this.each = Duration.ofSeconds(1).dividedBy(perSecond);
    this.most = each.multipliedBy(atOnce);
  }

  /**
   * Returns the time until the sender has a token; zero if it has one now.
   */
  Duration lacking(String sender, Duration now) {
    Duration lacking = spent(sender, now).minus(now).minus(most);
    return lacking.isNegative() ? Duration.ZERO : lacking;
  }

  /**
   * Consumes one token.
   */
  void spend(String sender, Duration now) {
    whole.put(sender, spent(sender, now));
  }

  private Duration spent(String sender, Duration now) {
    Duration before = whole.getOrDefault(sender, now);
    return (before.compareTo(now) < 0 ? now : before).plus(each);
  }
}
