package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a new ring's nodes can use its name and addresses, which cannot be changed later.
 * Both become parts of URIs: {@code akka://RING@HOST:PORT} in the cluster and {@code
 * https://HOST:PORT} for the API. UDP addresses and a message server's link are only resolved, so
 * they are not restricted.
 */
final class AddressCheck {
  private static final Set<String> CLUSTER_ROLES =
      Set.of(
          Role.COORDINATOR.label(),
          Role.AGENTS.label(),
          Role.MESSAGE_SERVER.label(),
          Role.DEVICE.label());

  private static final int MAX_HOST = 253;
  private static final int MAX_PORT = 65535;

  private AddressCheck() {}

  /** Returns one sentence per problem. A plan that adds keys to an existing ring is not checked. */
  static List<String> problems(String ring, List<Plan.Seat> seats, RingBefore before) {
    List<String> problems = new ArrayList<>();
    if (!before.equals(RingBefore.NONE)) {
      return problems;
    }
    if (ring.startsWith("-")) {
      problems.add(
          "ring '" + Name.printable(ring) + "' begins with '-': begin it with a letter or a digit");
    }
    Set<String> names = seats.stream().map(Plan.Seat::name).collect(Collectors.toSet());
    for (Plan.Seat seat : seats) {
      if (CLUSTER_ROLES.contains(seat.role())
          && !names.contains(seat.name() + Ring.MESSAGE_SERVER_SUFFIX)) {
        check("address", seat, seat.address()).ifPresent(problems::add);
      }
      if (seat.role().equals(Role.COORDINATOR.label())) {
        check("api", seat, seat.door()).ifPresent(problems::add);
      }
    }
    return problems;
  }

  private static Optional<String> check(String what, Plan.Seat seat, String address) {
    if (address.isBlank() || isUsable(address)) {
      return Optional.empty(); // PlanCheck reports a missing one.
    }
    return Optional.of(
        "%s '%s' of %s cannot be used: %s"
            .formatted(
                what, Name.printable(address), Name.printable(seat.name()), advice(address)));
  }

  private static boolean isUsable(String address) {
    try {
      URI uri = new URI("https://" + address);
      return address.equals(uri.getHost() + ":" + uri.getPort())
          && address.lastIndexOf(':') <= MAX_HOST
          && !address.contains("%")
          && uri.getPort() >= 1
          && uri.getPort() <= MAX_PORT;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static String advice(String address) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, Math.max(0, colon));
    String bracketed = "[" + host + "]" + address.substring(Math.max(0, colon));
    if (isUsable(bracketed)) {
      return "put an IPv6 address in brackets, as \"" + bracketed + "\"";
    }
    if (host.contains("_")) {
      return "a host name has no '_'; use the IP address, or give the host a name with '-'";
    }
    if (host.contains("%")) {
      return "an IPv6 zone names an interface of one machine; use an address without '%'";
    }
    return "write HOST:PORT, where HOST is an IPv4 address, an IPv6 address in brackets, or a DNS"
        + " name of letters, digits, '-' and '.' whose last part begins with a letter";
  }
}
