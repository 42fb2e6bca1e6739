package io.countersign.deploy.doctor.internal;

import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;

/** Checks that the CA database has every CRL and revocation that the devices know. */
final class CaCheck {
  private static final int NOT_FOUND = 404;

  private CaCheck() {}

  static List<Diagnosis> of(ApiClient api, Ring ring) throws InterruptedException {
    List<Diagnosis> parts = new ArrayList<>();
    for (Ring.KeySet key : ring.keys()) {
      if (key.deleted() || !key.record().purposes().contains(ContentKind.CRL.purpose())) {
        continue;
      }
      String subject = "CRL of key " + key.name();
      try {
        api.deviceCrls(key.name())
            .problem(key.name())
            .ifPresent(text -> parts.add(Diagnoses.of(subject, Verdict.AWAY, text)));
      } catch (ApiException e) {
        if (e.status() != NOT_FOUND) { // A coordinator of an earlier release cannot tell.
          parts.add(Diagnoses.of(subject, Verdict.AWAY, String.valueOf(e.getMessage())));
        }
      } catch (IllegalArgumentException e) {
        parts.add(
            Diagnoses.of(
                subject, Verdict.AWAY, "the coordinator's answer is wrong: " + e.getMessage()));
      }
    }
    return parts;
  }
}
