package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Issuer;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.oidc.HandPinning;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reports the OIDC issuers, such as GitHub's, whose published keys differ from those that the
 * ring's record pins. CI jobs identify themselves with these issuers' tokens.
 */
public final class IssuerFindings {
  private IssuerFindings() {}

  /** Returns the identities of the requesters in force whose issuers may be asked, by name. */
  public static Map<String, OidcIdentity> identities(Ring ring) {
    Map<String, OidcIdentity> all = new TreeMap<>();
    for (AccessPolicy.Requester requester : ring.policy().requesters()) {
      OidcIdentity identity = requester.oidc();
      if (identity != null && !ring.revokes(requester.name()) && !HandPinning.isMarked(identity)) {
        all.put(requester.name(), identity);
      }
    }
    return all;
  }

  public static List<Finding> of(List<Issuer> issuers) {
    return issuers.stream().flatMap(issuer -> of(issuer).stream()).toList();
  }

  private static Optional<Finding> of(Issuer issuer) {
    String subject = "requester " + issuer.requester();
    if (issuer.published().value().isEmpty()) {
      return Optional.of(
          Finding.of(
              FindingCause.ISSUER_KEYS_UNKNOWN,
              subject,
              State.UNKNOWN,
              "its OIDC issuer's keys were not compared with the pinned ones (%s). If it can never be asked, repeat 'countersign member add-requester' with --oidc-keys FILE --oidc-pinned-by-hand"
                  .formatted(issuer.published().why())));
    }
    Map<String, String> published = issuer.published().value().get();
    Step pin =
        Step.run(
                "member",
                "add-requester",
                issuer.requester(),
                "--oidc-issuer",
                issuer.pinned().issuer())
            .administered();
    if (!issuer.pinned().keys().entrySet().containsAll(published.entrySet())) {
      return Optional.of(
          Finding.of(
              FindingCause.ISSUER_KEY_UNPINNED,
              subject,
              State.NEEDS_STEP,
              "its OIDC issuer has a key that is not pinned, and jobs with its tokens are refused",
              pin));
    }
    return published.equals(issuer.pinned().keys())
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                FindingCause.ISSUER_KEY_WITHDRAWN,
                subject,
                State.ADVICE,
                "its OIDC issuer has withdrawn a key whose tokens are still accepted",
                pin));
  }
}
