package io.countersign.deploy.local.internal;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.device.ThreatRule;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.time.internal.Durations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the warnings that say which devices can erase their shares, and what would trigger it. */
public final class ErasingNotice {
  private ErasingNotice() {}

  /**
   * Returns one line for each trigger in the configuration record or in a local device's {@code
   * node.conf}.
   */
  public static List<String> lines(Ring ring, RingFolder folder) {
    Map<String, List<String>> devicesByTrigger = new LinkedHashMap<>();
    for (GuardPolicy guard : ring.record().guards()) {
      if (!ring.revokes(guard.device())) {
        for (String trigger : triggers(guard, rules(folder.node(guard.device()).config()))) {
          devicesByTrigger.computeIfAbsent(trigger, any -> new ArrayList<>()).add(guard.device());
        }
      }
    }
    return devicesByTrigger.entrySet().stream()
        .map(entry ->
            "erasing is ON for " + String.join(", ", entry.getValue()) + ": " + entry.getKey())
        .toList();
  }

  /** Returns one line for each trigger of one node. Empty if it is not a device or never erases. */
  public static List<String> lines(Ring ring, NodeConfig config) {
    return ring.guard(config.node()).stream()
        .flatMap(guard -> triggers(guard, rules(config)).stream())
        .map(trigger -> "erasing is ON: " + trigger)
        .toList();
  }

  /** Describes the effect of missing heartbeats on a device, as a clause. */
  public static String ofSilence(HeartbeatPolicy policy) {
    return policy.erases()
        ? ("a device destroys its shares for good after running for %s without %d of its %d"
                + " heartbeat sources; time switched off does not count")
            .formatted(Durations.text(policy.eraseAfter()), policy.need(), policy.sources().size())
        : "silence never erases";
  }

  /** Describes the effect of {@code eraseWhenOff} on a device, as a clause. */
  public static String ofSatellites(GuardPolicy guard) {
    return ("a device destroys its shares for good when %d of its %d satellites say that it is"
            + " switched off")
        .formatted(guard.needSatellites(), guard.satellites().size());
  }

  private static List<String> triggers(GuardPolicy guard, List<ThreatRule> rules) {
    List<String> triggers = new ArrayList<>();
    if (guard.heartbeat().erases()) {
      triggers.add(
          ofSilence(guard.heartbeat())
              + " (to turn it off: countersign device guard --erase-after never)");
    }
    if (guard.eraseWhenOff()) {
      triggers.add(
          ofSatellites(guard)
              + " (to turn it off: countersign device guard --erase-when-off=false)");
    }
    for (ThreatRule rule : rules) {
      if (rule.action() == ThreatRule.Action.ERASE) {
        triggers.add(
            ("a device destroys its shares for good when it counts %d of the event %s within %s"
                    + " (to turn it off: change device.guard.threats in its node.conf)")
                .formatted(rule.count(), rule.event().label(), Durations.text(rule.within())));
      }
    }
    return triggers;
  }

  private static List<ThreatRule> rules(Path config) {
    try {
      return Files.exists(config) ? rules(NodeConfigReader.read(config)) : List.of();
    } catch (ConfigException e) {
      // A device does not start with such a file, so it erases nothing; doctor reports the file.
      return List.of();
    }
  }

  private static List<ThreatRule> rules(NodeConfig config) {
    return config.part() instanceof NodeConfig.DevicePart device
        ? device.guard().map(DeviceConfig.Guard::threats).orElse(List.of())
        : List.of();
  }
}
