package io.countersign.admin.internal.changes;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Ends the requesters of the people whom a change revokes, in the same record: whoever leaves may
 * still have their keys, and could go on signing under their grants.
 *
 * <p>This never stands in the way of the revocation. The proposer, or a requester that the ring
 * needs for its next change, keeps only the right to propose one. If even that would make the
 * record invalid, the requester is unchanged, and a warning says so.
 *
 * @param proposer the requester or person who asks for the change
 */
public record LinkedRequesters(Ring ring, String proposer, Instant now) {
  private static final List<String> ONLY_CHANGES = List.of(RingRecord.SWA);

  /** Completes a change for the people whom it revokes. */
  RingChange endOfLeavers(RingChange change) {
    if (linked(person -> !person.isEmpty()).isEmpty()) {
      return change;
    }
    Configuration after = change.configuration(now);
    return end(change, person -> leaves(person, after));
  }

  /** Completes a change for these people, even if an earlier record has revoked them. */
  public RingChange end(RingChange change, Predicate<String> people) {
    RingChange whole = change;
    for (AccessPolicy.Requester rights : linked(people)) {
      RingChange soFar = whole;
      whole = revoked(soFar, rights).or(() -> restricted(soFar, rights)).orElse(soFar);
    }
    return whole;
  }

  /** Returns a warning for each requester that outlasts its person in a new configuration. */
  List<String> warnings(Configuration after) {
    return linked(person -> leaves(person, after)).stream()
        .filter(rights -> !isRevoked(rights.name(), after))
        .flatMap(rights -> after.policy().requester(rights.name()).stream())
        .filter(rights -> leaves(rights.person(), after))
        .map(rights ->
            rights.keys().equals(ONLY_CHANGES)
                ? "%1$s, the requester of %2$s, is still needed to change the ring. Its grants end, and it can then only propose changes. Revoke it from another requester, which 'countersign member add-requester' adds."
                    .formatted(rights.name(), rights.person())
                : "This record cannot also end %1$s, the requester of %2$s. Once it is active, run 'countersign member revoke %2$s' again."
                    .formatted(rights.name(), rights.person()))
        .toList();
  }

  private List<AccessPolicy.Requester> linked(Predicate<String> people) {
    return ring.inForce(Role.REQUESTER).stream()
        .flatMap(party -> ring.policy().requester(party.name()).stream())
        .filter(rights -> people.test(rights.person()))
        .toList();
  }

  private boolean leaves(String person, Configuration after) {
    return ring.record().cards().containsKey(person) && !after.record().cards().containsKey(person);
  }

  private static boolean isRevoked(String party, Configuration content) {
    return content.record().parties().stream()
        .anyMatch(one -> one.name().equals(party) && one.revoked());
  }

  private Optional<RingChange> revoked(RingChange change, AccessPolicy.Requester rights) {
    if (allowed(change).filter(after -> isRevoked(rights.name(), after)).isPresent()) {
      return Optional.of(change);
    }
    // A revoked proposer would be cut off before the devices have confirmed the record.
    return Optional.of(change.copy().revoke(rights.name()))
        .filter(wider -> !rights.name().equals(proposer) && allowed(wider).isPresent());
  }

  private Optional<RingChange> restricted(RingChange change, AccessPolicy.Requester rights) {
    List<String> keys = rights.keys().contains(RingRecord.SWA) ? ONLY_CHANGES : List.of();
    RingChange wider =
        change
            .copy()
            .policy(policy ->
                policy.with(
                    new AccessPolicy.Requester(
                        rights.name(), rights.person(), keys, rights.oidc())));
    return allowed(wider).map(after -> wider);
  }

  private Optional<Configuration> allowed(RingChange change) {
    try {
      return Optional.of(change.configuration(now));
    } catch (EvidenceException refused) {
      return Optional.empty();
    }
  }
}
