package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.testing.TestRing;
import io.countersign.sheets.internal.changes.HourlyBound.Seat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HourlyBoundTest {
  private static final String KEY = TestRing.MAIN;

  private static AccessPolicy.Machine machine(String name, int... limits) {
    return new AccessPolicy.Machine(
        name,
        Arrays.stream(limits)
            .mapToObj(limit -> new MachineRule(List.of(), List.of(), List.of(), List.of(), limit))
            .toList(),
        "");
  }

  @Test
  @Tag("slow")
  void theBoundIsThatOfTryingEveryWayToSpendTheApprovals() {
    Random random = new Random(46);
    for (int round = 0; round < 300; round++) {
      int devices = 2 + random.nextInt(3);
      int threshold = 1 + random.nextInt(devices);
      Map<String, Integer> quorums = new HashMap<>();
      IntStream.range(0, devices).forEach(d -> quorums.put("d" + d, 1 + random.nextInt(2)));
      AccessPolicy policy = AccessPolicy.NONE;
      List<Seat> seats = new ArrayList<>();
      List<Integer> limits = new ArrayList<>();
      for (int m = 0; m < 7; m++) {
        limits.add(1 + random.nextInt(4));
        policy = policy.with(machine("m" + m, limits.get(m)));
        seats.add(new Seat("m" + m, "d" + random.nextInt(devices)));
      }
      List<Integer> enough =
          IntStream.range(0, 1 << seats.size())
              .filter(set -> signs(set, seats, quorums, threshold))
              .boxed()
              .toList();
      List<Integer> minimal =
          enough.stream()
              .filter(set -> enough.stream().noneMatch(sub -> sub < set && (sub | set) == set))
              .toList();

      assertThat(HourlyBound.of(policy, KEY, threshold, quorums, seats).orElseThrow().alone())
          .as("round %d", round)
          .isEqualTo(most(limits, minimal, new HashMap<>()));
    }
  }

  private static boolean signs(
      int set, List<Seat> seats, Map<String, Integer> quorums, int threshold) {
    Map<String, Integer> missing = new HashMap<>(quorums);
    IntStream.range(0, seats.size())
        .filter(m -> (set >> m & 1) == 1)
        .forEach(m -> missing.merge(seats.get(m).device(), -1, Integer::sum));
    return missing.values().stream().filter(count -> count <= 0).count() >= threshold;
  }

  private static int most(
      List<Integer> left, List<Integer> sets, Map<List<Integer>, Integer> known) {
    Integer found = known.get(left);
    if (found != null) {
      return found;
    }
    int most = 0;
    for (int set : sets) {
      List<Integer> after =
          IntStream.range(0, left.size()).mapToObj(m -> left.get(m) - (set >> m & 1)).toList();
      if (!after.contains(-1)) {
        most = Math.max(most, 1 + most(after, sets, known));
      }
    }
    known.put(left, most);
    return most;
  }

  @Test
  void rulesAddUpAndPeopleAndUnlimitedMachinesAreHeldBackByTheOthers() {
    AccessPolicy policy =
        AccessPolicy.NONE
            .with(machine("two-rules", 5, 7))
            .with(machine("free", 5, 0))
            .with(new AccessPolicy.Person("ada", "", "", ""));

    assertThat(text(policy, "two-rules", "free")).endsWith("up to 12 signatures an hour");
    assertThat(text(policy, "two-rules", "ada"))
        .endsWith("no signatures an hour; with people, up to 12");
    assertThat(text(policy, "free", "without-rules")).endsWith("unlimited signatures an hour");
    assertThat(text(policy, "ada", "without-rules")).isEmpty();
  }

  private static String text(AccessPolicy policy, String... approvers) {
    List<Seat> seats = Arrays.stream(approvers).map(name -> new Seat(name, "d")).toList();
    return HourlyBound.of(policy, KEY, 1, Map.of("d", 2), seats).map(HourlyBound::text).orElse("");
  }

  @Test
  void aChangeOfRulesSaysWhatTheRingThenAllows() {
    Configuration before = TestRing.shared(2, 3, 2, 2).ring().configuration();
    AccessPolicy policy = before.policy();
    for (String name : before.record().cards().keySet()) {
      policy = policy.with(machine(name, 20));
    }
    Configuration after = new Configuration(before.record(), policy);
    Configuration unrelated =
        new Configuration(
            after.record(),
            policy.with(new AccessPolicy.Requester(TestRing.REQUESTER, "", List.of(KEY))));

    assertThat(ConfigurationDiff.between(before, after).lines())
        .containsOnlyOnce(
            "for key main, each machine counts per-hour for itself: machines alone can approve up"
                + " to 30 signatures an hour");
    assertThat(ConfigurationDiff.between(after, unrelated).lines())
        .noneMatch(line -> line.contains("per-hour"));
  }
}
