package io.countersign.deploy.chaos;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Chooses a chaos drill's long outages, which outlast all the cluster's timeouts. The longest of
 * those removes a silent member after about 90 s. Not thread-safe.
 */
final class Outages {
  /** A kind of fault, and whether it hits a coordinator or a device. */
  record Target(String kind, boolean coordinator) {}

  record Outage(Target target, Duration lasts) {}

  private static final Duration FIRST_GAP = Duration.ofMinutes(1);
  private static final Duration GAP = Duration.ofMinutes(4);
  private static final int LEAST_SECONDS = 150;
  private static final int MOST_SECONDS = 180;

  private final List<Target> targets;
  private int drawn;

  /** Draws from those of the given kinds that silence a node or a link. */
  Outages(List<String> kinds) {
    this.targets =
        Stream.of(
                new Target("split", false),
                new Target("split", true),
                new Target("pause", false),
                new Target("pause", true),
                new Target("deaf", true),
                new Target("cut", true))
            .filter(target -> kinds.contains(target.kind()))
            .toList();
  }

  /** Returns the time that belongs to short faults before the next outage. */
  Duration gap() {
    return drawn == 0 ? FIRST_GAP : GAP;
  }

  boolean fitInto(Duration left) {
    return !targets.isEmpty() && left.toSeconds() > MOST_SECONDS;
  }

  /** Returns the next outage, if one fits into the time that is left. */
  Optional<Outage> next(Duration left, Random random) {
    if (!fitInto(left)) {
      return Optional.empty();
    }
    Duration lasts = Duration.ofSeconds(random.nextInt(LEAST_SECONDS, MOST_SECONDS));
    return Optional.of(new Outage(targets.get(drawn++ % targets.size()), lasts));
  }
}
