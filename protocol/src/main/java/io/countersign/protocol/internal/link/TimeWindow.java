package io.countersign.protocol.internal.link;

import java.time.Duration;
import java.time.Instant;

/** The largest accepted difference between a message's time and the recipient's clock. */
public final class TimeWindow {
  public static final Duration WIDTH = Duration.ofMinutes(5);

  private TimeWindow() {}

  /** Throws {@code link:time} if the message is too old or from the future. */
  public static void check(Instant sent, Instant now) {
    if (sent.isBefore(now.minus(WIDTH)) || sent.isAfter(now.plus(WIDTH))) {
      throw new LinkException(
          "link:time",
          "the message is dated %s, more than %d minutes from the recipient's time %s; check both clocks"
              .formatted(sent, WIDTH.toMinutes(), now));
    }
  }
}
