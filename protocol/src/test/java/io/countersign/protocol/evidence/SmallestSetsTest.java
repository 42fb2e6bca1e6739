package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.protocol.evidence.internal.access.SoleHolders.Approver;
import io.countersign.protocol.testing.TestDelegation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the search for the smallest sets that could sign alone. */
class SmallestSetsTest extends PeopleRingFixture {
  @Test
  void peopleAndNodesAreCountedApartAndTogether() {
    assertThat(SmallestSets.of(ring, "main").text())
        .isEqualTo("2 approvers' nodes (agents-1, agents-2) could sign alone");
    handOver();
    assertThat(SmallestSets.of(ring, "main").text())
        .isEqualTo("2 people (ada, bo) could sign alone; no set of nodes could");

    List<Approver> half =
        List.of(
            new Approver("ada", "a", ""),
            new Approver("ada", "b", ""),
            new Approver("m", "a", "n"),
            new Approver("k", "b", "n"));
    assertThat(SmallestSets.of(2, Map.of("a", 2, "b", 2), half))
        .isEqualTo(new SmallestSets(List.of(), List.of(), List.of("ada", "n"), true));
  }

  @Test
  void theSizeIsThatOfTryingEverySubset() {
    Random random = new Random(27);
    for (int round = 0; round < 200; round++) {
      Map<String, Integer> quorums = quorums(4, random);
      List<Approver> approvers = new ArrayList<>();
      for (int i = 0; i < 18; i++) {
        String holder = "h" + random.nextInt(8);
        String device = "d" + random.nextInt(4);
        approvers.add(
            holder.compareTo("h3") < 0
                ? new Approver("m" + i, device, holder)
                : new Approver(holder, device, ""));
      }
      int threshold = 2 + random.nextInt(3);
      int fewest =
          IntStream.range(0, 256)
              .mapToObj(bits ->
                  IntStream.range(0, 8)
                      .filter(i -> (bits >> i & 1) == 1)
                      .mapToObj(i -> "h" + i)
                      .toList())
              .filter(set -> signs(set, threshold, quorums, approvers))
              .mapToInt(List::size)
              .min()
              .orElse(0);

      SmallestSets sets = SmallestSets.of(threshold, quorums, approvers);
      assertThat(sets.mixed()).as("round %d", round).hasSize(fewest);
      assertThat(signs(sets.mixed(), threshold, quorums, approvers)).isEqualTo(fewest > 0);
      assertThat(sets.exact()).isTrue();
    }
  }

  @Test
  void aRoleCountsAsOneOfItsHolders() {
    TestDelegation acts = new TestDelegation(people, ring);
    RingChange change = people.handOver(ring, "x", "y", "z");
    for (String name : List.of("ada", "ben")) {
      people.add(change, name, List.of(name.equals("ada") ? "device-1" : "device-2"));
    }
    acts.addRole(change, "desk", List.of("device-1"), "ben");
    take(acts.addRole(change, "gate", List.of("device-2"), "ada"));
    take(change().revoke("x").revoke("y").revoke("z"));

    assertThat(SmallestSets.of(ring, "main").people()).containsExactly("ada", "ben");
  }

  @Test
  @Tag("slow")
  void withRolesTheSizeIsThatOfTryingEverySubsetAndSeating() {
    Random random = new Random(46);
    List<String> all = IntStream.range(0, 7).mapToObj(i -> "h" + i).toList();
    for (int round = 0; round < 300; round++) {
      Map<String, Integer> quorums = quorums(3, random);
      List<Approver> approvers = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        String person = all.get(random.nextInt(all.size()));
        String name = i < 6 ? person : "role-" + random.nextInt(3);
        approvers.add(new Approver(name, "d" + random.nextInt(3), "", person));
      }
      Predicate<List<String>> signs =
          set ->
              quorums.entrySet().stream()
                      .filter(q -> seated(set, q.getKey(), approvers) >= q.getValue())
                      .count()
                  >= 2;
      int fewest =
          IntStream.range(0, 1 << all.size())
              .mapToObj(
                  bits -> all.stream().filter(h -> (bits >> all.indexOf(h) & 1) == 1).toList())
              .filter(signs)
              .mapToInt(List::size)
              .min()
              .orElse(0);

      List<String> found = SmallestSets.of(2, quorums, approvers).people();
      assertThat(found).as("round %d", round).hasSize(fewest);
      assertThat(signs.test(found)).isEqualTo(fewest > 0);
    }
  }

  /** Tries every way in which each person acts under at most one name that nobody else uses. */
  private static int seated(List<String> persons, String device, List<Approver> free) {
    if (persons.isEmpty()) {
      return 0;
    }
    List<String> others = persons.subList(1, persons.size());
    int most = seated(others, device, free);
    for (Approver seat : free) {
      if (seat.device().equals(device) && seat.actor().equals(persons.get(0))) {
        List<Approver> left = free.stream().filter(a -> !a.name().equals(seat.name())).toList();
        most = Math.max(most, 1 + seated(others, device, left));
      }
    }
    return most;
  }

  @Test
  void aHugeRingGetsAValidSetAndSaysThatItMayNotBeTheSmallest() {
    Random random = new Random(27);
    Map<String, Integer> quorums = quorums(60, random);
    List<Approver> approvers = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      approvers.add(new Approver("p" + random.nextInt(150), "d" + random.nextInt(60), ""));
    }

    SmallestSets sets = SmallestSets.of(50, quorums, approvers);
    assertThat(signs(sets.people(), 50, quorums, approvers)).isTrue();
    assertThat(sets.text()).contains("smaller sets may exist");
  }

  private static Map<String, Integer> quorums(int devices, Random random) {
    Map<String, Integer> quorums = new HashMap<>();
    IntStream.range(0, devices).forEach(d -> quorums.put("d" + d, 2 + random.nextInt(2)));
    return quorums;
  }

  private static boolean signs(
      List<String> holders, int threshold, Map<String, Integer> quorums, List<Approver> approvers) {
    List<Approver> held =
        approvers.stream()
            .distinct()
            .filter(a -> holders.contains(a.name()) || holders.contains(a.node()))
            .toList();
    return quorums.entrySet().stream()
            .filter(q ->
                held.stream().filter(a -> a.device().equals(q.getKey())).count() >= q.getValue())
            .count()
        >= threshold;
  }
}
