package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the sites of a plan, which lists only nodes. A site is a device with a heartbeat source of
 * its name, and has the nodes that {@link Site#seats} names.
 */
public final class Sites {
  private Sites() {}

  /**
   * One machine of a site.
   *
   * @param name what {@code ring join --site} takes there: the site's name on the device's host,
   *     and SITE-server on the other
   * @param address a host name or IP address, without a port
   */
  public record Host(String name, String site, String address, List<Plan.Seat> seats) {}

  /** Returns the names of the plan's sites. */
  public static List<String> names(Plan plan) {
    return plan.seats(Role.DEVICE).stream()
        .map(Plan.Seat::name)
        .filter(name -> seat(plan, name + Site.SOURCE_SUFFIX, Role.HEARTBEAT).isPresent())
        .toList();
  }

  /** Returns a site's nodes, the device first. */
  public static List<Plan.Seat> seats(Plan plan, String site) {
    return Stream.of(
            seat(plan, site, Role.DEVICE),
            seat(plan, site + Ring.MESSAGE_SERVER_SUFFIX, Role.MESSAGE_SERVER),
            seat(plan, site + Site.SOURCE_SUFFIX, Role.HEARTBEAT),
            seat(plan, site + Site.COORDINATOR_SUFFIX, Role.COORDINATOR),
            approvers(plan, site))
        .flatMap(Optional::stream)
        .toList();
  }

  /** A node of that name which has cards or another port is the ring file's own. */
  private static Optional<Plan.Seat> approvers(Plan plan, String site) {
    return seat(plan, site + RingSites.APPROVERS_SUFFIX, Role.AGENTS)
        .filter(node -> plan.agentsAt(node.name()).isEmpty())
        .filter(node ->
            plan.seat(site)
                .filter(device -> port(node) == port(device) + RingSites.APPROVERS_OFFSET)
                .isPresent());
  }

  private static int port(Plan.Seat seat) {
    return Endpoint.parse(seat.address()).port();
  }

  private static Optional<Plan.Seat> seat(Plan plan, String name, Role role) {
    return plan.seat(name).filter(seat -> seat.kind() == role);
  }

  /** Returns the hosts of all sites. */
  public static List<Host> hosts(Plan plan) {
    List<Host> hosts = new ArrayList<>();
    for (String site : names(plan)) {
      Map<String, List<Plan.Seat>> byHost = new LinkedHashMap<>();
      for (Plan.Seat seat : seats(plan, site)) {
        byHost.computeIfAbsent(hostOf(seat.address()), host -> new ArrayList<>()).add(seat);
      }
      byHost.forEach((address, seats) ->
          hosts.add(new Host(seats.get(0).name(), site, address, List.copyOf(seats))));
    }
    return List.copyOf(hosts);
  }

  /**
   * Returns the host that {@code ring join --site} names.
   *
   * @throws IllegalArgumentException if the plan has none of that name
   */
  public static Host host(Plan plan, String name) {
    List<Host> hosts = hosts(plan);
    return hosts.stream()
        .filter(host -> host.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                hosts.isEmpty()
                    ? "the plan has no sites: name this machine's parties with --seat"
                    : "the plan has no site '%s'; it has %s"
                        .formatted(Name.printable(name), hosts.stream().map(Host::name).toList())));
  }

  /** Returns the parties that belong to no site, such as requesters. */
  public static List<Plan.Seat> elsewhere(Plan plan) {
    List<Plan.Seat> placed = hosts(plan).stream().flatMap(host -> host.seats().stream()).toList();
    return plan.seats().stream().filter(seat -> !placed.contains(seat)).toList();
  }

  /** Returns the host of a {@code HOST:PORT}, in lower case. */
  public static String hostOf(String address) {
    return address.substring(0, Math.max(0, address.lastIndexOf(':'))).toLowerCase(Locale.ROOT);
  }
}
