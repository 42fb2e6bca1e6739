package io.countersign.protocol.evidence;

import java.util.ArrayList;
import java.util.List;

/**
 * The rules for what a configuration record may change (I3).
 *
 * <p>It may permanently revoke parties and agents, renew TLS certificates, and change card expiries
 * and guard policies. It may add keys with their approvers, revise their purposes, permanently
 * delete them, and replace the admin key. Names, roles, addresses, identity and agreement keys,
 * cards and all other key data are fixed. A record that would leave the ring unable to sign another
 * is rejected, because that could never be repaired.
 */
final class RingSuccession {
  private RingSuccession() {}

  /**
   * @throws EvidenceException {@code ring-record:sequence}, {@code ring-record:change}
   */
  static void check(RingView before, RingRecord next) {
    checkFollows(before, next);
    RingRecord last = before.record;
    require(next.issued() >= last.issued(), "it is dated before the current record");
    checkKeys(before, next.keys());
    boolean successor = !hasSameSwa(before, next.keys());
    require(
        next.parties().size() == last.parties().size()
            && next.agents().size() == last.agents().size(),
        "it adds or removes parties or agents");
    require(
        GuardRules.haveSameDevices(last.guards(), next.guards()),
        "it gives a device a guard, or takes one away");
    for (int i = 0; i < last.parties().size(); i++) {
      checkParty(last.parties().get(i), next.parties().get(i));
    }
    for (int i = 0; i < last.agents().size(); i++) {
      checkAgent(last.agents().get(i), next.agents().get(i), successor);
    }
    require(
        !(next.parties().equals(last.parties())
            && next.agents().equals(last.agents())
            && next.keys().equals(last.keys())
            && next.guards().equals(last.guards())),
        "it changes nothing");
  }

  /** Returns the earliest version whose rules could allow a change. */
  static int versionFor(RingView before, Configuration content) {
    RingRecord last = before.record;
    RingRecord next = content.record();
    boolean sameMembers =
        content.policy().equals(before.policy)
            && members(before, next, hasSameSwa(before, next.keys()))
                .equals(members(before, last, hasSameSwa(before, next.keys())));
    return sameMembers ? before.formatVersion : AccessPolicy.RECORD_VERSION;
  }

  /** Returns all that records before version 3 cannot change about parties and agents. */
  private static List<Object> members(RingView before, RingRecord record, boolean sameSwa) {
    List<Object> fixed = new ArrayList<>();
    record
        .parties()
        .forEach(p -> fixed.add(List.of(p.name(), p.address(), p.identity(), p.agreement())));
    for (RingRecord.AgentEntry agent : record.agents()) {
      fixed.add(List.of(agent.name(), agent.device(), agent.node(), agent.userKey()));
      fixed.add(
          agent.keys().stream()
              .filter(
                  key -> before.keys.containsKey(key) && (sameSwa || !key.equals(RingRecord.SWA)))
              .sorted()
              .toList());
    }
    return fixed;
  }

  /** Like {@link #check}, for a record of version 3, which may also change members and policy. */
  static void checkWithMembership(RingView before, Configuration content) {
    RingRecord last = before.record;
    RingRecord next = content.record();
    checkFollows(before, next);
    require(next.issued() >= last.issued(), "it is dated before the current record");
    checkKeys(before, next.keys());
    require(
        next.parties().size() >= last.parties().size()
            && next.agents().size() >= last.agents().size(),
        "it removes parties or agents; revoke them instead");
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
        require(is.isSame(was) || isRevised(was, is), "it has another key set for " + name);
        require(is.deleted() || !was.deleted(), name + " was deleted");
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
   * @throws EvidenceException {@code ring-record:change}
   */
  static void checkProposed(RingView before, RingView next) {
    for (Ring.KeySet key : next.keys.values()) {
      require(
          before.keys.containsKey(key.name()) || !key.record().purposes().contains(Purposes.ADMIN),
          "key " + key.name() + " has the purpose admin, which only the key swa can have");
    }
  }

  private static boolean hasSameSwa(RingView before, List<RingRecord.KeyEntry> next) {
    int at = List.copyOf(before.keys.keySet()).indexOf(RingRecord.SWA);
    return next.get(at).isSame(before.record.keys().get(at));
  }

  /**
   * Requires that no agent gains rights to an existing key. Its approvers were fixed when it was
   * created.
   *
   * @throws EvidenceException {@code ring-record:change}
   */
  static void checkRights(RingView before, RingView next) {
    boolean successor = !next.swa().recordId().equals(before.swa().recordId());
    require(
        List.copyOf(next.keys.keySet())
            .subList(0, before.keys.size())
            .equals(List.copyOf(before.keys.keySet())),
        "it renames a key");
    for (Ring.Agent agent : next.agents.values()) {
      Ring.Agent was = before.agents.get(agent.name());
      for (String key : agent.keys()) {
        require(
            !before.keys.containsKey(key)
                || successor && key.equals(RingRecord.SWA)
                || was != null && was.keys().contains(key),
            agent.name() + " would gain the right to approve for the existing key " + key);
      }
    }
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
  static void checkUsable(RingView next) {
    require(has(next, Role.COORDINATOR), "it leaves no coordinator");
    require(has(next, Role.REQUESTER), "it leaves nobody who can ask for another record");
    GuardRules.requireEnough(next);
    Ring.KeySet swa = next.swa();
    long left = swa.record().devices().stream().filter(d -> isUsable(next, swa, d)).count();
    int need = swa.record().threshold();
    require(
        left >= need,
        "it leaves %d devices with their quorum for the key swa, which needs %d%s"
            .formatted(
                left,
                need,
                hasExpiredCards(next)
                    ? "; cards have expired: run 'countersign admin renew --all' first"
                    : ""));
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
    List<Ring.Agent> agents = ring.agentsByDevice.getOrDefault(device.name(), List.of());
    long left =
        agents.stream()
            .filter(a -> a.keys().contains(key.name()))
            .filter(a -> !ring.revokes(a) && a.notAfter() > ring.record.issued())
            .count();
    int quorum = ring.quorum(key, device.name());
    return party != null
        && !party.revoked()
        && left >= quorum
        && !ring.revokes(device.name() + Ring.MESSAGE_SERVER_SUFFIX);
  }

  private static void checkParty(RingRecord.PartyEntry last, RingRecord.PartyEntry next) {
    require(
        next.name().equals(last.name())
            && next.role().equals(last.role())
            && next.address().equals(last.address())
            && next.identity().equals(last.identity())
            && next.agreement().equals(last.agreement()),
        "it has another name, role, address or key for " + last.name());
    require(next.revoked() || !last.revoked(), last.name() + " was revoked");
    boolean same = next.tls().equals(last.tls());
    require(same || !next.revoked(), last.name() + " is revoked and gets no certificate");
    require(
        next.formerTls().isEmpty() || next.formerTls().equals(same ? last.formerTls() : last.tls()),
        "the former certificate of " + last.name() + " is not the one that it had");
  }

  /**
   * @param successor true if the admin key is replaced, in which case its approvers may change
   */
  private static void checkAgent(
      RingRecord.AgentEntry last, RingRecord.AgentEntry next, boolean successor) {
    List<String> kept =
        last.keys().stream().filter(key -> !successor || !key.equals(RingRecord.SWA)).toList();
    require(
        next.name().equals(last.name())
            && next.device().equals(last.device())
            && next.node().equals(last.node())
            && next.userKey().equals(last.userKey())
            && next.keys().containsAll(kept),
        "it has another name, device, node or card for " + last.name() + ", or fewer keys");
    require(next.revoked() || !last.revoked(), last.name() + " was revoked");
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record:change", detail);
    }
  }
}
