package io.countersign.deploy.drill;

import java.util.random.RandomGenerator;

/**
 * The faults scheduled for one device host process. Times are milliseconds after the heartbeats
 * stop.
 *
 * @param first the time at which it is paused or killed, or its clock is shifted
 * @param second the time at which it is resumed or restarted
 * @param seconds the clock shift
 * @param away the duration of the earlier clock shift, while heartbeats still arrive
 */
record FaultSchedule(Kind kind, long first, long second, long seconds, long away) {
  /** The ranges of the devices' disarm and erase limits, around which faults are scheduled. */
  static final int DISARM_LEAST = 1200;

  static final int DISARM_MOST = 1600;
  static final int ERASE_LEAST = 3500;
  static final int ERASE_MOST = 6000;

  private static final int MARGIN = 300;
  private static final int EARLIEST = 50;
  private static final int LONGEST_PAUSE = 1500;
  private static final int HOUR = 3600;
  private static final int MOST_HOURS = 12;

  static FaultSchedule of(Kind kind, RandomGenerator random) {
    int hours = random.nextInt(HOUR, MOST_HOURS * HOUR);
    long seconds = random.nextBoolean() ? hours : -hours;
    long away = random.nextInt(MARGIN, DISARM_MOST + MARGIN);
    long first;
    long second = 0;
    switch (kind) {
      case STOP -> {
        first = random.nextInt(EARLIEST, DISARM_LEAST - MARGIN);
        second =
            random.nextBoolean()
                ? random.nextInt(DISARM_MOST + MARGIN, ERASE_LEAST - MARGIN)
                : random.nextInt(ERASE_MOST + MARGIN, ERASE_MOST + LONGEST_PAUSE);
      }
      case RESTART -> {
        // The range includes the middle of erasing.
        first = random.nextInt(EARLIEST, ERASE_MOST + MARGIN);
        second = first + random.nextInt(LONGEST_PAUSE);
      }
      default -> first = random.nextInt(EARLIEST, ERASE_LEAST);
    }
    return new FaultSchedule(kind, first, second, seconds, away);
  }
}
