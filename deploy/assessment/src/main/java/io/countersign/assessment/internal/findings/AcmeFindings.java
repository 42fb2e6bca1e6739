package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.AcmeServerReport;
import io.countersign.assessment.internal.facts.AuthorityFacts.Acme;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.assessment.internal.facts.RingKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the problems of a key that issues certificates through ACME: validators (the machine
 * approvers that check challenges) that are not ready, and a server that is silent or whose TLS
 * certificate expires.
 */
final class AcmeFindings {
  private static final Duration NOTICE = Duration.ofDays(14);

  private AcmeFindings() {}

  static List<Finding> of(String key, Observed<Acme> fact, Instant now, boolean onSites) {
    List<Finding> all = new ArrayList<>();
    if (fact.failed()) {
      all.add(
          Finding.of(
              FindingCause.VALIDATORS_UNKNOWN,
              AuthorityFindings.subject(key),
              State.UNKNOWN,
              "it is unknown whether its validators are ready (" + fact.why() + ")"));
    }
    fact.value().flatMap(acme -> validators(key, acme, onSites)).ifPresent(all::add);
    fact.value().flatMap(acme -> server(key, acme.server(), now, onSites)).ifPresent(all::add);
    return all;
  }

  /**
   * Returns the finding for validators that are not ready. A spare one that is merely down has the
   * finding of any other node.
   */
  private static Optional<Finding> validators(String key, Acme acme, boolean onSites) {
    boolean enough = acme.ready() >= acme.needed();
    if (enough && acme.refusing().isEmpty()) {
      return Optional.empty();
    }
    List<Step> cure = new ArrayList<>();
    String correct =
        onSites
            ? "as the user countersign ('sudo -u countersign'), correct validator.conf beside its node.conf: "
            : "correct validator.conf: ";
    acme.refusing().forEach((node, why) -> cure.add(Step.byHand(correct + why).at(node)));
    acme.silent()
        .forEach(node ->
            cure.add(
                onSites ? RingKind.Servers.enable(node) : Step.byHand("start " + node).at(node)));
    if (acme.possible() < acme.needed()) {
      cure.add(
          Step.byHand("give more devices a quorum of machine approvers, as in docs/sign/acme.md")
              .administered());
    }
    return Optional.of(
        new Finding(
            enough ? FindingCause.VALIDATOR_UNREADY : FindingCause.VALIDATORS_TOO_FEW,
            AuthorityFindings.subject(key),
            enough ? State.ADVICE : State.NEEDS_STEP,
            "%s (for %d devices; an order needs %d)"
                .formatted(
                    enough ? "not all validators are ready" : "too few validators are ready",
                    acme.ready(),
                    acme.needed()),
            cure));
  }

  private static Optional<Finding> server(
      String key, Optional<AcmeServerReport> report, Instant now, boolean onSites) {
    String subject = "ACME server of " + key;
    if (report.isEmpty()) {
      return Optional.of(
          Finding.of(
              FindingCause.ACME_SERVER_SILENT,
              subject,
              State.UNKNOWN,
              "it has not reported, so it may be down, or its certificate may have expired",
              Step.byHand(
                  "keep 'countersign serve acme --key %s' of this release running".formatted(key)
                      + (onSites ? Cures.startServerClause("acme") : ""))));
    }
    Instant end = Instant.ofEpochSecond(report.get().tlsUntil());
    boolean expired = end.isBefore(now);
    boolean selfSigned = report.get().selfSigned();
    if (!expired && (selfSigned || now.plus(NOTICE).isBefore(end))) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            expired ? FindingCause.ACME_TLS_EXPIRED : FindingCause.ACME_TLS_EXPIRING,
            subject,
            expired ? State.NEEDS_STEP : State.ADVICE,
            expired
                ? "its own TLS certificate expired at " + end + ", so no client connects"
                : "its own TLS certificate expires at " + end,
            Step.byHand(
                    selfSigned
                        ? "read in its output why it cannot renew it"
                            + (onSites
                                ? "; with the Debian package, run " + Cures.serverLogCommand("acme")
                                : "")
                        : "put a new certificate into the file of --tls-certificate; it needs no restart")
                .at(report.get().requester())));
  }
}
