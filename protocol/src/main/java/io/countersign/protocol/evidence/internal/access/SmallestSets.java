package io.countersign.protocol.evidence.internal.access;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.SoleHolders.Approver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The smallest sets of card holders that could sign with a key alone. A holder is a person, or an
 * approvers' node with all of its cards. Expired cards count, because they can be renewed. An empty
 * list means that no such set exists.
 *
 * @param people a smallest set of people only
 * @param nodes a smallest set of approvers' nodes only
 * @param mixed a smallest set of any holders
 * @param exact false if the search was cut short, so that smaller sets may exist. A set of one is
 *     always found
 */
public record SmallestSets(
    List<String> people, List<String> nodes, List<String> mixed, boolean exact) {
  private static final int MOST_NAMES_SHOWN = 8;

  public SmallestSets {
    people = List.copyOf(people);
    nodes = List.copyOf(nodes);
    mixed = List.copyOf(mixed);
  }

  /** Returns the sets for a key of the current record. */
  public static SmallestSets of(Ring ring, String key) {
    return of(ring.configuration(), key);
  }

  /** Returns the sets for a key. An unknown or deleted key has none. */
  public static SmallestSets of(Configuration content, String key) {
    return content
        .key(key)
        .map(record -> of(content, record))
        .orElseGet(() -> new SmallestSets(List.of(), List.of(), List.of(), true));
  }

  /**
   * A held or served key can be used by its person, and by a node that is corrupt while it is in
   * use.
   */
  private static SmallestSets of(Configuration content, KeyRecord key) {
    Map<String, Integer> quorums = SoleHolders.quorums(content, key);
    List<Approver> approvers = SoleHolders.approvers(content, key.name());
    SmallestSets own = of(key.threshold(), quorums, throughHolders(content, approvers));
    List<Approver> hosted = SoleHolders.hosted(content, approvers, node -> true);
    if (hosted.equals(approvers)) {
      return own;
    }
    SmallestSets held = of(key.threshold(), quorums, hosted);
    return new SmallestSets(
        own.people,
        held.nodes,
        own.mixed.isEmpty() || held.mixed.size() < own.mixed.size() ? held.mixed : own.mixed,
        own.exact && held.exact);
  }

  /** Replaces each role by one entry for each of its holders. */
  private static List<Approver> throughHolders(Configuration content, List<Approver> approvers) {
    Roster roster = Roster.of(content);
    List<Approver> all = new ArrayList<>();
    for (Approver one : approvers) {
      Optional<Delegations.Role> role = content.policy().delegations().role(one.name());
      if (role.isEmpty()) {
        all.add(one);
      } else {
        for (RingRecord.AgentEntry holder : roster.holders(role.get())) {
          all.add(new Approver(one.name(), one.device(), "", holder.name()));
        }
      }
    }
    return all;
  }

  /**
   * Returns the sets for a key that is only planned.
   *
   * @param quorums the approvals that each of its devices needs
   */
  public static SmallestSets of(
      int threshold, Map<String, Integer> quorums, List<Approver> approvers) {
    List<Approver> persons = approvers.stream().filter(a -> a.node().isEmpty()).toList();
    List<Approver> machines = approvers.stream().filter(a -> !a.node().isEmpty()).toList();
    CoverSearch.Result people = new CoverSearch(threshold, quorums, persons).run();
    CoverSearch.Result nodes = new CoverSearch(threshold, quorums, machines).run();
    CoverSearch.Result any =
        persons.isEmpty()
            ? nodes
            : machines.isEmpty() ? people : new CoverSearch(threshold, quorums, approvers).run();
    List<String> mixed =
        Stream.of(people, nodes, any)
            .map(CoverSearch.Result::holders)
            .filter(set -> !set.isEmpty())
            .min(Comparator.comparingInt(List::size))
            .orElse(List.of());
    return new SmallestSets(
        people.holders(), nodes.holders(), mixed, people.exact() && nodes.exact() && any.exact());
  }

  /** Returns true if a node could sign alone once it also has the cards of these approvers. */
  public static boolean couldSignAlone(
      Configuration content, KeyRecord key, String node, List<Approver> more) {
    List<Approver> own =
        Stream.concat(
                SoleHolders.hosted(
                    content, SoleHolders.approvers(content, key.name()), node::equals)
                    .stream(),
                more.stream())
            .filter(one -> one.node().equals(node))
            .toList();
    return new CoverSearch(key.threshold(), SoleHolders.quorums(content, key), own)
        .sole()
        .isPresent();
  }

  /** Returns true if one holder could sign alone. */
  public boolean isOne() {
    return mixed.size() == 1;
  }

  /**
   * Returns one line, such as {@code 2 people (ada, bo) could sign alone; no set of nodes could}.
   */
  public String text() {
    return text("");
  }

  private String text(String lead) {
    if (mixed.isEmpty()) {
      return "nobody can sign: too few devices have their quorum";
    }
    List<String> sets = new ArrayList<>();
    if (!people.isEmpty()) {
      sets.add(named(lead, people, "person", "people"));
    }
    if (!nodes.isEmpty()) {
      sets.add(named(lead, nodes, "approvers' node", "approvers' nodes"));
    }
    if (!mixed.equals(people) && !mixed.equals(nodes)) {
      sets.add(named(lead, mixed, "holder", "people and nodes together"));
    }
    return String.join(" or ", sets)
        + " could sign alone"
        + (nodes.isEmpty() ? "; no set of nodes could" : "")
        + (exact ? "" : "; smaller sets may exist, because the ring is too large to try all");
  }

  /** Like {@link #text()}, and says that other sets of the same size may do as well. */
  public String textWithExamples() {
    return text("for example ");
  }

  /** Returns true if both are exact and of the same sizes, and no holder could sign alone. */
  public boolean isAsSmallAs(SmallestSets other) {
    return exact
        && other.exact
        && !isOne()
        && people.size() == other.people.size()
        && nodes.size() == other.nodes.size()
        && mixed.size() == other.mixed.size();
  }

  private static String named(String lead, List<String> set, String one, String many) {
    return "%d %s (%s%s)"
        .formatted(
            set.size(),
            set.size() == 1 ? one : many,
            lead + String.join(", ", set.subList(0, Math.min(set.size(), MOST_NAMES_SHOWN))),
            set.size() > MOST_NAMES_SHOWN ? ", ..." : "");
  }
}
