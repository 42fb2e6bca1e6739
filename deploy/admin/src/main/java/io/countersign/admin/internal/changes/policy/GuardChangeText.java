package io.countersign.admin.internal.changes.policy;

import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.time.internal.Durations;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The difference between two guard policies, in the words of the options of {@code device guard}.
 */
final class GuardChangeText {
  private GuardChangeText() {}

  /**
   * Lists the settings that differ, then the conditions that can erase a device afterwards. Empty
   * if none differs.
   */
  static List<String> lines(GuardPolicy old, GuardPolicy next) {
    Map<String, String> before = settings(old);
    List<String> lines = new ArrayList<>();
    settings(next)
        .forEach((name, value) -> {
          if (!value.equals(before.get(name))) {
            lines.add("%s: %s -> %s".formatted(name, before.get(name), value));
          }
        });
    if (lines.isEmpty()) {
      return lines;
    }
    lines.add("From then on " + ErasingNotice.ofSilence(next.heartbeat()) + ".");
    if (next.heartbeat().erases() && next.eraseAfterMillis() < old.eraseAfterMillis()) {
      lines.add("A device that has already run that long without its sources is erased at once.");
    }
    if (next.eraseWhenOff()) {
      lines.add("From then on " + ErasingNotice.ofSatellites(next) + ".");
    }
    return lines;
  }

  private static Map<String, String> settings(GuardPolicy guard) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("sources", String.join(", ", guard.sources()));
    settings.put("need", String.valueOf(guard.need()));
    settings.put("disarm-after", Durations.text(guard.heartbeat().disarmAfter()));
    settings.put(
        "erase-after",
        guard.heartbeat().erases() ? Durations.text(guard.heartbeat().eraseAfter()) : "never");
    settings.put(
        "satellites",
        guard.satellites().isEmpty() ? "none" : String.join(", ", guard.satellites()));
    settings.put("need-satellites", String.valueOf(guard.needSatellites()));
    settings.put("erase-when-off", String.valueOf(guard.eraseWhenOff()));
    return settings;
  }
}
