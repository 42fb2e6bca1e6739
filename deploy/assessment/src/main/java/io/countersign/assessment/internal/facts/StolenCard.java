package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Works out from a ring's record how the other approvers can revoke a person's stolen card. Any
 * card can pause signing, and nobody may ignore a card that is in force, so only its revocation
 * stops a thief from pausing again.
 */
public final class StolenCard {
  private final Ring ring;
  private final Roster roster;
  private final List<RingRecord.AgentEntry> registrations;
  private final List<SampleRequest> requests;

  public StolenCard(Ring ring) {
    this.ring = ring;
    this.roster = Roster.of(ring.configuration());
    this.registrations = roster.able(RingRecord.SWA);
    this.requests =
        SampleRequest.of(ring.configuration(), ring.formatVersion(), ring.swa().record());
  }

  /** Returns the advice for those who end this person's pause; empty if the card is revoked. */
  public Optional<String> advice(String person) {
    return revocation(person).map(step -> person + " can pause again: " + step.phrase());
  }

  /** Returns the way to revoke a card that needs the fewest people; empty if it is revoked. */
  public Optional<Step> revocation(String person) {
    if (ring.agent(person).filter(card -> !ring.revokes(card)).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        requests.stream()
            .filter(request -> isApproved(request, name -> !name.equals(person)))
            .max(Comparator.comparingInt(request -> approvers(request, person).size()))
            .map(request -> revocation(request, person))
            .orElseGet(() -> Step.byHand("do not resume: too few others count to revoke it"))
            .onlyIf("the card of " + person + " is stolen"));
  }

  private Step revocation(SampleRequest request, String person) {
    String requester = request.requester();
    Step step =
        ring.policy().person(requester).isPresent()
            ? Step.run(
                "member", "revoke", person, "--card", requester + ".card", "--connection", "FILE")
            : Step.run("member", "revoke", person).at(requester);
    List<String> approvers = approvers(request, person);
    List<String> barred = others(person).stream().filter(request.barred()::contains).toList();
    boolean hasSpare =
        approvers.stream().anyMatch(away -> isApproved(request, without(person, away)));
    return step.approvedBy(
        (hasSpare ? "a quorum of " : "each of ")
            + Wording.list(approvers)
            + (barred.isEmpty() ? "" : ", but not by " + Wording.list(barred)));
  }

  /**
   * Returns a warning with its remedies if one stolen card could not be revoked while one other
   * person is away.
   */
  public Optional<String> precaution() {
    List<String> people =
        others("").stream().filter(name -> ring.policy().person(name).isPresent()).toList();
    if (worksWithoutAnyTwo(people, requests)) {
      return Optional.empty();
    }
    String warning =
        "While one person is away, the others may be unable to revoke a stolen card."
            + " Add people now with 'countersign member add'";
    return Optional.of(
        roster.requesters(RingRecord.SWA).stream()
            .map(RingRecord.PartyEntry::name)
            .filter(name ->
                ring.policy().requester(name).filter(one -> !one.person().isEmpty()).isPresent())
            .findFirst()
            .filter(name -> worksWithoutAnyTwo(people, List.of(SampleRequest.IDEAL)))
            .map(name ->
                "%s, or %s, after which its person counts for its signatures and changes too"
                    .formatted(
                        warning, Step.run("member", "rights", name, "--person", "").phrase()))
            .orElse(warning));
  }

  /**
   * Returns true if some request is still approved without any two people: the card's owner and one
   * who is away.
   */
  private boolean worksWithoutAnyTwo(List<String> people, List<SampleRequest> candidates) {
    for (int i = 0; i < people.size(); i++) {
      for (String other : people.subList(0, i)) {
        Predicate<String> present = without(people.get(i), other);
        if (candidates.stream().noneMatch(request -> isApproved(request, present))) {
          return false;
        }
      }
    }
    return true;
  }

  private static Predicate<String> without(String one, String other) {
    return name -> !name.equals(one) && !name.equals(other);
  }

  private List<String> others(String person) {
    return registrations.stream()
        .map(RingRecord.AgentEntry::name)
        .filter(name -> !name.equals(person))
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> approvers(SampleRequest request, String person) {
    return others(person).stream().filter(name -> !request.barred().contains(name)).toList();
  }

  /**
   * Returns true if the people who are present make a quorum at enough devices of the admin key.
   */
  private boolean isApproved(SampleRequest request, Predicate<String> present) {
    Ring.KeySet key = ring.swa();
    return roster.devices(key.record()).stream()
            .filter(device ->
                request.count(roster, approversAt(device), present) >= ring.quorum(key, device))
            .count()
        >= key.record().threshold();
  }

  private List<String> approversAt(String device) {
    return registrations.stream()
        .filter(registration -> registration.device().equals(device))
        .map(RingRecord.AgentEntry::name)
        .toList();
  }
}
