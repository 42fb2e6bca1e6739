package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reports the requesters that are linked to a revoked person. A requester is an identity that may
 * ask for signatures and changes. Revoking a person's card leaves their requester's rights as they
 * are, so that person can still ask.
 */
public final class OrphanFindings {
  private OrphanFindings() {}

  public static List<Finding> of(Ring ring) {
    return find(ring, person -> ring.agent(person).filter(ring::revokes).isPresent());
  }

  /** Returns the findings that the revocation of one person causes. */
  public static List<Finding> afterRevoking(Ring ring, String person) {
    return find(ring, person::equals);
  }

  private static List<Finding> find(Ring ring, Predicate<String> isRevoked) {
    return ring.submitters().stream()
        .flatMap(party -> ring.policy().requester(party.name()).stream())
        .filter(requester -> isRevoked.test(requester.person()))
        .map(requester -> finding(ring, requester))
        .toList();
  }

  private static Finding finding(Ring ring, AccessPolicy.Requester rights) {
    String requester = rights.name();
    String person = rights.person();
    String subject = "requester " + requester;
    Step relink =
        Step.run("member", "rights", requester, "--person", "PERSON")
            .administered()
            .onlyIf("another person controls it instead");
    String keeps = person + " may still have its keys";
    if (!rights.keys().equals(List.of(RingRecord.SWA))) {
      boolean isService = ring.party(requester).orElseThrow().role() == Role.SERVICE;
      return Finding.of(
          FindingCause.REQUESTER_ORPHANED,
          subject,
          Finding.State.NEEDS_STEP,
          "keeps its rights, although it is linked to the revoked person " + person,
          Step.run("member", "revoke", isService ? requester : person).administered().onlyIf(keeps),
          relink);
    }
    return Finding.of(
        FindingCause.REQUESTER_ORPHANED,
        subject,
        Finding.State.NEEDS_STEP,
        "can sign nothing but still propose changes, although it is linked to the revoked person "
            + person,
        Step.byHand(
                "unless another requester has the key swa, add one: see 'countersign member add-requester --help'")
            .onlyIf(keeps),
        Step.run("member", "revoke", requester).administered().onlyIf(keeps),
        Step.run("member", "rights", requester, "--person", "PERSON", "--key", "KEYS")
            .administered()
            .onlyIf(relink.condition()));
  }
}
