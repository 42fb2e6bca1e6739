package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.CurePlan;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.facts.CoordinatorMargin;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.Parties;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The health of a ring, as {@code status} shows it. {@link #of(Facts)} applies the rules of all the
 * other classes here.
 *
 * @param margins for each key that is not deleted, how many devices it can still lose; none if the
 *     devices' states are unknown
 * @param findings the worst first; none if all is good
 * @param parties every unrevoked party and card of the record
 * @param sites what the loss of each would do; none if the devices' states are unknown
 */
public record Assessment(
    List<Margin> margins, List<Finding> findings, List<PartyState> parties, List<SiteLoss> sites) {
  public Assessment(List<Margin> margins, List<Finding> findings) {
    this(margins, findings, List.of(), List.of());
  }

  public Assessment {
    findings =
        CurePlan.postponeUnsafeCures(findings).stream()
            .sorted(Comparator.comparing(Finding::state).reversed())
            .toList();
  }

  public static Assessment of(Facts facts) {
    return of(facts, facts.deviceTokens());
  }

  /** Like {@link #of(Facts)}, for a caller that also remembers the tokens of silent devices. */
  public static Assessment of(Facts facts, List<DeviceToken> tokens) {
    Ring ring = facts.ring();
    TokensAndBackups tokensAndBackups = new TokensAndBackups(ring, tokens, facts.receipts());
    // Under another record, the reports would be counted for the wrong shares.
    Optional<Facts.Reports> current =
        facts.reports().filter(reports -> reports.status().record() == ring.sequence());
    Optional<Shares> shares =
        current.map(one -> new Shares(tokensAndBackups, one.status(), one.locks()));
    Optional<SignsOfLife> signs =
        facts.reports().flatMap(Facts.Reports::signs).map(facts.coordinators()::addTo);
    List<PartyState> parties =
        new Parties(
                ring, facts.reports().map(Facts.Reports::status), signs.orElse(SignsOfLife.NONE))
            .all();
    List<Finding> findings = new ArrayList<>(RecordFindings.of(facts));
    TooOldFindings.of(facts).ifPresent(findings::add);
    findings.addAll(PauseFindings.of(ring, facts.pauses()));
    shares.map(PauseFindings::ofDevices).ifPresent(findings::addAll);
    // Before the rest, whose cures need valid cards.
    findings.addAll(ExpiryFindings.of(ring, facts.now(), shares));
    if (shares.isPresent()) {
      List<CustodyView.Order> orders = current.orElseThrow().orders();
      findings.addAll(new KeyFindings(shares.get(), orders).find());
      findings.addAll(new DeviceFindings(shares.get(), orders, parties).find());
      new BuildFindings(shares.get(), current.orElseThrow().builds(), orders).explain(findings);
      findings.addAll(new ApproverFindings(shares.get()).find(parties));
      findings.addAll(new CardFindings(shares.get()).find());
      if (signs.isPresent()) {
        findings.addAll(new PartyFindings(tokensAndBackups, parties).find());
        findings.addAll(
            new CoordinatorFindings(tokensAndBackups, facts.coordinators(), parties)
                .whileServing());
      }
      new SiteFindings(ring, orders).explain(findings);
    }
    signs.ifPresent(known ->
        new ClockFindings(ring, facts.reports().orElseThrow().status(), known.clocks())
            .explain(findings));
    facts.reports().map(ArchiveFindings::of).ifPresent(findings::addAll);
    facts.reports().map(FloodFindings::of).ifPresent(findings::addAll);
    findings.addAll(
        AuthorityFindings.of(facts.authorities(), facts.now(), RingHosts.hasSites(ring)));
    findings.addAll(IssuerFindings.of(facts.issuers()));
    facts
        .reports()
        .map(one -> RebuildFindings.of(one.oversight().differences(), facts.now()))
        .ifPresent(findings::addAll);
    findings.addAll(BackupFindings.of(ring, shares));
    facts
        .receipts()
        .map(known -> new StoreFindings(ring, known).all(shares))
        .ifPresent(findings::addAll);
    facts
        .receipts()
        .flatMap(known -> BackupFindings.unconfirmed(ring, shares, known))
        .ifPresent(findings::add);
    facts
        .receipts()
        .map(known -> RenewalFindings.of(ring, shares, known, facts.now()))
        .ifPresent(findings::addAll);

    facts
        .receipts()
        .map(known -> new StandbyFindings(ring, known, facts.now()).find())
        .ifPresent(findings::addAll);
    shares.ifPresent(known -> new TokenFindings(known, facts).explain(findings));
    findings.addAll(ProtectionFindings.of(facts, findings));
    RefreshFindings.of(ring, facts.now()).ifPresent(findings::add);
    shares.flatMap(RefreshFindings::exposed).ifPresent(findings::add);
    UpgradeFindings.of(ring).ifPresent(findings::add);
    findings.addAll(ExpiryFindings.ofConsoles(ring, signs.orElse(SignsOfLife.NONE), facts.now()));
    findings.addAll(ExpiryFindings.ofTokens(facts.tokens(), facts.now()));
    Optional<RequesterFindings> requesters =
        shares.map(known -> new RequesterFindings(known, facts.pauses()));
    requesters.map(one -> one.find(findings)).ifPresent(findings::addAll);
    findings.addAll(OrphanFindings.of(ring));
    signs.ifPresent(known -> StartFindings.explain(findings, known, parties));
    List<Margin> margins = requesters.map(RequesterFindings::margins).orElse(List.of());
    current.map(reports -> RequestFindings.of(reports, margins)).ifPresent(findings::addAll);
    CoordinatorMargin coordinators = new CoordinatorMargin(parties, facts.coordinators());
    List<SiteLoss> sites = shares.map(one -> SiteLoss.ofAll(one, coordinators)).orElse(List.of());
    return new Assessment(
        margins, adaptToRing(tokensAndBackups, findings, facts.coordinators()), parties, sites);
  }

  /**
   * Assesses a ring of which no coordinator answers, from its record and the last known tokens and
   * backups.
   */
  public static Assessment unanswered(TokensAndBackups tokensAndBackups) {
    SignsOfLife silent =
        new SignsOfLife(
            tokensAndBackups.ring().inForce(Role.COORDINATOR).stream()
                .map(one -> new SignOfLife(one.name(), SignOfLife.DOWN, -1, ""))
                .toList());
    return ofCoordinators(tokensAndBackups, silent, CoordinatorReport.NONE);
  }

  /**
   * Assesses the coordinators alone, for a caller that has no serving one to ask.
   *
   * @param signs which of them answer the caller
   */
  public static Assessment ofCoordinators(
      TokensAndBackups tokensAndBackups, SignsOfLife signs, CoordinatorReport report) {
    Ring ring = tokensAndBackups.ring();
    List<PartyState> parties = new Parties(ring, Optional.empty(), report.addTo(signs)).all();
    boolean served =
        !report.names(one -> one.is(CoordinatorReport.Member.SERVING)).isEmpty()
            || signs.signs().stream().anyMatch(one -> one.detail().equals(SignOfLife.SERVES));
    CoordinatorFindings group = new CoordinatorFindings(tokensAndBackups, report, parties);
    List<Finding> findings = new ArrayList<>(served ? group.whileServing() : group.whileStopped());
    boolean mayRegroup =
        !served
            && ring.inForce(Role.COORDINATOR).size() > 1
            && !report.store().equals(CoordinatorReport.DATABASE);
    List<Finding> silentNodes = new PartyFindings(tokensAndBackups, parties).find();
    silentNodes.stream()
        .filter(one -> one.has(FindingCause.COORDINATOR_UNHEARD))
        .forEach(findings::add);
    silentNodes.stream()
        .filter(one -> one.has(FindingCause.COORDINATOR_DOWN))
        .map(one ->
            one.withCure(
                mayRegroup
                    ? new Restoring(tokensAndBackups).whileNoneServes(one)
                    : Restoring.beforeOtherLosses(one.cure())))
        .forEach(findings::add);
    return new Assessment(
        List.of(), adaptToRing(tokensAndBackups, findings, report), parties, List.of());
  }

  /**
   * Fits the findings to stolen sites and absent laptops, and drops the database's options if the
   * ring has none.
   */
  private static List<Finding> adaptToRing(
      TokensAndBackups tokensAndBackups, List<Finding> findings, CoordinatorReport report) {
    Predicate<Step> applies =
        step -> !report.isGroup() || !step.action().equals(Cures.DATABASE_OPTIONS.action());
    return LaptopFindings.explain(
            tokensAndBackups.ring(), StolenSite.explain(tokensAndBackups, findings))
        .stream()
        .map(one -> one.withCure(one.cure().stream().filter(applies).toList()))
        .toList();
  }

  /** Returns the steps of all cures, in the one order in which to take them. */
  public List<Step> plan() {
    return CurePlan.of(findings);
  }

  /** Returns this assessment with findings from facts that only the caller can reach. */
  public Assessment with(List<Finding> more) {
    Stream<Finding> remaining =
        findings.stream().filter(one -> more.stream().noneMatch(local -> explains(local, one)));
    return new Assessment(
        margins, Stream.concat(remaining, more.stream()).toList(), parties, sites);
  }

  /** Returns true if a finding of this machine says more than the ring's about the same fault. */
  private static boolean explains(Finding local, Finding remote) {
    return local.state().isFault()
        && local.subject().equals(remote.subject())
        && ((local.has(FindingCause.NODE_ROLLED_BACK) && remote.state() != Finding.State.LOST)
            || remote.has(FindingCause.DEVICE_PAUSED)
            || remote.has(FindingCause.SITE_SHUT_OUT)
            || remote.has(FindingCause.STANDBY_STALE)
            || remote.knownCause().filter(FindingCause::isServiceState).isPresent());
  }

  /** Returns true if everything is known to work. */
  public boolean isGood() {
    return findings.stream().allMatch(one -> one.state() == Finding.State.ADVICE);
  }
}
