package io.countersign.admin.internal.changes.software;

import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The build that each node last reported. Cluster members report to the coordinators; sources,
 * satellites and services leave a note in their folder. It is the node's own word.
 *
 * @param nodes by node name: the software hash, only its first 8 digits if no known build begins
 *     with them, or empty if nothing is known
 */
public record RunningBuilds(Map<String, String> nodes) {
  private static final Set<Role> NOTING = Set.of(Role.HEARTBEAT, Role.SATELLITE, Role.SERVICE);
  private static final int SHORT = 8;

  /**
   * Asks the coordinators, and reads the notes on this machine.
   *
   * @param ask selects, by name, the coordinators to ask
   */
  public static RunningBuilds survey(Session session, RingFolder folder, Predicate<String> ask)
      throws InterruptedException {
    Ring ring = session.ring();
    Map<String, String> reported = session.api().builds(ask);
    Map<String, String> nodes = new LinkedHashMap<>();
    for (Ring.Party party : ring.parties()) {
      String name = party.name();
      boolean idle =
          party.role() == Role.MESSAGE_SERVER
              && ring.revokes(
                  name.substring(0, name.length() - Ring.MESSAGE_SERVER_SUFFIX.length()));
      boolean unused = RingSites.isUnused(ring, name) && reported.getOrDefault(name, "").isEmpty();
      if (!party.revoked() && !idle && !unused && party.role() != Role.REQUESTER) {
        nodes.put(
            name,
            NOTING.contains(party.role()) ? noted(folder, name) : reported.getOrDefault(name, ""));
      }
    }
    return new RunningBuilds(nodes)
        .completed(ring.software().builds().stream().map(Software.Build::hash).toList());
  }

  private static String noted(RingFolder folder, String node) {
    try {
      return folder.nodeNames().contains(node)
          ? RecordFolder.beside(NodeConfigReader.read(folder.node(node).config()).recordFile())
              .build()
              .orElse("")
          : "";
    } catch (IOException | ConfigException unreadable) {
      return "";
    }
  }

  /** Returns a copy in which the start of a hash is replaced by the whole, where one matches. */
  public RunningBuilds completed(Collection<String> hashes) {
    List<String> known =
        Stream.concat(hashes.stream(), nodes.values().stream())
            .filter(RunningBuilds::isWhole)
            .toList();
    Map<String, String> all = new LinkedHashMap<>(nodes);
    all.replaceAll((node, start) ->
        start.isEmpty()
            ? start
            : known.stream().filter(hash -> hash.startsWith(start)).findFirst().orElse(start));
    return new RunningBuilds(all);
  }

  public static boolean isWhole(String hash) {
    return hash.matches("[0-9a-f]{64}");
  }

  /** Returns the nodes whose entry passes a test. */
  public List<String> where(Predicate<String> build) {
    return nodes.entrySet().stream()
        .filter(node -> build.test(node.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns true if a node is known to run a build that the record does not allow. */
  public boolean isExcluded(String node, Software software) {
    String hash = nodes.getOrDefault(node, "");
    return !hash.isEmpty() && software.excludes(hash);
  }

  /** Returns the value of the JSON field {@code software}. */
  public Map<String, Object> json(Software software) {
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("builds", software.builds());
    view.put("nodes", nodes);
    return view;
  }

  /** Returns one line for each build that is named or running, with its nodes. */
  public List<String> lines(Software software) {
    List<String> lines = new ArrayList<>();
    Stream.concat(software.builds().stream().map(Software.Build::hash), nodes.values().stream())
        .distinct()
        .forEach(hash -> {
          List<String> running = where(hash::equals);
          lines.add(
              label(hash, software)
                  + ": "
                  + (running.isEmpty() ? "no node" : String.join(", ", running)));
        });
    return lines;
  }

  private static String label(String hash, Software software) {
    if (hash.isEmpty()) {
      return "not reported";
    }
    String note =
        software
            .build(hash)
            .map(build ->
                (software.former().contains(build) ? " former " : " current ") + build.version())
            .orElse(software.excludes(hash) ? " NOT IN THE RECORD, so it does not arm" : "");
    return hash.substring(0, SHORT) + note.stripTrailing();
  }
}
