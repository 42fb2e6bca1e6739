package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.protocol.evidence.Role;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Counts the coordinators that a ring can still lose while a majority of them works. */
public record CoordinatorMargin(List<PartyState> parties, CoordinatorReport report) {
  public List<String> all() {
    return coordinators().map(PartyState::name).toList();
  }

  /** Returns the coordinators that could serve, as far as is known. */
  public List<String> able() {
    return coordinators()
        .filter(party ->
            Stream.of(SignOfLife.DOWN, SignOfLife.HALTED, SignOfLife.UNHEARD).noneMatch(party::is))
        .map(PartyState::name)
        .filter(name -> report.member(name).map(Member::couldServe).orElse(true))
        .toList();
  }

  public int majority() {
    return all().size() / 2 + 1;
  }

  /** Returns how many coordinators the ring can still lose; negative if it has no majority. */
  public int spare() {
    return able().size() - majority();
  }

  boolean servesWithout(Collection<String> lost) {
    return able().stream().filter(name -> !lost.contains(name)).count() >= majority();
  }

  private Stream<PartyState> coordinators() {
    return parties.stream().filter(party -> party.role().equals(Role.COORDINATOR.label()));
  }
}
