package io.countersign.deploy.config;

import io.countersign.coordinator.Scheduling;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the key and device names in a coordinator's scheduling settings, where an unknown name
 * would be silently ignored. Deleted keys and revoked devices are allowed, so that a new
 * configuration record never keeps a coordinator from starting.
 */
final class SchedulingNames {
  private SchedulingNames() {}

  static void check(Scheduling scheduling, Ring ring, ProblemList problems) {
    Set<String> keys = new TreeSet<>(scheduling.priorities().keySet());
    keys.addAll(scheduling.voteDeadlines().keySet());
    List<String> known = ring.keys().stream().map(Ring.KeySet::name).sorted().toList();
    for (String key : keys) {
      if (!known.contains(key)) {
        problems.add("coordinator.keys." + key + unknown("key", ring, known));
      }
    }
    List<String> devices = ring.parties(Role.DEVICE).stream().map(Ring.Party::name).toList();
    for (String near : new TreeSet<>(scheduling.near())) {
      if (!devices.contains(near)) {
        problems.add("coordinator.near has " + near + unknown("device", ring, devices));
      }
    }
  }

  private static String unknown(String what, Ring ring, List<String> known) {
    return ": record "
        + ring.sequence()
        + " of the ring has no "
        + what
        + " of that name, it has "
        + known
        + "; correct the name, or remove it";
  }
}
