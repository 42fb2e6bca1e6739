package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains to clients and operators why no coordinator serves, and what to do about it. It uses one
 * coordinator's view of the Raft group.
 */
record OutageReasons(Membership view) {
  /**
   * Returns the most important reason, or empty if the group has a leader or enough voters to elect
   * one.
   */
  Optional<String> first() {
    MemberStatus own = view.own();
    long voting = allStatuses().filter(status -> status.stage() == Stage.VOTER).count();
    boolean canElect = 2 * voting > view.coordinators().size();
    boolean hasLeader = view.peers().values().stream().anyMatch(peer -> peer.duty().leads());
    if (canElect || hasLeader) {
      return Optional.empty();
    }
    String onDatabase =
        namesOfOthers(peer -> peer.filter(it -> it.stage() == Stage.DATABASE).isPresent());
    if (own.stage() == Stage.REGROUPING) {
      return Optional.of(
          own.problem().isEmpty()
              ? "it waits until %s had 'countersign node regroup NAME %s'"
                  .formatted(
                      onDatabase.isEmpty()
                          ? "most coordinators have"
                          : "all on PostgreSQL (" + onDatabase + ") have",
                      own.order())
              : own.problem());
    }
    if (!onDatabase.isEmpty()) {
      return Optional.of(
          "it has no database, unlike %s: give all coordinators the same database, or none"
              .formatted(onDatabase));
    }
    if (allStatuses().anyMatch(status -> status.stage() == Stage.FULL)) {
      return Optional.of(
          "too many coordinators have a full disk: free some space where 'countersign status' says");
    }
    if (voting > 0 && allStatuses().anyMatch(status -> status.stage() == Stage.REPAIRING)) {
      return Optional.of("a coordinator is repairing its damaged journal");
    }
    String silent = namesOfOthers(Optional::isEmpty);
    if (!silent.isEmpty()) {
      return Optional.of(
          "it waits for %s: start them, and let the coordinators reach each other's API port"
              .formatted(silent));
    }
    boolean forming =
        view.founder().isPresent()
            || allStatuses().anyMatch(status -> status.voters().ids().size() == 1);
    return Optional.of(
        forming
            ? "the coordinators are forming their group"
            : "most coordinators have lost their place in the group: start a new one with 'countersign node regroup'");
  }

  private Stream<MemberStatus> allStatuses() {
    return Stream.concat(Stream.of(view.own()), view.peers().values().stream());
  }

  /** Names the other coordinators whose status passes a test. A silent one has none. */
  private String namesOfOthers(Predicate<Optional<MemberStatus>> test) {
    return view.coordinators().stream()
        .filter(name ->
            !name.equals(view.self()) && test.test(Optional.ofNullable(view.peers().get(name))))
        .collect(Collectors.joining(" and "));
  }
}
