package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.node.DeviceToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reports for {@code status} the nodes that lack a protection which their peers have, or which they
 * once had. All of it is advice, since a site may go without. The protections are:
 *
 * <ul>
 *   <li>a PKCS#11 token (an HSM or TPM) that encrypts a device's secrets;
 *   <li>a renewing backup, which the node's host rewrites by itself;
 *   <li>a hot standby, a spare host that takes over when its device is down.
 * </ul>
 */
public final class ProtectionFindings {
  private static final String CUSTODIANS_NEEDED =
      Integer.toString(RecommendedRing.CUSTODIANS_NEEDED);

  private ProtectionFindings() {}

  /** Returns the findings, except for what the cures of the other findings already cover. */
  public static List<Finding> of(Facts facts, List<Finding> others) {
    List<String> protectedDevices = facts.deviceTokens().stream().map(DeviceToken::device).toList();
    return Stream.of(
            withoutRenewal(facts.ring(), others),
            protectedDevices.isEmpty()
                ? Optional.<Finding>empty()
                : withoutToken(facts, "unlike those of " + Wording.list(protectedDevices)),
            withoutStandby(facts.ring()))
        .flatMap(Optional::stream)
        .toList();
  }

  /**
   * Returns a finding if no device reports a token, although some once did.
   *
   * @param formerDevices the devices that once reported one
   * @param listFile the file in which this machine remembers them
   */
  public static Optional<Finding> ofFormerTokens(
      Facts facts, Collection<String> formerDevices, Path listFile) {
    return formerDevices.isEmpty() || !facts.deviceTokens().isEmpty()
        ? Optional.empty()
        : withoutToken(
            facts,
            "although %s had a token (if that is intended, delete %s)"
                .formatted(Wording.list(formerDevices), listFile));
  }

  /** Returns the devices that answer, and report no token. */
  public static List<String> devicesWithoutToken(Facts facts) {
    return facts.reports().filter(reports -> reports.signs().isPresent()).stream()
        .flatMap(reports -> reports.status().devices().stream())
        .filter(device -> Set.of("up", "no-shares").contains(device.state()))
        .map(device -> device.name())
        .filter(name -> staysInRing(facts.ring(), name))
        .filter(
            name -> facts.deviceTokens().stream().noneMatch(token -> token.device().equals(name)))
        .toList();
  }

  private static Optional<Finding> withoutToken(Facts facts, String contrast) {
    Ring ring = facts.ring();
    List<String> unprotected = devicesWithoutToken(facts);
    if (unprotected.isEmpty()) {
      return Optional.empty();
    }
    // 'node protect' refuses a device whose shares are in no backup.
    List<String> withoutBackup =
        unprotected.stream()
            .filter(name ->
                !ring.keysOf(name).isEmpty() && ring.policy().custody().copiesOf(name).isEmpty())
            .toList();
    List<Step> cure = new ArrayList<>();
    if (!withoutBackup.isEmpty() && renewingPeers(ring, Role.DEVICE).isEmpty()) {
      cure.add(approveSingleBackups(withoutBackup));
      withoutBackup.forEach(name -> cure.addAll(RingKind.of(ring).sealBackup(name)));
    }
    unprotected.forEach(device -> cure.addAll(moveUnderToken(ring, device)));
    return Optional.of(
        new Finding(
            FindingCause.NO_TOKEN,
            Wording.of("device", unprotected),
            Finding.State.ADVICE,
            "a copy of the disk gives away the secrets, which are under no token, " + contrast,
            cure));
  }

  /** Returns the step that approves a backup of each node that is made once, and not renewed. */
  public static Step approveSingleBackups(List<String> nodes) {
    return Cures.run("backup", nodes, "--custodians", "NAMES", "--need", CUSTODIANS_NEEDED)
        .administered();
  }

  public static Step approveRenewingBackups(List<String> nodes) {
    return Cures.run(
            "backup", nodes, "--renew", "--custodians", "NAMES", "--need", CUSTODIANS_NEEDED)
        .administered();
  }

  /** Returns the step that has a node's host renew its backups. */
  public static Step startRenewal(Ring ring, String node) {
    return Cures.at(ring, node, RenewalFindings.START_RENEWAL)
        .onlyIf("its host renews no backups yet");
  }

  /** Returns the steps that encrypt a device's secrets under a token, which needs a restart. */
  public static List<Step> moveUnderToken(Ring ring, String device) {
    return List.of(
        RingKind.of(ring).stop(device),
        Cures.at(ring, device, Cures.run("node protect " + device, TokensAndBackups.TOKEN_OPTIONS)),
        RingKind.of(ring).start(device));
  }

  /** Returns the nodes of a role, revoked ones too, for which the ring lists a renewing backup. */
  public static List<String> renewingPeers(Ring ring, Role role) {
    return ring.parties(role).stream()
        .map(Ring.Party::name)
        .filter(name ->
            ring.policy().custody().copiesOf(name).stream().anyMatch(RenewingBackups::renews))
        .toList();
  }

  /** Finds the nodes without a renewing backup, where another node of the same role has one. */
  private static Optional<Finding> withoutRenewal(Ring ring, List<Finding> others) {
    List<String> alreadyAdvised =
        others.stream()
            .flatMap(finding -> finding.cure().stream())
            .map(Step::command)
            .filter(command -> command.containsAll(List.of("backup", "--renew")))
            .flatMap(List::stream)
            .toList();
    List<String> lacking =
        Stream.of(Role.values())
            .filter(role -> !renewingPeers(ring, role).isEmpty())
            .flatMap(role -> ring.inForce(role).stream())
            .map(Ring.Party::name)
            .filter(name -> staysInRing(ring, name) && !alreadyAdvised.contains(name))
            .filter(name -> RenewingBackups.of(ring, name).isEmpty())
            .toList();
    if (lacking.isEmpty()) {
      return Optional.empty();
    }
    List<Step> cure = new ArrayList<>();
    cure.add(approveRenewingBackups(lacking));
    lacking.stream().map(name -> startRenewal(ring, name)).distinct().forEach(cure::add);
    return Optional.of(
        new Finding(
            FindingCause.NO_RENEWING_BACKUP,
            Wording.of("node", lacking),
            Finding.State.ADVICE,
            "no renewing backup is approved, unlike for other nodes of that role",
            cure));
  }

  /** Finds the devices whose hot standby has taken over, and that have no new one. */
  private static Optional<Finding> withoutStandby(Ring ring) {
    List<String> devices =
        ring.policy().custody().restores().stream()
            .filter(restore -> restore.copy().startsWith(HotStandbys.ID_PREFIX))
            .map(Custody.Restore::party)
            .distinct()
            .filter(name -> staysInRing(ring, name) && HotStandbys.of(ring, name).isEmpty())
            .toList();
    List<Step> cure = new ArrayList<>();
    for (String device : devices) {
      cure.add(
          Step.run("backup", device, "--standby", Cures.enrolment(cure.size()), "--hot")
              .administered());
    }
    return devices.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCause.NO_HOT_STANDBY,
                Wording.of("device", devices),
                Finding.State.ADVICE,
                "the hot standby has taken over, and there is no other",
                cure));
  }

  /** Returns true if a node is neither revoked nor about to leave the ring. */
  public static boolean staysInRing(Ring ring, String node) {
    return ring.party(node).filter(party -> !party.revoked()).isPresent()
        && !ring.policy().custody().leaving().contains(node);
  }
}
