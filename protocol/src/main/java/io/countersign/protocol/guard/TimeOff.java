package io.countersign.protocol.guard;

import java.time.Duration;
import java.util.Map;

/**
 * The part of a device's silence that does not count towards erasing (I5). Immutable.
 *
 * @param excused time during which the device was not running, or heard sources that expect other
 *     software
 * @param otherSoftware when each source last issued a heartbeat for other software, by the boot
 *     clock
 */
record TimeOff(Duration excused, Map<String, Duration> otherSoftware) {
  TimeOff {
    otherSoftware = Map.copyOf(otherSoftware);
  }

  TimeOff excusing(Duration total) {
    return new TimeOff(total, otherSoftware);
  }
}
