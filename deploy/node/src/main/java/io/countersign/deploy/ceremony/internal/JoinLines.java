package io.countersign.deploy.ceremony.internal;

import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;

/** The commands with which the hosts and the other parties of a ceremony join it. */
public final class JoinLines {
  private JoinLines() {}

  /**
   * Returns one command for each host of a site, and one for each other party.
   *
   * @param atTable the parties that need none, because the table takes their seats
   */
  public static List<String> of(Plan plan, String hash, String table, List<Plan.Seat> atTable) {
    List<String> lines = new ArrayList<>();
    for (Sites.Host host : Sites.hosts(plan)) {
      boolean needsDatabase =
          plan.seats(Role.COORDINATOR).size() > 1
              && host.seats().stream().anyMatch(seat -> seat.kind() == Role.COORDINATOR);
      lines.add(
          "sudo countersign ring join --site %s --plan %s --table %s%s"
              .formatted(
                  host.name(),
                  hash,
                  table,
                  needsDatabase ? " --database-url URL --database-password-file FILE" : ""));
    }
    for (Plan.Seat seat : Sites.elsewhere(plan)) {
      if (!atTable.contains(seat)) {
        lines.add(
            "countersign ring join --plan %s --seat %s --table %s"
                .formatted(hash, seat.name(), table));
      }
    }
    return lines;
  }
}
