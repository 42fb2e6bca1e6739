package io.countersign.deploy.doctor.internal;

import io.countersign.client.internal.OidcIssuer;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The comparison of each OIDC requester's pinned keys with those that its issuer publishes. A
 * difference is only a note, since an issuer may publish a key long before it uses it.
 */
final class IssuerCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private IssuerCheck() {}

  static List<Diagnosis> of(Ring ring) throws InterruptedException {
    List<Diagnosis> parts = new ArrayList<>();
    for (AccessPolicy.Requester requester : ring.policy().requesters()) {
      OidcIdentity identity = requester.oidc();
      if (identity != null && !ring.revokes(requester.name())) {
        parts.add(compare(requester.name(), identity, TIMEOUT));
      }
    }
    return parts;
  }

  static Diagnosis compare(String requester, OidcIdentity identity, Duration timeout)
      throws InterruptedException {
    String subject = "OIDC issuer of " + requester;
    try {
      if (OidcIssuer.keys(identity.issuer(), timeout).equals(identity.keys())) {
        return Diagnoses.good(subject, "its published keys are pinned");
      }
      return Diagnoses.of(
          subject,
          Verdict.NOTE,
          "its keys have changed, so jobs may be refused: run 'countersign member add-requester %s --oidc-issuer %s'"
              .formatted(requester, identity.issuer()));
    } catch (IOException | EvidenceException e) {
      return Diagnoses.of(subject, Verdict.NOTE, "its keys were not compared: " + e.getMessage());
    }
  }
}
