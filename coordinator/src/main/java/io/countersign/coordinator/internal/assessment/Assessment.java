package io.countersign.coordinator.internal.assessment;

import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The health of a ring.
 *
 * @param margins one for each key that is not deleted; none if the devices' states are unknown
 * @param findings the worst first; none if all is good
 */
public record Assessment(List<Margin> margins, List<Finding> findings) {
  public Assessment {
    findings = findings.stream().sorted(Comparator.comparing(Finding::state).reversed()).toList();
  }

  public static Assessment of(Facts facts) {
    Ring ring = facts.ring();
    // Under another record, the reports would be counted for the wrong shares.
    Optional<Facts.Reports> current =
        facts.reports().filter(reports -> reports.status().record() == ring.sequence());
    Optional<Shares> shares = current.map(one -> new Shares(ring, one.status(), one.locks()));
    List<Finding> findings = new ArrayList<>(RecordFindings.of(facts));
    // Before the rest, whose cures need valid cards.
    findings.addAll(ExpiryFindings.of(ring, facts.now(), shares));
    if (shares.isPresent()) {
      List<CustodyView.Order> orders = current.orElseThrow().orders();
      findings.addAll(new KeyFindings(shares.get(), orders).find());
      findings.addAll(new DeviceFindings(shares.get(), orders).find());
      findings.addAll(new ApproverFindings(shares.get()).find());
    }
    facts.reports().map(ArchiveFindings::of).ifPresent(findings::addAll);
    findings.addAll(AuthorityFindings.of(facts.authorities(), facts.now()));
    findings.addAll(IssuerFindings.of(facts.issuers()));
    findings.addAll(BackupFindings.of(ring, shares));
    facts
        .receipts()
        .flatMap(known -> BackupFindings.unconfirmed(ring, known))
        .ifPresent(findings::add);

    UpgradeFindings.of(ring).ifPresent(findings::add);
    findings.addAll(ExpiryFindings.ofTokens(facts.tokens(), facts.now()));
    return new Assessment(shares.map(Shares::margins).orElse(List.of()), findings);
  }

  /** Returns this assessment with findings from facts that only the caller can reach. */
  public Assessment with(List<Finding> more) {
    return new Assessment(margins, Stream.concat(findings.stream(), more.stream()).toList());
  }

  /** Returns true if nothing is known not to work. */
  public boolean isGood() {
    return findings.stream().noneMatch(one -> one.state().isFault());
  }
}
