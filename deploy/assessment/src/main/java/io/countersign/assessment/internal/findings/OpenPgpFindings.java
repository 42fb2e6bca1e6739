package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports the keys whose OpenPGP certificates have expired, or soon will, and waiting offers. */
final class OpenPgpFindings {
  private OpenPgpFindings() {}

  static List<Finding> of(AuthorityFacts facts, Instant now) {
    if (facts.openPgp().failed() && !facts.databaseFails() && !facts.servers().failed()) {
      return List.of(
          Finding.of(
              FindingCause.OPENPGP_UNKNOWN,
              "OpenPGP certificates",
              State.UNKNOWN,
              "cannot be read (" + facts.openPgp().why() + ")",
              Step.byHand("look at the coordinator's log")));
    }
    OpenPgpKeys all = facts.openPgp().value().orElse(OpenPgpKeys.NONE);
    Stream<Finding> expiries =
        all.expiring().stream()
            .filter(key ->
                key.expires() > 0
                    && key.expires() < now.plus(ExpiryFindings.AHEAD).getEpochSecond())
            .map(key -> finding(all, key, key.expires() <= now.getEpochSecond()));
    return Stream.concat(expiries, all.offers().stream().map(offer -> waiting(all, offer)))
        .toList();
  }

  /** Reports an offer. A key that has a certificate goes on signing under that meanwhile. */
  private static Finding waiting(OpenPgpKeys all, OpenPgpKeys.Offer offer) {
    boolean signs = all.keys().stream().anyMatch(key -> key.name().equals(offer.name()));
    return Finding.of(
        FindingCause.OPENPGP_OFFER,
        "OpenPGP key " + offer.name(),
        signs ? State.ADVICE : State.NEEDS_STEP,
        "its offer waits for the meeting of master key %s%s"
            .formatted(offer.primary(), signs ? "" : ", and it cannot sign until then"),
        Step.byHand(
            "have that key bind the offer, and bring back its key or the minutes as RESULT"),
        adoption(offer.name()));
  }

  private static Step adoption(String key) {
    return Step.run("key", "openpgp", "adopt", key, "RESULT");
  }

  private static Finding finding(OpenPgpKeys all, OpenPgpKeys.Key key, boolean hasExpired) {
    List<Step> cure = new ArrayList<>(extension(all, key));
    cure.add(Step.byHand("publish the file that this writes, which every user must import"));
    return new Finding(
        FindingCause.OPENPGP_EXPIRY,
        "OpenPGP key " + key.name(),
        hasExpired ? State.NEEDS_STEP : State.ADVICE,
        "%s %s on %s"
            .formatted(
                key.fingerprint(),
                hasExpired ? "expired" : "will expire",
                LocalDate.ofInstant(Instant.ofEpochSecond(key.expires()), ZoneOffset.UTC)),
        cure);
  }

  /**
   * Returns the steps that extend a key. The ring signs the extension only if it has the primary
   * key.
   */
  private static List<Step> extension(OpenPgpKeys all, OpenPgpKeys.Key key) {
    Optional<OpenPgpKeys.Key> primary =
        all.keys().stream().filter(one -> one.fingerprint().equals(key.primary())).findFirst();
    if (primary.isEmpty()) {
      return List.of(
          Step.byHand(
              "extend it with its primary key "
                  + key.primary()
                  + ", and bring back that key or the minutes as RESULT"),
          adoption(key.name()));
    }
    List<String> words =
        new ArrayList<>(List.of("key", "openpgp", "expire", "CERT", "2y", "-o", "NEW-CERT"));
    if (primary.get().expires() != key.expires()) {
      words.addAll(List.of("--subkey", key.name()));
    }
    return List.of(AuthorityFindings.signing(primary.get().name(), words.toArray(String[]::new)));
  }
}
