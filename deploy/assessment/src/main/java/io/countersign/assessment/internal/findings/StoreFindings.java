package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.CurePlan;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.RenewalReport.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the problems of backup stores, faults first. A store is a host outside the ring to which
 * the nodes' hosts send their backups. Each host states in its signed receipts whether its store is
 * full, unreachable or unprotected against deletion, and whether its own files are damaged.
 */
public final class StoreFindings {
  /** Makes a store append-only, so that a host cannot delete its backups there. */
  public static final Step RESTRICT =
      Step.byHand(
          "have the store's owner install countersign-store, and put restrict,command=\"countersign-store serve\" before each host's key in .ssh/authorized_keys");

  private static final Step PRUNE =
      Step.byHand(
              "prove each node's newest file in the store with 'countersign backup verify FILE --ask --card CARD', and have the store's owner run the 'countersign-store prune' that it prints")
          .irreversibleBecause("the earlier files are deleted")
          .in(Stage.LAST);
  private static final Step DELETE_FIRST_FILES =
      Step.byHand(
              "a locked key's first file stays on its host and in a plain store: prove the device's newest file with 'countersign backup verify FILE --ask --card CARD', and while that file is still there, delete the device's earlier ones in both places")
          .irreversibleBecause("the earlier files are deleted")
          .in(Stage.LAST);

  private final Ring ring;
  private final CopyReceipts receipts;

  public StoreFindings(Ring ring, CopyReceipts receipts) {
    this.ring = ring;
    this.receipts = receipts;
  }

  /**
   * Returns the findings of all nodes. If the state of the shares is known, the finding for damaged
   * files also advises a restore.
   */
  public List<Finding> all(Optional<Shares> shares) {
    return of(ring.parties().stream().map(Ring.Party::name).toList()).stream()
        .map(finding ->
            finding.has(FindingCause.BACKUP_SOURCE_DAMAGED) && shares.isPresent()
                ? withRestores(finding, shares.get())
                : finding)
        .toList();
  }

  /**
   * Adds the restores of the damaged nodes that have a good backup, and no cure in another finding.
   */
  private Finding withRestores(Finding damage, Shares shares) {
    List<String> broken = DeviceFindings.broken(shares);
    List<Finding> findings = new ArrayList<>(List.of(damage));
    ring.parties().stream()
        .map(Ring.Party::name)
        .filter(node ->
            receipts.report(ring, node).has(Condition.DAMAGED) && receipts.isOnHost(ring, node))
        .filter(node -> !shares.losesSharesOnRestart(node) && !broken.contains(node))
        .forEach(node ->
            findings.add(
                damage.withCure(
                    new Restoring(shares.tokensAndBackups()).inPlace(node, other -> false))));
    return damage.withCure(CurePlan.of(findings));
  }

  /** Returns one finding for each condition that any of these nodes reports. */
  public List<Finding> of(List<String> nodes) {
    List<Finding> found = new ArrayList<>();
    for (Condition condition : Condition.values()) {
      List<String> affected =
          nodes.stream().filter(node -> receipts.report(ring, node).has(condition)).toList();
      if (!affected.isEmpty()) {
        found.add(finding(condition, affected));
      }
    }
    return found;
  }

  private Finding finding(Condition condition, List<String> nodes) {
    String names = Wording.list(nodes);
    return switch (condition) {
      case STORE_FULL ->
          storeFailure(
              nodes,
              "is full",
              "have the store's owner make room, or raise the quota of 'countersign-store serve'");
      case STORE_UNREACHABLE ->
          storeFailure(
              nodes, "cannot be reached", "bring the store back, and let each host log in to it");
      case STORE_FAULTY ->
          storeFailure(
              nodes,
              "fails",
              "repair the store, whose fault 'countersign doctor' names on each host");
      case DAMAGED ->
          Finding.of(
              FindingCause.BACKUP_SOURCE_DAMAGED,
              "renewing backups",
              State.NEEDS_STEP,
              "a share, lock or log of %s is damaged or missing on disk, so no new backup is written, and the earlier ones stay%s"
                  .formatted(names, onHostClause(nodes)),
              Step.byHand(
                      "keep %s running; 'countersign doctor' on its host names the damage, and 'countersign status' any restore"
                          .formatted(names))
                  .in(Stage.REPAIR));
      case PLAIN_STORE ->
          advice(
              FindingCause.BACKUP_STORE_PLAIN,
              "whoever takes over the host of %s can also delete its backups in the store"
                  .formatted(names),
              RESTRICT);
      case OLD_SHARES -> oldShares(nodes);
      case STORE_NEARLY_FULL ->
          advice(
              FindingCause.BACKUP_STORE_UNPRUNED,
              "the store of %s has used most of its quota".formatted(names),
              PRUNE);
    };
  }

  /** Returns the advice to delete older backup files, which hold shares from before a refresh. */
  private Finding oldShares(List<String> nodes) {
    List<Step> cure = new ArrayList<>();
    if (nodes.stream().anyMatch(node -> !receipts.report(ring, node).has(Condition.PLAIN_STORE))) {
      cure.add(PRUNE);
    }
    if (nodes.stream()
        .flatMap(node -> ring.keysOf(node).stream())
        .anyMatch(key -> ring.policy().custody().isLocked(key.name()))) {
      cure.add(DELETE_FIRST_FILES);
    }
    return new Finding(
        FindingCause.BACKUP_STORE_UNPRUNED,
        "backup store",
        State.ADVICE,
        "earlier shares of %s stay in older files until a newer one is proved, and the custodians' cards of that time still open them"
            .formatted(Wording.list(nodes)),
        cure);
  }

  private Finding storeFailure(List<String> nodes, String state, String cure) {
    return Finding.of(
        FindingCause.BACKUP_STORE_FAILING,
        "backup store",
        State.NEEDS_STEP,
        "the store of %s %s%s".formatted(Wording.list(nodes), state, onHostClause(nodes)),
        Step.byHand(cure + "; renewal then resumes within a minute").in(Stage.RENEWAL));
  }

  private static Finding advice(FindingCause cause, String text, Step step) {
    return Finding.of(cause, "backup store", State.ADVICE, text, step);
  }

  /**
   * Returns a clause, after a semicolon, on the nodes whose own host has a current backup; or
   * nothing.
   */
  private String onHostClause(List<String> nodes) {
    List<String> withFileOnHost =
        nodes.stream().filter(node -> receipts.isOnHost(ring, node)).toList();
    if (withFileOnHost.isEmpty()) {
      return "";
    }
    return "; a current backup of %s lies on its own host"
        .formatted(
            withFileOnHost.size() > 1 && withFileOnHost.equals(nodes)
                ? "each"
                : Wording.list(withFileOnHost));
  }
}
