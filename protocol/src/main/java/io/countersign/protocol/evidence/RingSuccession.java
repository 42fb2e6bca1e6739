package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.change.ChangedApprovers;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The rules for what a configuration record may change (I3).
 *
 * <p>In any version, it may add keys, revise their purposes, permanently delete them, replace the
 * admin key and change guard policies. A record that would leave the ring unable to sign another is
 * rejected, because that could never be repaired. The rules for members depend on the version:
 * {@link FixedMembershipRules} before version 3, then {@link MembershipRules}, {@link PolicyRules},
 * {@link CustodyRules}, {@link DelegationRules}, {@link ServiceRules}, {@link SoftwareRules} and
 * {@link QuorumRules}.
 */
final class RingSuccession {
  private RingSuccession() {}

  /**
   * Runs the checks that need only the entries of the next record.
   *
   * @throws EvidenceException {@code ring-record:sequence}, {@code ring-record:change}
   */
  static void checkEntries(RingView before, Configuration content, int version) {
    RingRecord last = before.record;
    RingRecord next = content.record();
    checkFollows(before, next);
    checkVersion(before, version);
    require(next.issued() >= last.issued(), "it is dated before the current record");
    checkKeys(before, next.keys());
    if (!Feature.POLICY.in(version)) {
      FixedMembershipRules.checkEntries(before, next);
    } else {
      MembershipRules.checkEntries(last, next, version);
    }
    require(GuardRules.keepsDevices(last, next), "it gives a device a guard, or takes one away");
    require(
        !content.hasSameContent(before.configuration())
            || Versions.isUpgrade(before.formatVersion, version),
        "it changes nothing");
  }

  /** Returns the same content, renumbered to follow a record. */
  static RingRecord following(RingView view, RingRecord wanted) {
    return new RingRecord(
        wanted.v(),
        wanted.ring(),
        view.record.sequence() + 1,
        view.hash.hex(),
        wanted.issued(),
        wanted.parties(),
        wanted.agents(),
        wanted.keys(),
        wanted.guards());
  }

  /** From version 3 on, rejects a return to an earlier version and its weaker rules. */
  static void checkVersion(RingView before, int version) {
    require(
        version >= before.formatVersion || !Feature.POLICY.in(before.formatVersion),
        "it is of version %d, and this ring's records are of version %d"
            .formatted(version, before.formatVersion));
  }

  /**
   * Runs the checks that need the next record parsed.
   *
   * @throws EvidenceException {@code ring-record}, {@code ring-record:change}
   */
  static void check(RingView before, RingView next, int version) {
    require(
        List.copyOf(next.keys.keySet())
            .subList(0, before.keys.size())
            .equals(List.copyOf(before.keys.keySet())),
        "it renames a key");
    // An RSA successor would bring in a dealer, and an Ed25519 one would not disarm the former
    // dealer.
    KeyType type = KeyType.of(before.swa());
    require(
        KeyType.of(next.swa()) == type,
        "the admin key keeps its type: make a successor of type " + type.label());
    if (!Feature.POLICY.in(version)) {
      FixedMembershipRules.checkRights(before, next);
      checkUsable(next);
    } else {
      Set<String> approvers =
          ChangedApprovers.between(before.configuration(), next.configuration());
      PolicyRules.check(next, approvers);
      MembershipRules.check(before, next, approvers);
      CustodyRules.check(before, next);
      DelegationRules.check(before, next, approvers);
      ServiceRules.check(before, next);
      SoftwareRules.check(before, next);
      OidcRules.check(before, next);
      checkUsable(next);
      QuorumRules.check(before, next);
    }
  }

  /** Runs the rules of version 3 for record 0. */
  static void checkFirst(RingView first) {
    Set<String> approvers = ChangedApprovers.all(first.configuration());
    PolicyRules.check(first, approvers);
    MembershipRules.checkFirst(first);
    CustodyRules.checkFirst(first);
    DelegationRules.check(first, approvers);
    ServiceRules.check(first);
    SoftwareRules.check(first);
    OidcRules.check(first);
    ModelRules.checkFirst(first);
    QuorumRules.checkFirst(first);
  }

  /** Returns the earliest version whose rules could allow a change. */
  static int versionFor(RingView before, Configuration content) {
    if (LimitTerms.needVersion4(content.policy())
        || !MembershipRules.gainingServer(before.record, content.record()).isEmpty()
        || OidcRules.areUsed(content.policy())
        || !HotStandbys.all(content.policy().custody()).isEmpty()
        || ModelRules.needVersion4(before.policy, content.policy())) {
      return Math.max(before.formatVersion, Versions.PROOFS);
    }
    return FixedMembershipRules.couldAllow(before, content)
        ? before.formatVersion
        : Math.max(before.formatVersion, AccessPolicy.RECORD_VERSION);
  }

  private static void checkKeys(RingView before, List<RingRecord.KeyEntry> next) {
    List<RingRecord.KeyEntry> last = before.record.keys();
    require(next.size() >= last.size(), "it removes keys");
    List<String> names = List.copyOf(before.keys.keySet());
    for (int i = 0; i < last.size(); i++) {
      String name = names.get(i);
      RingRecord.KeyEntry was = last.get(i);
      RingRecord.KeyEntry is = next.get(i);
      if (name.equals(RingRecord.SWA)) {
        require(!is.deleted(), "the swa key is never deleted: give it a successor");
      } else {
        require(
            is.isSame(was) || isRevised(was, is) || KeyEpochs.isLater(was, is),
            () -> "it has another key set for " + name);
        require(is.deleted() || !was.deleted(), () -> name + " was deleted");
      }
    }
  }

  /**
   * Returns true if only the key's metadata differs. {@link KeySets} validates that as a revision.
   */
  private static boolean isRevised(RingRecord.KeyEntry was, RingRecord.KeyEntry is) {
    return !is.deleted()
        && is.families().equals(was.families())
        && is.holders().equals(was.holders());
  }

  /**
   * Runs the checks that apply only before a record is signed. Stored records are exempt, so a ring
   * whose history breaks one still opens.
   *
   * @return the keys that it adds or revises
   * @throws EvidenceException {@code ring-record:change}
   */
  static List<Ring.KeySet> checkProposed(RingView before, RingView next) {
    for (Ring.KeySet key : next.keys.values()) {
      require(
          before.keys.containsKey(key.name()) || !key.record().purposes().contains(Purposes.ADMIN),
          "key " + key.name() + " has the purpose admin, which only the key swa can have");
    }
    if (Feature.POLICY.in(next.formatVersion)) {
      ProposalRules.check(before, next);
    }
    return next.keys.values().stream()
        .filter(key ->
            before.keys.values().stream()
                .noneMatch(
                    was -> was.recordId().equals(key.recordId()) || KeyEpochs.isLater(was, key)))
        .toList();
  }

  /**
   * @throws EvidenceException {@code ring-record:sequence} if the record is not the direct
   *     successor
   */
  static void checkFollows(RingView before, RingRecord next) {
    RingRecord last = before.record;
    if (!next.ring().equals(last.ring())
        || next.sequence() != last.sequence() + 1
        || !next.previous().equals(before.hash.hex())) {
      throw new EvidenceException(
          "ring-record:sequence",
          "record %d of ring %s follows %s, but the current one is record %d of ring %s with hash %s"
              .formatted(
                  next.sequence(),
                  next.ring(),
                  Name.printable(next.previous()),
                  last.sequence(),
                  last.ring(),
                  before.hash.hex()));
    }
  }

  /**
   * @throws EvidenceException {@code ring-record:change} if the ring could not sign another record,
   *     or a device would have too few heartbeat sources or satellites
   */
  private static void checkUsable(RingView next) {
    require(has(next, Role.COORDINATOR), "it leaves no coordinator");
    require(has(next, Role.REQUESTER), "it leaves nobody who can ask for another record");
    GuardRules.requireEnough(next);
    Ring.KeySet swa = next.swa();
    long left = swa.record().devices().stream().filter(d -> isUsable(next, swa, d)).count();
    int need = swa.record().threshold();
    require(
        left >= need,
        () ->
            "it leaves %d devices with their quorum for the key swa, which needs %d, so this admin key could never change the ring again%s"
                .formatted(
                    left,
                    need,
                    hasExpiredCards(next)
                        ? "; cards have expired: run 'countersign ring renew --all' first"
                        : ": add approvers or devices first"));
  }

  private static boolean hasExpiredCards(RingView ring) {
    return ring.agents.values().stream()
        .anyMatch(agent -> !ring.revokes(agent) && agent.notAfter() <= ring.record.issued());
  }

  private static boolean has(RingView ring, Role role) {
    return ring.parties.values().stream().anyMatch(p -> p.role() == role && !p.revoked());
  }

  private static boolean isUsable(RingView ring, Ring.KeySet key, KeyRecord.Device device) {
    Ring.Party party = ring.parties.get(device.name());
    int quorum = ring.quorum(key, device.name());
    long left =
        ring.record.agentsFor(key.name()).stream()
            .filter(a -> a.device().equals(device.name()))
            .filter(
                a -> !a.revoked() && !ring.revokes(a.node()) && a.notAfter() > ring.record.issued())
            .limit(Math.max(0, quorum))
            .count();
    return party != null
        && !party.revoked()
        && left >= quorum
        && !ring.revokes(device.name() + Ring.MESSAGE_SERVER_SUFFIX);
  }

  /** Checks a party by the rules that all versions share. */
  static void checkRevocationAndCertificates(
      RingRecord.PartyEntry last, RingRecord.PartyEntry next) {
    require(next.revoked() || !last.revoked(), last.name() + " was revoked");
    boolean same = next.tls().equals(last.tls());
    require(same || !next.revoked(), last.name() + " is revoked and gets no certificate");
    require(
        next.formerTls().isEmpty() || next.formerTls().equals(same ? last.formerTls() : last.tls()),
        "the former certificate of " + last.name() + " is not the one that it had");
  }

  static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record:change", detail);
    }
  }

  /** For a check of every entry, where building each message would cost more than the check. */
  static void require(boolean holds, Supplier<String> detail) {
    if (!holds) {
      require(false, detail.get());
    }
  }
}
