package io.countersign.assessment.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows the advice for every set of up to three troubles, in a ring with all protections.
 *
 * <p>It uses a model of three sites, with HSMs and a backup store, which has real records and no
 * nodes. An operator does all that {@code status} prints. Every step of the plan must be accepted,
 * and none may lose a key or refresh it while the store fails. In the end no finding may be left,
 * every device must have an HSM, and every node a renewing backup. When a cure gets a new command
 * or condition, add it to {@code SiteCommands} or {@code LiteralOperator}.
 */
class SeveralTroublesIT {
  private static final SiteRecords RECORDS = new SiteRecords();
  private static final List<Trouble> ALL_HOSTS =
      List.of(Trouble.HOST_OF_PAR, Trouble.HOST_OF_COORDINATOR, Trouble.HOST_OF_AMS);

  @ParameterizedTest
  @EnumSource(Incident.Reading.class)
  void theAdviceLosesNothingAndEndsItsFindings(Incident.Reading reading) {
    check(reading, /* group= */ false, SeveralTroublesIT::isCommon);
  }

  @ParameterizedTest
  @EnumSource(Incident.Reading.class)
  @Tag("slow")
  void theSameHoldsForAnyThreeTroubles(Incident.Reading reading) {
    check(reading, /* group= */ false, troubles -> !isCommon(troubles));
  }

  @ParameterizedTest
  @EnumSource(Incident.Reading.class)
  void theSameHoldsWithThreeCoordinators(Incident.Reading reading) {
    check(
        reading,
        /* group= */ true,
        troubles ->
            troubles.size() < 3
                || troubles.stream().allMatch(Trouble::needsGroup)
                || troubles.equals(ALL_HOSTS));
  }

  private static boolean isCommon(List<Trouble> troubles) {
    return troubles.size() < 3
        || troubles.containsAll(List.of(Trouble.TOKEN_OF_FRA, Trouble.TOKEN_OF_AMS));
  }

  /** Fails with the steps of the smallest case of each violation. */
  private static void check(
      Incident.Reading reading, boolean group, Predicate<List<Trouble>> chosen) {
    Map<String, String> smallest = new LinkedHashMap<>();
    for (List<Trouble> troubles : cases(group).stream().filter(chosen).toList()) {
      for (boolean locked : troubles.size() < 2 ? List.of(false, true) : List.of(true)) {
        Incident incident = new Incident(Trouble.strike(RECORDS, locked, group, troubles), reading);
        incident
            .violation()
            .ifPresent(what ->
                smallest.merge(
                    what,
                    "%n== %s%n%s%n%s"
                        .formatted(what, incident.story(), troubles + (locked ? " locked" : "")),
                    (first, later) -> first + " " + troubles));
      }
    }
    assertThat(smallest.values()).isEmpty();
  }

  private static List<List<Trouble>> cases(boolean group) {
    Trouble[] all =
        Stream.of(Trouble.values())
            .filter(one -> group || !one.needsGroup())
            .toArray(Trouble[]::new);
    return IntStream.range(0, 1 << all.length)
        .filter(set -> Integer.bitCount(set) <= 3)
        .mapToObj(set ->
            IntStream.range(0, all.length)
                .filter(i -> (set >> i & 1) == 1)
                .mapToObj(i -> all[i])
                .toList())
        .filter(Trouble::fit)
        .sorted(Comparator.comparingInt(List::size))
        .toList();
  }
}
