package io.countersign.deploy.ceremony.internal;

import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import java.util.ArrayList;
import java.util.List;

/** The commands with which the hosts and the other parties of a ceremony join it. */
public final class JoinLines {
  private static final String OF_SITE = "sudo countersign ring join --site %s --plan %s --table %s";
  private static final String OF_LAPTOP = "countersign ring join --laptop %s --plan %s --table %s";
  private static final String OF_SEAT =
      "countersign ring join --plan %2$s --seat %1$s --table %3$s";

  private JoinLines() {}

  /**
   * Returns one command for each device that gets further keys.
   *
   * @param sites the ring's sites, which such a plan does not show
   */
  public static List<String> ofDevices(Plan plan, String hash, String table, List<String> sites) {
    return plan.seats().stream()
        .map(seat -> lineOf(seat, sites).formatted(seat.name(), hash, table))
        .toList();
  }

  private static String lineOf(Plan.Seat device, List<String> sites) {
    if (Laptop.ofDevice(device.name(), device.address()).isPresent()) {
      return OF_LAPTOP;
    }
    return sites.contains(device.name()) ? OF_SITE : OF_SEAT;
  }

  /**
   * Returns one command for each host of a site, for each laptop and for each other party.
   *
   * @param atTable the parties that need none, because the table takes their seats
   */
  public static List<String> of(Plan plan, String hash, String table, List<Plan.Seat> atTable) {
    List<String> lines = new ArrayList<>();
    for (Sites.Host host : Sites.hosts(plan)) {
      lines.add(OF_SITE.formatted(host.name(), hash, table));
    }
    List<Plan.Seat> placed = new ArrayList<>(atTable);
    for (Laptop laptop : Laptop.in(plan)) {
      if (!atTable.containsAll(laptop.seats())) {
        lines.add(OF_LAPTOP.formatted(laptop.name(), hash, table));
      }
      placed.addAll(laptop.seats());
    }
    for (Plan.Seat seat : Sites.elsewhere(plan)) {
      if (!placed.contains(seat)) {
        lines.add(OF_SEAT.formatted(seat.name(), hash, table));
      }
    }
    return lines;
  }
}
