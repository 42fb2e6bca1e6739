package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.NotableRequests;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TokenView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that an assessment of a ring looks at.
 *
 * @param ring a snapshot of the ring's configuration
 * @param reports empty if no coordinator answers
 * @param tokens the access tokens of the requester who asks
 * @param issuers one for each requester whose CI jobs have OIDC tokens
 * @param receipts the hosts' signed statements that backups' files exist; empty to leave them aside
 * @param tooOld as {@link TooOldNodes#of} finds them
 */
public record Facts(
    Ring ring,
    Instant now,
    Optional<Reports> reports,
    List<TokenView> tokens,
    AuthorityFacts authorities,
    List<Issuer> issuers,
    Optional<CopyReceipts> receipts,
    List<PauseView> pauses,
    CoordinatorReport coordinators,
    List<String> tooOld) {
  /** Creates facts that leave authorities and issuers aside. */
  public Facts(Ring ring, Instant now, Optional<Reports> reports, List<TokenView> tokens) {
    this(
        ring,
        now,
        reports,
        tokens,
        AuthorityFacts.NONE,
        List.of(),
        Optional.empty(),
        List.of(),
        CoordinatorReport.NONE,
        List.of());
  }

  public Facts with(AuthorityFacts authorities, List<Issuer> issuers) {
    return new Facts(
        ring, now, reports, tokens, authorities, issuers, receipts, pauses, coordinators, tooOld);
  }

  public Facts with(CopyReceipts known) {
    return new Facts(
        ring,
        now,
        reports,
        tokens,
        authorities,
        issuers,
        Optional.of(known),
        pauses,
        coordinators,
        tooOld);
  }

  public Facts withPauses(List<PauseView> listed) {
    return new Facts(
        ring, now, reports, tokens, authorities, issuers, receipts, listed, coordinators, tooOld);
  }

  public Facts with(CoordinatorReport report) {
    return new Facts(
        ring, now, reports, tokens, authorities, issuers, receipts, pauses, report, tooOld);
  }

  public Facts withTooOld(List<String> nodes) {
    return new Facts(
        ring, now, reports, tokens, authorities, issuers, receipts, pauses, coordinators, nodes);
  }

  /** Returns the devices' PKCS#11 tokens of which the coordinator has heard since it started. */
  public List<DeviceToken> deviceTokens() {
    return reports.flatMap(Reports::signs).orElse(SignsOfLife.NONE).deviceTokens();
  }

  /** Returns the state of each backup and standby in the record, as their receipts confirm it. */
  public List<CopyState> copies() {
    CopyReceipts known = receipts.orElse(CopyReceipts.NONE);
    return CopyState.all(ring).stream()
        .map(copy -> known.judge(ring, copy))
        .map(new StandbyReceipts(ring, known, now)::judge)
        .toList();
  }

  /**
   * The coordinator's view of the nodes.
   *
   * @param orders the pending resharings
   * @param promised the devices that gave a partial signature for a next record
   * @param archiving why the coordinator cannot archive old requests; empty if it can
   * @param signs empty to assess only devices and approvers
   * @param unread the facts that the coordinator failed to look up
   * @param builds the start of the software hash that each node reports
   */
  public record Reports(
      StatusView status,
      LocksView locks,
      List<CustodyView.Order> orders,
      List<String> promised,
      String archiving,
      Optional<SignsOfLife> signs,
      List<String> unread,
      Map<String, String> builds,
      NotableRequests oversight) {
    public Reports(
        StatusView status, LocksView locks, List<CustodyView.Order> orders, List<String> promised) {
      this(
          status,
          locks,
          orders,
          promised,
          "",
          Optional.empty(),
          List.of(),
          Map.of(),
          NotableRequests.NONE);
    }
  }
}
