package io.countersign.deploy.local.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Templates of the generated {@code node.conf} and {@code client.conf}. Names are quoted, because
 * {@code true}, {@code null} and {@code 1e5} are valid names.
 */
public final class ConfigText {
  private static final String SPLIT =
      """
        # The message server is a separate node, which connects to the listen address.
        split = on
      """;

  private ConfigText() {}

  public static String messageServer(String ring, String node, Octets pin, Endpoint listen) {
    return common(ring, node, "message-server", pin, listen)
        + """
        # The configuration record names this server's device and its address.
        message-server {}
        """;
  }

  public static String device(
      String ring, String node, Octets pin, Endpoint listen, boolean split, String guard) {
    return common(ring, node, "device", pin, listen)
        + """
        device {
          shares = shares
          passphrase-file = keys/shares.passphrase
          # auto means openssl. The timing of conscrypt and java can leak the shares.
          engine = %s
        %s%s}
        """
            .formatted(CeremonyEngine.setting(), split ? SPLIT : "", guard);
  }

  /**
   * Returns the {@code guard} block of a device's configuration.
   *
   * @param listen the address for heartbeats, or empty if the device has no guard
   */
  public static String guard(Optional<Endpoint> listen) {
    return listen
        .map(at ->
            """
              # Heartbeat address and state directory. The limits are in the configuration record.
              guard {
                listen { host = "%s", port = %d }
                folder = guard
              }
            """
                .formatted(at.host(), at.port()))
        .orElse("");
  }

  public static String satellite(
      String ring, String node, Octets pin, Endpoint listen, List<String> operators) {
    return common(ring, node, "satellite", pin, listen)
        + """
        # Agents who may switch devices off and on with their cards, and how many must agree.
        satellite { operators = [%s], operators-needed = 1 }
        """
            .formatted(quoted(operators));
  }

  private static String quoted(List<String> names) {
    return names.stream().map(name -> '"' + name + '"').collect(Collectors.joining(", "));
  }

  public static String heartbeat(
      String ring,
      String node,
      Octets pin,
      Endpoint from,
      Duration period,
      List<NodeConfig.Target> targets) {
    StringBuilder text = new StringBuilder(common(ring, node, "heartbeat", pin, from));
    text.append(
        """
        heartbeat {
          period = %d ms
          # signed, sequence or both
          kind = both
          targets = [
        """
            .formatted(period.toMillis()));
    targets.forEach(target ->
        text.append(
            "    { device = \"%s\", host = \"%s\", port = %d }\n"
                .formatted(target.device(), target.address().host(), target.address().port())));
    return text.append("  ]\n}\n").toString();
  }

  public static String agents(
      String ring, String node, Octets pin, Endpoint listen, List<String> agents) {
    StringBuilder text = new StringBuilder(common(ring, node, "agents", pin, listen));
    text.append("cards = [\n");
    for (String agent : agents) {
      text.append(
          "  { agent = \"%s\", card = \"keys/%s.p12\", pin-file = \"keys/%s.pin\", policy = auto }\n"
              .formatted(agent, agent, agent));
    }
    return text.append("]\n").toString();
  }

  public static String coordinator(
      String ring, String node, Octets pin, Endpoint listen, Endpoint api) {
    return common(ring, node, "coordinator", pin, listen)
        + """
        coordinator {
          api { host = "%s", port = %d }
          journal = journal
          vote-deadline = 2 s
        }
        """
            .formatted(api.host(), api.port());
  }

  /**
   * Returns the setting for the other coordinators whose APIs are not at the usual place. Without
   * any, it is empty, since releases before 0.8.0 reject it.
   *
   * @param apis API addresses by coordinator
   * @param addresses gives a coordinator's address in the record
   */
  public static String peers(Map<String, Endpoint> apis, UnaryOperator<String> addresses) {
    String unusual =
        apis.entrySet().stream()
            .filter(one ->
                !one.getValue()
                    .equals(Site.usualApi(Endpoint.parse(addresses.apply(one.getKey())))))
            .map(one -> "\"%s\" = \"%s\"".formatted(one.getKey(), one.getValue()))
            .collect(Collectors.joining(", "));
    return unusual.isEmpty() ? "" : "coordinator.peers { " + unusual + " }\n";
  }

  /**
   * @param coordinators API addresses by name, in the order in which they are tried
   */
  public static String client(
      String ring, String requester, Octets pin, Map<String, Endpoint> coordinators) {
    return """
    # Requester %s of ring %s. Paths are relative to this directory.
    version = 1
    ring = "%s"
    requester = "%s"
    record { file = ring.jws, sha256 = "%s" }
    # The ring's coordinators, tried in this order.
    api = %s
    identity = keys/identity.pem
    tls { keystore = keys/tls.p12, passphrase-file = keys/tls.passphrase }
    """
        .formatted(requester, ring, ring, requester, pin.hex(), apis(coordinators));
  }

  /**
   * @param addresses API addresses by coordinator, and under the service's own name its address for
   *     heartbeats, if it has a guard
   */
  public static String service(
      String ring, String node, Octets pin, Endpoint listen, Map<String, Endpoint> addresses) {
    Map<String, Endpoint> coordinators = new LinkedHashMap<>(addresses);
    String guard =
        Optional.ofNullable(coordinators.remove(node))
            .map(at ->
                "  guard { listen { host = \"%s\", port = %d } }\n".formatted(at.host(), at.port()))
            .orElse("");
    return common(ring, node, "service", pin, listen)
        + """
        service {
          folder = service
          # The ring's coordinators, tried in this order.
          api = %s
          # Users who log on with a password. See docs/service/service.md for LDAP, RADIUS and certificates.
          logon { local { users-file = service/users } }
        %s}
        """
            .formatted(apis(coordinators).replace("\n", "\n  "), guard);
  }

  private static String apis(Map<String, Endpoint> coordinators) {
    return coordinators.entrySet().stream()
        .map(one ->
            "{ coordinator = \"%s\", host = \"%s\", port = %d }"
                .formatted(one.getKey(), one.getValue().host(), one.getValue().port()))
        .collect(Collectors.joining(",\n  ", "[\n  ", "\n]"));
  }

  private static String common(String ring, String node, String role, Octets pin, Endpoint listen) {
    return """
    # Node %s of ring %s. Paths are relative to this directory.
    # See docs/reference/configuration.md.
    version = 1
    ring = "%s"
    node = "%s"
    role = %s
    # The first configuration record, pinned by the SHA-256 of its payload.
    record { file = ring.jws, sha256 = "%s" }
    listen { host = "%s", port = %d }
    identity = keys/identity.pem
    agreement = keys/agreement.pem
    tls { keystore = keys/tls.p12, passphrase-file = keys/tls.passphrase }
    log = log
    """
        .formatted(node, ring, ring, node, role, pin.hex(), listen.host(), listen.port());
  }
}
