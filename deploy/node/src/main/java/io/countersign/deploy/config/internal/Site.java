package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A site as its operator describes it, and the nodes that follow from that. {@link Sites} finds
 * them again in a plan.
 *
 * @param hosts one host; or two, of which the second has only the device
 * @param port the first of five ports, if the site does not use the standard ones
 * @param coordinator whether the site has a coordinator
 * @param approvers whether it has an approvers' node, which takes two more ports
 */
public record Site(
    String name,
    List<String> hosts,
    Optional<Integer> port,
    boolean coordinator,
    boolean approvers) {
  public static final String SOURCE_SUFFIX = RingSites.SOURCE_SUFFIX;
  public static final String COORDINATOR_SUFFIX = RingSites.COORDINATOR_SUFFIX;

  private static final int FIRST_PORT = 7100;
  private static final int API_PORT = 7443;
  private static final int CONSOLE_PORT = 7444;
  private static final int LAST_FIRST_PORT = 65535 - 4;
  private static final int LAST_WITH_APPROVERS = 65535 - 6;
  private static final int LONGEST_HOST = 253;
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

  /**
   * Writes host names in lower case, and IPv6 addresses in brackets.
   *
   * @throws IllegalArgumentException with all {@link #problems}
   */
  public Site {
    List<String> wrong = problems(name, hosts, port, approvers);
    if (!wrong.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", wrong));
    }
    hosts = hosts.stream().map(Site::canonical).toList();
  }

  /**
   * Reads a site from a command line.
   *
   * @param addresses {@code HOST[:PORT]}, or two of them with a comma between
   * @throws IllegalArgumentException with all {@link #problems}
   */
  public static Site parse(String name, String addresses, boolean coordinator) {
    List<String> hosts = new ArrayList<>();
    List<Integer> ports = new ArrayList<>();
    for (String address : addresses.split(",", -1)) {
      Matcher parts = WITH_PORT.matcher(address.strip());
      hosts.add(parts.matches() ? parts.group(1) : address);
      if (parts.matches()) {
        ports.add(Integer.parseInt(parts.group(2)));
      }
    }
    if (ports.stream().distinct().count() > 1) {
      throw new IllegalArgumentException(
          "site " + Name.printable(name) + ": its hosts use the same ports: give only one");
    }
    return new Site(name, hosts, ports.stream().findFirst(), coordinator, false);
  }

  /**
   * @throws IllegalArgumentException if its ports leave no room for an approvers' node
   */
  public Site withApprovers() {
    return new Site(name, hosts, port, coordinator, true);
  }

  /**
   * Returns the sites with an approvers' node each, or as they are if their ports leave no room.
   */
  public static List<Site> prepared(List<Site> sites) {
    if (sites.stream().anyMatch(site -> site.port.orElse(FIRST_PORT) > LAST_WITH_APPROVERS)) {
      return sites;
    }
    List<Site> wider = sites.stream().map(Site::withApprovers).toList();
    List<String> all = wider.stream().flatMap(site -> site.addresses().stream()).toList();
    return Set.copyOf(all).size() == all.size() ? wider : sites;
  }

  /** Returns each HOST:PORT that the site may bind. */
  public List<String> addresses() {
    return seats().stream()
        .flatMap(seat ->
            Stream.of(
                seat.address(),
                seat.kind() == Role.AGENTS
                    ? usualConsole(Endpoint.parse(seat.address())).toString()
                    : seat.door()))
        .filter(address -> !address.isEmpty())
        .toList();
  }

  /** Returns one sentence for each reason why there can be no such site. */
  public static List<String> problems(
      String name, List<String> hosts, Optional<Integer> port, boolean approvers) {
    List<String> wrong = new ArrayList<>();
    if (!Name.isValid(name) || !Name.isValid(name + COORDINATOR_SUFFIX)) {
      wrong.add("its name must be 1 to 20 of a-z, 0-9 and '-', because its nodes' names add to it");
    }
    if (hosts.isEmpty() || hosts.size() > 2) {
      wrong.add("it has " + hosts.size() + " hosts: give one, or a second for the device alone");
    } else if (hosts.stream().map(Site::canonical).distinct().count() < hosts.size()) {
      wrong.add("its two hosts are the same: give it once");
    }
    hosts.forEach(host -> objection(host).ifPresent(wrong::add));
    if (port.filter(first -> first < 1 || first > LAST_FIRST_PORT).isPresent()) {
      wrong.add("port is the first of five, and must be 1 to " + LAST_FIRST_PORT);
    } else if (approvers && port.orElse(FIRST_PORT) > LAST_WITH_APPROVERS) {
      wrong.add("with an approvers' node, port must be at most " + LAST_WITH_APPROVERS);
    }
    return wrong.stream().map(one -> "site " + Name.printable(name) + ": " + one).toList();
  }

  private static Optional<String> objection(String typed) {
    String named = "host '" + Name.printable(typed) + "' ";
    Matcher parts = WITH_PORT.matcher(typed.strip());
    if (parts.matches()) {
      return Optional.of(
          named + "has a port: leave it out, and give the site port = " + parts.group(2));
    }
    String host = canonical(typed);
    if (WILDCARDS.contains(host)) {
      return Optional.of(named + "is no host's address: give the one that the other sites reach");
    }
    return isHost(host)
        ? Optional.empty()
        : Optional.of(
            named
                + "cannot be used: give an IP address, or a DNS name of letters, digits, '-' and"
                + " '.' whose last part begins with a letter");
  }

  private static boolean isHost(String host) {
    try {
      return host.equals(new URI("https://" + host).getHost())
          && host.length() <= LONGEST_HOST
          && !host.contains("%");
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static String canonical(String typed) {
    String host = typed.strip().toLowerCase(Locale.ROOT);
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** Returns the site's nodes, the device first. */
  public List<Plan.Seat> seats() {
    int first = port.orElse(FIRST_PORT);
    String front = hosts.get(0) + ":";
    String back = hosts.get(hosts.size() - 1) + ":";
    List<Plan.Seat> seats = new ArrayList<>();
    seats.add(new Plan.Seat(name, Role.DEVICE.label(), back + first, back + (first + 1)));
    if (hosts.size() > 1) {
      seats.add(
          new Plan.Seat(
              name + Ring.MESSAGE_SERVER_SUFFIX, Role.MESSAGE_SERVER.label(), front + first));
    }
    seats.add(new Plan.Seat(name + SOURCE_SUFFIX, Role.HEARTBEAT.label(), front + (first + 2)));
    if (coordinator) {
      seats.add(
          new Plan.Seat(
              name + COORDINATOR_SUFFIX,
              Role.COORDINATOR.label(),
              front + (first + 3),
              front + (port.isPresent() ? first + 4 : API_PORT)));
    }
    if (approvers) {
      seats.add(
          new Plan.Seat(
              name + RingSites.APPROVERS_SUFFIX,
              Role.AGENTS.label(),
              front + (first + RingSites.APPROVERS_OFFSET)));
    }
    return List.copyOf(seats);
  }

  /** Returns where a site's approvers' node with this address serves its console by default. */
  public static Endpoint usualConsole(Endpoint node) {
    return new Endpoint(
        node.host(),
        node.port() == FIRST_PORT + RingSites.APPROVERS_OFFSET ? CONSOLE_PORT : node.port() + 1);
  }

  /** Returns where a site's coordinator with this address serves its API, unless that was moved. */
  public static Endpoint usualApi(Endpoint coordinator) {
    return new Endpoint(
        coordinator.host(),
        coordinator.port() == FIRST_PORT + 3 ? API_PORT : coordinator.port() + 1);
  }
}
