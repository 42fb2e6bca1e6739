package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import java.util.List;
import java.util.function.Function;

/**
 * The rules for parties and agents in records of version 1 and 2. They may be revoked, and get new
 * certificates, expiries and rights to new keys. Names, roles, addresses, keys and cards are fixed.
 */
final class FixedMembershipRules {
  private FixedMembershipRules() {}

  /** Compares the entries of both records. */
  static void checkEntries(RingView before, RingRecord next) {
    RingRecord last = before.record;
    require(
        next.parties().size() == last.parties().size()
            && next.agents().size() == last.agents().size(),
        "it adds or removes parties or agents");
    for (int i = 0; i < last.parties().size(); i++) {
      checkParty(last.parties().get(i), next.parties().get(i));
    }
    boolean successor = !hasSameSwa(before, next.keys());
    for (int i = 0; i < last.agents().size(); i++) {
      checkAgent(last.agents().get(i), next.agents().get(i), successor);
    }
  }

  /** Returns true if a change leaves the policy, and all that these rules fix, as it is. */
  static boolean couldAllow(RingView before, Configuration content) {
    boolean sameSwa = hasSameSwa(before, content.record().keys());
    RingRecord last = before.record;
    RingRecord next = content.record();
    return content.policy().equals(before.policy)
        && agree(
            last.parties(),
            next.parties(),
            p -> List.of(p.name(), p.address(), p.identity(), p.agreement()))
        && agree(last.agents(), next.agents(), agent -> fixed(before, agent, sameSwa));
  }

  private static <T> boolean agree(List<T> last, List<T> next, Function<T, List<?>> fixed) {
    return last.size() == next.size()
        && RecordDelta.Edits.between(last, next).set().stream()
            .allMatch(edit -> fixed.apply(edit.entry()).equals(fixed.apply(last.get(edit.at()))));
  }

  /** Returns all that records before version 3 cannot change about an agent. */
  private static List<?> fixed(RingView before, RingRecord.AgentEntry agent, boolean sameSwa) {
    List<String> rights =
        agent.keys().stream()
            .filter(key -> before.keys.containsKey(key) && (sameSwa || !key.equals(RingRecord.SWA)))
            .sorted()
            .toList();
    return List.of(agent.name(), agent.device(), agent.node(), agent.userKey(), rights);
  }

  private static boolean hasSameSwa(RingView before, List<RingRecord.KeyEntry> next) {
    int at = List.copyOf(before.keys.keySet()).indexOf(RingRecord.SWA);
    return at < next.size() && next.get(at).isSame(before.record.keys().get(at));
  }

  /**
   * Requires that no agent gains rights to an existing key. Its approvers were fixed when it was
   * created.
   *
   * @throws EvidenceException {@code ring-record:change}
   */
  static void checkRights(RingView before, RingView next) {
    boolean successor = !next.swa().recordId().equals(before.swa().recordId());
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

  private static void checkParty(RingRecord.PartyEntry last, RingRecord.PartyEntry next) {
    require(
        next.name().equals(last.name())
            && next.role().equals(last.role())
            && next.address().equals(last.address())
            && next.identity().equals(last.identity())
            && next.agreement().equals(last.agreement()),
        "it has another name, role, address or key for " + last.name());
    RingSuccession.checkRevocationAndCertificates(last, next);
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
}
