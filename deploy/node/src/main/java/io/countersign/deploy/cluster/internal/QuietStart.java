package io.countersign.deploy.cluster.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Postpones a node's own gossip while a whole ring starts on one machine. Gossip connects every
 * node to every other, which would take CPU time from the nodes that are still starting. Signing
 * needs only the connections to a coordinator, which gossips from the start and is answered. A
 * device's guard is not affected.
 */
public final class QuietStart {
  /** System property with the end of the quiet time, in milliseconds since 1970. */
  public static final String PROPERTY = "countersign.quiet-until";

  /** Bounds the delay, also if the clock is set back. */
  public static final Duration LONGEST = Duration.ofMinutes(1);

  /** Akka's default. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private QuietStart() {}

  /** Returns the Akka settings of a node that starts now. */
  public static Config settings(Role role, Instant now) {
    return settings(role, Duration.between(now, Instant.ofEpochMilli(Long.getLong(PROPERTY, 0))));
  }

  static Config settings(Role role, Duration left) {
    if (role == Role.COORDINATOR || left.compareTo(SHORTEST) <= 0) {
      return ConfigFactory.empty();
    }
    Duration delay = left.compareTo(LONGEST) < 0 ? left : LONGEST;
    return ConfigFactory.parseMap(Map.of("akka.cluster.periodic-tasks-initial-delay", delay));
  }
}
