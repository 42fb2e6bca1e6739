package io.countersign.assessment.internal.findings;

import static io.countersign.assessment.internal.GeneratedRing.DEVICES;
import static io.countersign.assessment.internal.GeneratedRing.MADE;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.GeneratedRing;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.changes.Costs;
import io.countersign.sheets.internal.changes.Loss;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares margins, warnings and cures with what generated rings really sign. */
class AssessmentPropertyIT {
  private static final int RINGS = Integer.getInteger("rings", 20);
  private static final List<String> STAFF = List.of("ada", "bo", "cy", "dee", "eve", "fay");

  @Test
  void theFirstRingsHaveTheirRealMargins() {
    assertThat(checkMargins(8)).hasSizeGreaterThan(1);
  }

  @Test
  @Tag("slow")
  void aMarginIsThatOfTheBestPlacedRealRequester() {
    assertThat(checkMargins(2 * RINGS)).containsOnly(-2, -1, 0, 1);
  }

  /** Checks the margins of that many rings, and returns the values that occurred. */
  private static Set<Integer> checkMargins(int rings) {
    Set<Integer> seen = new HashSet<>();
    for (int seed = 0; seed < rings; seed++) {
      GeneratedRing made = new GeneratedRing(seed).withMishaps();
      Assessment found = made.assessment();
      for (Margin margin : found.margins()) {
        assertThat(margin.spare())
            .as("seed %d: %s", seed, margin)
            .isEqualTo(made.trueMargin(margin.key()));
        if (margin.spare() < 0) {
          assertThat(found.findings())
              .as("seed %d", seed)
              .anyMatch(one -> one.state().isFault() || one.cause().equals("no-requester"));
        }
        seen.add(margin.spare());
      }
    }
    return seen;
  }

  @Test
  void aRevocationWarnsExactlyIfItStopsTheKeyAndTheCureUndoesThat() {
    int stopped = 0;
    for (int seed = 0; seed < RINGS; seed++) {
      GeneratedRing made = new GeneratedRing(seed);
      Ring before = made.ring.snapshot();
      if (made.trueMargin(MAIN) < 0
          || !made.attempt(made.change().revoke(made.any(made.present())))) {
        continue;
      }
      boolean stops = made.trueMargin(MAIN) < 0;
      boolean warned =
          Costs.of(before, made.ring.configuration()).stream()
              .anyMatch(loss ->
                  loss.keys().contains(MAIN)
                      && (loss.losesKey() || loss.kind() == Loss.Kind.APPROVERS));
      assertThat(warned).as("seed %d", seed).isEqualTo(stops);
      addApprovers(made.ring, made.people, made.assessment());
      assertThat(made.trueMargin(MAIN)).as("seed %d", seed).isNotNegative();
      stopped += stops ? 1 : 0;
    }
    assertThat(stopped).isPositive();
  }

  @Test
  void newApproversNeverLetFewerPeopleSignAlone() {
    Random random = new Random(1);
    int added = 0;
    for (int round = 0; round < RINGS; round++) {
      Ring ring = MADE.freshRing();
      TestPeople people = new TestPeople(MADE);
      RingChange founding = people.handOver(ring);
      Map<String, List<String>> served = new TreeMap<>();
      DEVICES.forEach(device ->
          some(random)
              .forEach(
                  name -> served.computeIfAbsent(name, none -> new ArrayList<>()).add(device)));
      served.forEach((name, devices) -> people.add(founding, name, devices));
      people.take(ring, founding);
      int fewest = SmallestSets.of(ring, MAIN).people().size();

      added += addApprovers(ring, people, assess(ring));

      assertThat(SmallestSets.of(ring, MAIN).people()).as("%s", served).hasSize(fewest);
      assertThat(assess(ring).margins()).as("%s", served).allMatch(Margin::bearsLoss);
    }
    assertThat(added).isPositive();
  }

  @Test
  void newCustodiansKeepEverySafeSpareAndNeverLetFewerPeopleSignAlone() {
    Random random = new Random(2);
    for (int round = 0; round < RINGS; round++) {
      Ring ring = MADE.freshRing();
      TestPeople people = new TestPeople(MADE);
      people.take(ring, people.handOver(ring, STAFF.toArray(String[]::new)));
      Map<String, List<String>> before = new TreeMap<>();
      RingChange listing = RingChange.of(ring);
      for (String device : DEVICES.subList(0, 2 + random.nextInt(2))) {
        List<Custody.Custodian> cards =
            before.computeIfAbsent(device, none -> some(random)).stream()
                .map(name ->
                    new Custody.Custodian(name, Octets.of(people.agreement(name).spki()).hex()))
                .toList();
        Custody.Copy copy =
            CopyEntries.draft(
                ring, ring.party(device).orElseThrow(), Custody.Copy.BACKUP, 2, cards);
        listing.custody(custody -> custody.with(copy));
      }
      people.take(ring, listing);
      people.take(ring, RingChange.of(ring).revoke("ada"));

      Map<String, List<String>> after = new TreeMap<>(before);
      for (List<String> words : commands(assess(ring), "--custodians")) {
        DEVICES.stream()
            .filter(words::contains)
            .forEach(device -> after.put(device, values(words, "--custodians")));
      }

      assertThat(fewest(after))
          .as("%s to %s", before, after)
          .isGreaterThanOrEqualTo(fewest(before));
      after.forEach((device, names) -> {
        assertThat(names).doesNotContain("ada");
        if (names.size() < before.getOrDefault(device, names).size()) {
          assertThat(STAFF.stream().skip(1).filter(name -> !names.contains(name)))
              .as("%s to %s", before, after)
              .allMatch(spare -> fewest(plus(after, device, spare)) < fewest(before));
        }
      });
    }
  }

  private static Map<String, List<String>> plus(
      Map<String, List<String>> teams, String device, String name) {
    Map<String, List<String>> more = new TreeMap<>(teams);
    more.computeIfPresent(
        device, (same, names) -> Stream.concat(names.stream(), Stream.of(name)).toList());
    return more;
  }

  /** Returns the fewest people who open two backups that need two cards each. */
  private static int fewest(Map<String, List<String>> custodians) {
    List<List<String>> teams = List.copyOf(custodians.values());
    long shared = 0;
    for (int i = 0; i < teams.size(); i++) {
      for (List<String> other : teams.subList(0, i)) {
        shared = Math.max(shared, teams.get(i).stream().filter(other::contains).count());
      }
    }
    return 4 - (int) Math.min(2, shared);
  }

  private static List<String> some(Random random) {
    List<String> names = new ArrayList<>(STAFF);
    Collections.shuffle(names, random);
    return names.subList(0, 2 + random.nextInt(2));
  }

  private static Assessment assess(Ring ring) {
    return Assessment.of(new TestReports(ring).facts());
  }

  /** Carries out the cures that add people, and returns their number. */
  private static int addApprovers(Ring ring, TestPeople people, Assessment found) {
    List<List<String>> commands = commands(found, "--device");
    for (List<String> words : commands) {
      List<String> devices = words.contains("all") ? DEVICES : values(words, "--device");
      people.take(ring, people.add(RingChange.of(ring), "new-" + ring.sequence(), devices));
    }
    return commands.size();
  }

  private static List<List<String>> commands(Assessment found, String option) {
    return found.findings().stream()
        .flatMap(one -> one.cure().stream())
        .map(Step::command)
        .filter(words -> words.contains(option))
        .toList();
  }

  private static List<String> values(List<String> words, String option) {
    return List.of(words.get(words.indexOf(option) + 1).split(",", -1));
  }
}
