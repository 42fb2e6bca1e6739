package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.UnlockCure;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Share;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.backup.RenewalReport.Condition;
import io.countersign.protocol.internal.node.DeviceCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports for {@code status} the renewing backups that have no current receipt. A node's host
 * rewrites such a backup daily and after each change, sends it to another host, and confirms that
 * with a signed receipt.
 */
public final class RenewalFindings {
  /** The time that a device gets to renew its backup after a record. */
  private static final Duration GRACE = Duration.ofMinutes(2);

  /** A node renews daily, so that a fault shows before the next refresh. */
  private static final Duration OVERDUE_AFTER = Duration.ofDays(2);

  /** Has a host renew its backups from now on, and send them to a store. */
  static final Step START_RENEWAL = Step.run("backup", "seal", "--follow", "--via", "COMMAND");

  static final Step WAIT = Step.byHand("wait a minute, and ask again").in(Stage.RENEWAL);

  /** The reasons why a backup is not current, each with its text. */
  private enum Lag {
    LOCKED("the backup of %s is not renewed until its locks follow the change of cards"),
    BLOCKED("the backup of %s is not renewed until the other findings are cured"),
    NEVER("no file of %s has been confirmed on another host"),
    UNDER_WAY("the latest changes of %s are not in a confirmed file yet, which takes a minute"),
    BEHIND("the last confirmed file of %s is out of date, and may no longer restore"),
    OVERDUE("no file of %s has been confirmed for two days, so the next refresh would leave none");

    private final String text;

    Lag(String text) {
      this.text = text;
    }
  }

  private RenewalFindings() {}

  /** Returns one finding for each reason, with all the nodes that it affects. */
  public static List<Finding> of(
      Ring ring, Optional<Shares> shares, CopyReceipts receipts, Instant now) {
    Map<Lag, List<Ring.Party>> lagging = new EnumMap<>(Lag.class);
    for (Ring.Party node : ring.parties()) {
      RenewingBackups.of(ring, node.name())
          .filter(backup -> CopyState.of(ring, backup).restorable())
          .filter(backup -> !ring.policy().custody().leaving().contains(backup.party()))
          // A host that reports the cause has a finding of its own.
          .filter(backup -> !receipts.report(ring, node.name()).storeFails())
          .filter(backup -> !receipts.report(ring, node.name()).has(Condition.DAMAGED))
          .flatMap(backup -> lag(ring, backup, receipts, now))
          .map(lag -> shares.flatMap(known -> obstacle(known, node.name())).orElse(lag))
          .ifPresent(lag -> lagging.computeIfAbsent(lag, same -> new ArrayList<>()).add(node));
    }
    return lagging.entrySet().stream()
        .map(entry -> finding(ring, shares, entry.getKey(), entry.getValue()))
        .toList();
  }

  /** Returns the reason why a node's host could not renew its backup, whatever its store does. */
  private static Optional<Lag> obstacle(Shares shares, String node) {
    Ring ring = shares.ring();
    String device = RingKind.of(ring).installedWith(node).get(0);
    boolean hasFaultyShare =
        shares.livingAt(device).stream()
            .map(key -> shares.of(key, device))
            .anyMatch(share -> share != Share.USABLE && share != Share.CLOSED);
    if (hasFaultyShare
        || shares.losesSharesOnRestart(device)
        || shares.reports(device, DeviceCondition.RESTORE_UNCONFIRMED)) {
      return Optional.of(Lag.BLOCKED);
    }
    return UnlockCure.ofEarlierCards(shares, List.of(node)).isEmpty()
        ? Optional.empty()
        : Optional.of(Lag.LOCKED);
  }

  /** Returns why the receipts do not show a backup as current; empty if they do. */
  private static Optional<Lag> lag(
      Ring ring, Custody.Copy backup, CopyReceipts receipts, Instant now) {
    Optional<Instant> last = receipts.lastRenewed(backup);
    if (last.isEmpty()) {
      return Optional.of(Lag.NEVER);
    }
    boolean isOverdue = last.get().isBefore(now.minus(OVERDUE_AFTER));
    if (receipts.current(ring, backup).isPresent()) {
      return isOverdue ? Optional.of(Lag.OVERDUE) : Optional.empty();
    }
    boolean justChanged =
        Instant.ofEpochSecond(AutomaticRecord.issued(ring.record())).isAfter(now.minus(GRACE));
    return Optional.of(justChanged && !isOverdue ? Lag.UNDER_WAY : Lag.BEHIND);
  }

  /** Returns a step once for each host of these nodes. */
  static List<Step> atEachHost(Ring ring, List<Ring.Party> nodes, Step step) {
    return nodes.stream()
        .map(node -> Cures.at(ring, RingHosts.neighbours(ring, node.name()).get(0), step))
        .distinct()
        .toList();
  }

  private static Finding finding(
      Ring ring, Optional<Shares> shares, Lag lag, List<Ring.Party> nodes) {
    List<String> names = nodes.stream().map(Ring.Party::name).toList();
    List<Step> cure =
        switch (lag) {
          case LOCKED -> UnlockCure.ofEarlierCards(shares.orElseThrow(), names);
          case BLOCKED -> List.of();
          case UNDER_WAY -> List.of(WAIT);
          case NEVER -> atEachHost(ring, nodes, START_RENEWAL.in(Stage.RENEWAL));
          case BEHIND, OVERDUE -> atEachHost(ring, nodes, Cures.RESUME_RENEWAL.in(Stage.RENEWAL));
        };
    return new Finding(
        FindingCause.BACKUP_DUE,
        "renewing backups",
        lag == Lag.UNDER_WAY ? State.ADVICE : State.NEEDS_STEP,
        lag.text.formatted(Wording.list(names)),
        cure);
  }
}
