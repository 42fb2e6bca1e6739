package io.countersign.deploy.config;

import io.countersign.coordinator.Scheduling;
import io.countersign.coordinator.shared.Database;
import io.countersign.deploy.config.NodeConfig.CoordinatorPart;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.AddressSecrets;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.util.IPAddress;

/** Reads the {@code coordinator} block of a {@code node.conf}. */
final class CoordinatorReader {
  private static final Duration VOTE = Duration.ofSeconds(2);

  private CoordinatorReader() {}

  static CoordinatorPart part(HoconFields fields, ProblemList problems) {
    CoordinatorPart part =
        new CoordinatorPart(
            fields.endpoint("api"),
            fields.path("journal"),
            deadline(fields),
            database("coordinator", fields, problems),
            scheduling(fields, problems),
            fields.oneOf("tokens", "off", List.of("on", "off")).equals("on"),
            proxies(fields, problems),
            peers(fields));
    fields.close();
    return part;
  }

  private static Map<String, Endpoint> peers(HoconFields fields) {
    if (!fields.has("peers")) {
      return Map.of();
    }
    HoconFields peers = fields.object("peers");
    Map<String, Endpoint> apis = new HashMap<>();
    for (String name : peers.names()) {
      String address = peers.address(name);
      if (!address.isEmpty()) {
        apis.put(name, Endpoint.parse(address));
      }
    }
    peers.close();
    return Map.copyOf(apis);
  }

  private static Set<InetAddress> proxies(HoconFields fields, ProblemList problems) {
    Set<InetAddress> proxies = new HashSet<>();
    for (String text : fields.has("proxies") ? fields.texts("proxies") : List.<String>of()) {
      literal(text)
          .ifPresentOrElse(
              proxies::add,
              () ->
                  problems.add(
                      "coordinator.proxies must list IP addresses, without a port or prefix length, got '%s'"
                          .formatted(Name.printable(text))));
    }
    return Set.copyOf(proxies);
  }

  private static Optional<InetAddress> literal(String text) {
    try {
      return IPAddress.isValid(text) ? Optional.of(InetAddress.getByName(text)) : Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  private static Duration deadline(HoconFields fields) {
    return fields.duration(
        "vote-deadline", VOTE, NodeConfigReader.LEAST_DEADLINE, NodeConfigReader.MOST_DEADLINE);
  }

  static Optional<NodeConfig.DatabasePart> database(
      String block, HoconFields part, ProblemList problems) {
    if (!part.has("database")) {
      return Optional.empty();
    }
    HoconFields fields = part.object("database");
    String url = fields.text("url");
    if (!url.startsWith(Database.SCHEME)) {
      problems.add(block + ".database.url must begin with " + Database.SCHEME);
    } else if (AddressSecrets.hasLogin(url)) {
      problems.add(block + ".database.url takes no login: give it in user and password-file");
    }
    NodeConfig.DatabasePart database =
        new NodeConfig.DatabasePart(url, fields.text("user"), fields.path("password-file"));
    fields.close();
    return Optional.of(database);
  }

  private static Scheduling scheduling(HoconFields fields, ProblemList problems) {
    Map<String, Integer> priorities = new HashMap<>();
    Map<String, Duration> deadlines = new HashMap<>();
    if (fields.has("keys")) {
      HoconFields keys = fields.object("keys");
      for (String name : keys.names()) {
        HoconFields key = keys.object(name);
        if (key.has("priority")) {
          priorities.put(name, key.number("priority"));
        }
        if (key.has("vote-deadline")) {
          deadlines.put(name, deadline(key));
        }
        key.close();
      }
      keys.close();
    }
    Set<String> near = fields.has("near") ? Set.copyOf(fields.texts("near")) : Set.of();
    try {
      return new Scheduling(priorities, deadlines, near);
    } catch (IllegalArgumentException e) {
      problems.add("coordinator.keys: " + e.getMessage());
      return Scheduling.PLAIN;
    }
  }
}
