package io.countersign.admin.internal.changes.device;

import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Shortens the summary of an order whose new nodes and machines the command itself has created.
 * Their keys have nothing to be compared with. Approvers still get the whole difference.
 */
public final class LocalOrderSummary {
  private static final List<Map.Entry<String, String>> LINES =
      List.of(
          Map.entry("party", "add member %s, created on this machine"),
          Map.entry("approver", "add approver %s: machines that approve like the existing ones"));

  private LocalOrderSummary() {}

  /** Returns the difference with one line for all new parties, and one for all new approvers. */
  public static ConfigurationDiff folded(ConfigurationDiff whole) {
    List<Change> folded = new ArrayList<>();
    List<Change> rest = new ArrayList<>(whole.changes());
    for (Map.Entry<String, String> line : LINES) {
      String kind = line.getKey();
      List<Change> added =
          rest.stream()
              .filter(one -> one.action().equals("add") && one.kind().equals(kind))
              .toList();
      List<String> names = added.stream().flatMap(one -> one.names().stream()).toList();
      if (!names.isEmpty()) {
        rest.removeAll(added);
        String text = line.getValue().replace("%s", String.join(", ", names));
        folded.add(new Change("add", kind, names, text, List.of()));
      }
    }
    folded.addAll(rest);
    return new ConfigurationDiff(folded);
  }
}
