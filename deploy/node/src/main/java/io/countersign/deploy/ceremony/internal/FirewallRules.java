package io.countersign.deploy.ceremony.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The connections that each host of a planned ring must admit. */
public record FirewallRules(Plan plan) {

  /** Returns the rules of each site's hosts, and then of the nodes that belong to no site. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of("FIREWALLS must admit, and need admit no more:"));
    for (Sites.Host host : Sites.hosts(plan)) {
      add(host.name(), host.seats(), lines);
    }
    for (Plan.Seat seat : Sites.elsewhere(plan)) {
      add(seat.name(), List.of(seat), lines);
    }
    lines.add("  each host's own ports, from itself: on the loopback interface, and from its name");
    lines.add("  a name stands for all its IPv4 and IPv6 addresses");
    return lines;
  }

  private void add(String name, List<Plan.Seat> seats, List<String> lines) {
    List<String> rules = seats.stream().flatMap(this::rules).toList();
    if (!rules.isEmpty()) {
      lines.add("  " + name + ", on " + Sites.hostOf(seats.get(0).address()));
      rules.forEach(rule -> lines.add("    " + rule));
    }
  }

  private Stream<String> rules(Plan.Seat seat) {
    List<String> rules = new ArrayList<>();
    if (isMember(seat)) {
      admit("TCP", seat.address(), plan.seats().stream().filter(this::isMember), rules);
    }
    if (seat.kind() == Role.AGENTS && !Sites.elsewhere(plan).contains(seat)) {
      rules.add(
          rule(
              "TCP",
              Site.usualConsole(Endpoint.parse(seat.address())).toString(),
              "the console's users"));
      return rules.stream().map(rule -> rule + ", once " + seat.name() + " is used");
    }
    server(seat).ifPresent(server -> admit("TCP", seat.address(), Stream.of(server), rules));
    switch (seat.kind()) {
      case Role.DEVICE ->
          admit("UDP", seat.door(), Stream.concat(of(Role.HEARTBEAT), of(Role.SATELLITE)), rules);
      case Role.COORDINATOR -> {
        rules.add(rule("TCP", seat.door(), "the machines of requesters and approvers"));
        // The coordinators' replication, and the receipts of the sites' backups.
        admit(
            "TCP",
            seat.door(),
            Stream.concat(
                Sites.hosts(plan).stream().flatMap(host -> host.seats().stream()),
                of(Role.COORDINATOR)),
            rules);
      }
      case Role.SATELLITE ->
          rules.add(rule("UDP", seat.address(), hosts(of(Role.DEVICE), "") + " and its operators"));
      default -> {}
    }
    return rules.stream();
  }

  private static void admit(
      String protocol, String address, Stream<Plan.Seat> peers, List<String> rules) {
    String from = hosts(peers, Sites.hostOf(address));
    if (!from.isEmpty()) {
      rules.add(rule(protocol, address, from));
    }
  }

  private static String rule(String protocol, String address, String from) {
    return protocol + " " + Endpoint.parse(address).port() + " from " + from;
  }

  private static String hosts(Stream<Plan.Seat> seats, String except) {
    return String.join(
        ", ",
        seats
            .map(seat -> Sites.hostOf(seat.address()))
            .filter(host -> !host.equals(except))
            .distinct()
            .toList());
  }

  private boolean isMember(Plan.Seat seat) {
    return List.of(Role.COORDINATOR, Role.AGENTS, Role.MESSAGE_SERVER, Role.DEVICE)
            .contains(seat.kind())
        && server(seat).isEmpty();
  }

  private Optional<Plan.Seat> server(Plan.Seat device) {
    return plan.seat(device.name() + Ring.MESSAGE_SERVER_SUFFIX)
        .filter(seat -> seat.kind() == Role.MESSAGE_SERVER);
  }

  private Stream<Plan.Seat> of(Role role) {
    return plan.seats(role).stream();
  }
}
