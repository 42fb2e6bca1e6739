package io.countersign.protocol.evidence.internal.access;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RingRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds a person or node that could sign with a key alone. */
public final class SoleHolders {

  private SoleHolders() {}

  /**
   * An approver who counts for the key at one device.
   *
   * @param node the approvers' node that hosts their card; empty for a person
   * @param actor the approver, or one holder if the approver is a role
   */
  public record Approver(String name, String device, String node, String actor) {
    public Approver(String name, String device, String node) {
      this(name, device, node, name);
    }

    String holder() {
      return node.isEmpty() ? actor : node;
    }

    boolean isRole() {
      return !actor.equals(name);
    }
  }

  /**
   * Returns the nodes that could approve under a registration. A node that serves a role's holder
   * can act as the role, unless the holder approves at that device too and so counts only once.
   */
  private static Stream<String> nodesActingFor(
      Configuration content, List<Approver> approvers, Approver one) {
    Delegations all = content.policy().delegations();
    Stream<String> throughHolders =
        all.role(one.name()).stream()
            .flatMap(role -> Roster.of(content).holders(role).stream())
            .map(RingRecord.AgentEntry::name)
            .filter(holder ->
                approvers.stream()
                    .noneMatch(
                        own -> own.name().equals(holder) && own.device().equals(one.device())))
            .flatMap(holder -> all.servedBy(holder).stream());
    return Stream.concat(all.trustedBy(one.name()).stream(), throughHolders);
  }

  /**
   * Returns the approvers, each assigned to the first matching node that holds or serves their key.
   * An approver without such a node is unchanged.
   */
  static List<Approver> hosted(
      Configuration content, List<Approver> approvers, Predicate<String> node) {
    return approvers.stream()
        .map(one ->
            nodesActingFor(content, approvers, one)
                .filter(node)
                .findFirst()
                .map(at -> new Approver(one.name(), one.device(), at))
                .orElse(one))
        .toList();
  }

  /**
   * Returns a holder who could sign alone, without searching for larger sets. A node counts with
   * its machines, every copy of a held key, and every key that it serves to a browser, with its
   * roles.
   */
  public static Optional<String> soleHolder(Configuration content, KeyRecord key) {
    Map<String, Integer> quorums = quorums(content, key);
    List<Approver> approvers = approvers(content, key.name());
    return Stream.concat(
            Stream.of(approvers),
            approvers.stream()
                .flatMap(one -> nodesActingFor(content, approvers, one))
                .distinct()
                .map(node -> hosted(content, approvers, node::equals)))
        .flatMap(view -> firstSoleHolder(key.threshold(), quorums, view).stream())
        .findFirst();
  }

  static Map<String, Integer> quorums(Configuration content, KeyRecord key) {
    Map<String, Integer> quorums = new HashMap<>();
    Roster.of(content).devices(key).forEach(d -> quorums.put(d, content.quorum(key, d)));
    return quorums;
  }

  static List<Approver> approvers(Configuration content, String key) {
    return Roster.of(content).able(key).stream()
        .map(agent -> new Approver(agent.name(), agent.device(), agent.node()))
        .toList();
  }

  /** Returns the first holder by name whose own cards meet enough quorums. */
  private static Optional<String> firstSoleHolder(
      int threshold, Map<String, Integer> quorums, List<Approver> approvers) {
    Map<String, Map<String, Integer>> cards = new TreeMap<>();
    approvers.stream()
        .distinct()
        .filter(one -> quorums.containsKey(one.device()))
        .forEach(one ->
            cards
                .computeIfAbsent(one.holder(), none -> new HashMap<>())
                .merge(one.device(), 1, Integer::sum));
    return cards.entrySet().stream()
        .filter(holder -> quorumsMet(quorums, holder.getValue()) >= threshold)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static long quorumsMet(Map<String, Integer> quorums, Map<String, Integer> cards) {
    return quorums.entrySet().stream()
        .filter(quorum -> cards.getOrDefault(quorum.getKey(), 0) >= quorum.getValue())
        .count();
  }
}
