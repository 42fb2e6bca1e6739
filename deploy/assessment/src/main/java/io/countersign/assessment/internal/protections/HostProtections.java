package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.findings.ProtectionFindings;
import io.countersign.assessment.internal.findings.StoreFindings;
import io.countersign.assessment.internal.protections.Protection.Kind;
import io.countersign.assessment.internal.protections.Protection.State;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks the three protections that each host's operator sets up: a renewing backup, which the host
 * rewrites by itself; an append-only store for it on another host; and a PKCS#11 token for the
 * device's secrets. The ring's record cannot show that they work, so a host that has not reported
 * one counts as unknown.
 */
final class HostProtections {
  /** The roles that cannot have a renewing backup. */
  private static final Set<Role> WITHOUT_RENEWAL =
      Set.of(Role.REQUESTER, Role.SERVICE, Role.SATELLITE);

  private static final String ONE_MACHINE =
      "this ring is on one machine, and a store must be on another";

  private final Facts facts;
  private final Ring ring;
  private final CopyReceipts receipts;

  /** The nodes that can renew their backups, devices first. */
  private final List<String> nodes;

  HostProtections(Facts facts) {
    this.facts = facts;
    this.ring = facts.ring();
    this.receipts = facts.receipts().orElse(CopyReceipts.NONE);
    this.nodes =
        ring.parties().stream()
            .filter(party -> !WITHOUT_RENEWAL.contains(party.role()))
            .sorted(Comparator.comparing(party -> party.role() != Role.DEVICE))
            .map(Ring.Party::name)
            .filter(name -> ProtectionFindings.staysInRing(ring, name))
            .toList();
  }

  /** Checks that each node's backups go to a store in which its host cannot delete them. */
  Protection stores() {
    if (hasNoPlaceForAStore()) {
      return Kind.APPEND_ONLY_STORES.without(State.UNAVAILABLE, nodes, ONE_MACHINE);
    }
    List<String> lacking =
        nodesWhere(node ->
            !renews(node) || receipts.report(ring, node).has(RenewalReport.Condition.PLAIN_STORE));
    List<String> unknown = nodesWhere(node -> !lacking.contains(node) && !hasSeenItsStore(node));
    List<Step> steps = new ArrayList<>();
    if (nodes.stream().anyMatch(node -> !renews(node))) {
      steps.add(
          Step.byHand("give each host an SSH account on a host outside the ring, the store")
              .onlyIf("a host has no store yet"));
    }
    if (!lacking.isEmpty()) {
      steps.add(StoreFindings.RESTRICT);
    }
    return Kind.APPEND_ONLY_STORES.of(
        lacking,
        unknown,
        unknown.isEmpty() ? "" : "a host reports the kind of its store once it reaches it",
        steps);
  }

  /**
   * Returns true if a node's host has reached its store, and reports its kind. A receipt that
   * release 0.6.0 stored names only the file, and so never a plain store.
   */
  private boolean hasSeenItsStore(String node) {
    RenewalReport report = receipts.report(ring, node);
    return !report.stored().isEmpty()
        && !report.storeFails()
        && RenewingBackups.of(ring, node)
            .flatMap(receipts::own)
            .filter(receipt -> !receipt.file().equals(report.stored()))
            .isPresent();
  }

  /** Checks that each node has a renewing backup, and a receipt for its current file. */
  Protection backups() {
    if (hasNoPlaceForAStore()) {
      return Kind.RENEWING_BACKUPS.without(
          State.UNAVAILABLE, nodes, ONE_MACHINE + "; 'countersign backup' makes single backups");
    }
    List<String> lacking = nodesWhere(node -> !hasRenewingBackup(node, CopyState::restorable));
    List<String> unknown =
        nodesWhere(node ->
            !lacking.contains(node)
                && !hasRenewingBackup(node, copy -> receipts.judge(ring, copy).restorable()));
    List<Step> steps = new ArrayList<>();
    if (!lacking.isEmpty()) {
      steps.add(
          ProtectionFindings.approveRenewingBackups(
              lacking.equals(nodes) ? List.of("--all") : lacking));
    }
    onePerHost(nodesWhere(node -> lacking.contains(node) || unknown.contains(node)))
        .forEach(node -> steps.add(ProtectionFindings.startRenewal(ring, node)));
    return Kind.RENEWING_BACKUPS.of(
        lacking,
        unknown,
        lacking.isEmpty()
            ? "no receipt says that a current file has reached the store"
            : "NAMES are the custodians, who should not be able to read the store; COMMAND is like 'ssh USER@STORE'",
        steps);
  }

  /** Checks that each device keeps its secrets under a token. */
  Protection tokens() {
    List<String> lacking = ProtectionFindings.devicesWithoutToken(facts);
    List<String> reported =
        facts.deviceTokens().stream()
            .filter(token -> !token.state().equals(DeviceToken.UNKNOWN))
            .map(DeviceToken::device)
            .toList();
    List<String> unknown =
        ring.inForce(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .filter(one -> nodes.contains(one) && !lacking.contains(one) && !reported.contains(one))
            .toList();
    List<Step> steps = new ArrayList<>();
    // 'node protect' needs a current backup, and the steps before may have outdated an earlier one.
    if (!lacking.isEmpty() && hasNoPlaceForAStore()) {
      steps.add(ProtectionFindings.approveSingleBackups(lacking));
    }
    lacking.forEach(device -> steps.addAll(ProtectionFindings.moveUnderToken(ring, device)));
    return Kind.DEVICE_TOKENS.of(
        lacking,
        unknown,
        lacking.isEmpty()
            ? "a device reports its token only while it answers"
            : "URI names the device's HSM or TPM; go on to the next device only when 'countersign status' shows the last one up",
        steps);
  }

  /** Returns true for a ring on one machine, unless its owner has found a store for it. */
  private boolean hasNoPlaceForAStore() {
    return RingKind.of(ring).isOnOneMachine() && nodes.stream().noneMatch(this::renews);
  }

  private boolean renews(String node) {
    return RenewingBackups.of(ring, node).isPresent();
  }

  private boolean hasRenewingBackup(String node, Predicate<CopyState> wanted) {
    return RenewingBackups.of(ring, node)
        .map(copy -> CopyState.of(ring, copy))
        .filter(wanted)
        .isPresent();
  }

  private List<String> nodesWhere(Predicate<String> wanted) {
    return nodes.stream().filter(wanted).toList();
  }

  /** Returns the first node of each host, whose one command renews the backups of all there. */
  private List<String> onePerHost(List<String> candidates) {
    Map<String, String> firstByHost = new LinkedHashMap<>();
    for (String node : candidates) {
      String host = RingHosts.host(ring.party(node).orElseThrow());
      firstByHost.putIfAbsent(
          RingKind.of(ring).isOnOneMachine() ? "" : host.isEmpty() ? node : host, node);
    }
    return List.copyOf(firstByHost.values());
  }
}
