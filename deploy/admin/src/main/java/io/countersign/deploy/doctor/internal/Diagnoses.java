package io.countersign.deploy.doctor.internal;

import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.internal.text.AddressSecrets;
import java.util.Comparator;
import java.util.List;

/** Builds the results of checks. */
final class Diagnoses {
  static final String RENEW = "run '" + ExpiryFindings.RENEW.line() + "'";

  private Diagnoses() {}

  static Diagnosis of(String subject, Verdict verdict, String text) {
    return new Diagnosis(subject, verdict, AddressSecrets.hide(text), List.of());
  }

  static Diagnosis good(String subject, String text) {
    return of(subject, Verdict.GOOD, text);
  }

  static Diagnosis wrong(String subject, String text) {
    return of(subject, Verdict.WRONG, text);
  }

  /** Returns a group whose verdict is the worst of its parts'. */
  static Diagnosis group(String subject, List<Diagnosis> parts) {
    Verdict worst =
        parts.stream().map(Diagnosis::verdict).max(Comparator.naturalOrder()).orElse(Verdict.GOOD);
    return new Diagnosis(subject, worst, "", parts);
  }
}
