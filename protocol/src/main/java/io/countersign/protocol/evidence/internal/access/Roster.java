package io.countersign.protocol.evidence.internal.access;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Who is in force in a {@link Configuration}, and whose approvals could count. It answers for a
 * configuration that is only proposed; {@code Quorum} decides actual requests.
 */
public final class Roster {
  private final Configuration content;
  private final Set<String> gone;

  private Roster(Configuration content, Set<String> gone) {
    this.content = content;
    this.gone = gone;
  }

  public static Roster of(Configuration content) {
    return without(content, Set.of());
  }

  /** Returns the roster as if further parties were revoked. */
  public static Roster without(Configuration content, Set<String> parties) {
    Set<String> gone = new HashSet<>(parties);
    content.record().parties().stream()
        .filter(RingRecord.PartyEntry::revoked)
        .forEach(party -> gone.add(party.name()));
    return new Roster(content, gone);
  }

  /** Returns the unrevoked parties with a role. */
  public List<RingRecord.PartyEntry> parties(Role role) {
    return content.record().parties().stream()
        .filter(party -> party.role().equals(role.label()) && !gone.contains(party.name()))
        .toList();
  }

  /** Returns the unrevoked requesters and services that have the right for a key. */
  public List<RingRecord.PartyEntry> requesters(String key) {
    AccessPolicy policy = content.policy();
    return Stream.concat(parties(Role.REQUESTER).stream(), parties(Role.SERVICE).stream())
        .filter(p -> policy.requester(p.name()).map(r -> r.keys().contains(key)).orElse(true))
        .toList();
  }

  /** Returns the devices of a key that are not revoked, and whose message server is not. */
  public List<String> devices(KeyRecord key) {
    return key.devices().stream()
        .map(KeyRecord.Device::name)
        .filter(name -> !gone.contains(name) && !gone.contains(name + Ring.MESSAGE_SERVER_SUFFIX))
        .toList();
  }

  /** Returns the unrevoked registrations with the right for a key, expired or not. */
  public List<RingRecord.AgentEntry> entitled(String key) {
    return content.record().agentsFor(key).stream()
        .filter(agent -> !agent.revoked() && !gone.contains(agent.node()))
        .toList();
  }

  /** Like {@link #entitled}, without the machines that have no rule for the key. */
  public List<RingRecord.AgentEntry> able(String key) {
    return entitled(key).stream()
        .filter(agent -> passes(agent, rule -> rule.allowsKey(key)))
        .toList();
  }

  /**
   * Returns the most devices that could approve the next configuration record, for any one
   * requester.
   *
   * @param at cards must be valid after this time, in epoch seconds
   */
  public long administeringDevices(long at) {
    return administering(at).size();
  }

  /** Returns the devices that {@link #administeringDevices} counts. */
  public List<String> administering(long at) {
    KeyRecord swa = content.key(RingRecord.SWA).orElseThrow();
    return requesters(RingRecord.SWA).stream()
        .map(requester -> nextRecordRequest(requester.name()))
        .map(ask -> {
          Predicate<RingRecord.AgentEntry> counts = a -> a.notAfter() > at && counts(a, ask);
          return withQuorum(swa, entitled(RingRecord.SWA).stream().filter(counts).toList(), counts);
        })
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of());
  }

  /** Returns true if a key has the approvers to sign with the purpose admin, as a consent needs. */
  public boolean canConsent(KeyRecord key) {
    Predicate<MachineRule> asAdmin =
        rule -> rule.allowsKey(key.name()) && rule.purposes().contains(Purposes.ADMIN);
    return withQuorum(
                key,
                entitled(key.name()).stream().filter(a -> passes(a, asAdmin)).toList(),
                holder -> true)
            .size()
        >= key.threshold();
  }

  /** Returns how many of the registrations at one device can count together. */
  public long at(String device, List<RingRecord.AgentEntry> agents) {
    return distinct(namesAt(device, agents), holder -> true);
  }

  /**
   * Returns how many of these approvers can count together at a device. Each role needs an
   * unrevoked holder who is not counted otherwise.
   *
   * @param usable selects the holders who may act
   */
  public int distinct(Collection<String> approvers, Predicate<RingRecord.AgentEntry> usable) {
    if (content.policy().delegations().roles().isEmpty()) {
      return new HashSet<>(approvers).size();
    }
    Map<String, List<String>> candidates = new HashMap<>();
    for (String name : approvers) {
      candidates.put(
          name,
          content
              .policy()
              .delegations()
              .role(name)
              .map(role ->
                  holders(role).stream().filter(usable).map(RingRecord.AgentEntry::name).toList())
              .orElse(List.of(name)));
    }
    return Matching.size(candidates);
  }

  /** Returns the unrevoked people whose keys a node's web console serves. */
  public List<String> servedAt(String node) {
    return content.policy().delegations().served().stream()
        .filter(served -> served.node().equals(node))
        .map(Delegations.Served::name)
        .filter(name ->
            content.record().agents().stream()
                .anyMatch(one -> one.name().equals(name) && !one.revoked()))
        .toList();
  }

  /** Returns the registrations of a role's unrevoked holders. */
  public List<RingRecord.AgentEntry> holders(Delegations.Role role) {
    return content.record().agents().stream()
        .filter(agent -> !agent.revoked() && role.holders().contains(agent.name()))
        .toList();
  }

  private static List<String> namesAt(String device, List<RingRecord.AgentEntry> agents) {
    return agents.stream()
        .filter(agent -> agent.device().equals(device))
        .map(RingRecord.AgentEntry::name)
        .toList();
  }

  private List<String> withQuorum(
      KeyRecord key, List<RingRecord.AgentEntry> agents, Predicate<RingRecord.AgentEntry> holders) {
    return devices(key).stream()
        .filter(d -> distinct(namesAt(d, agents), holders) >= content.quorum(key, d))
        .toList();
  }

  private boolean counts(RingRecord.AgentEntry agent, SigningRequest request) {
    AccessPolicy policy = content.policy();
    boolean own =
        policy
            .requester(request.requester())
            .filter(r -> r.person().equals(agent.name()))
            .isPresent();
    return (!own || policy.selfApproval(request.key()))
        && passes(agent, rule -> rule.allows(request));
  }

  private boolean passes(RingRecord.AgentEntry agent, Predicate<MachineRule> wanted) {
    return content
        .policy()
        .machine(agent.name())
        .map(m -> m.rules().stream().anyMatch(wanted))
        .orElse(true);
  }

  /** Returns a request with all that machine rules see of the one for the next record. */
  private SigningRequest nextRecordRequest(String requester) {
    RingRecord record = content.record();
    return new SigningRequest(
        SigningRequest.VERSION,
        RingRecord.SWA,
        Purposes.ADMIN,
        AdminDocument.ALGORITHM.label(),
        SigningRequest.MODE_ANY,
        "00".repeat(AdminDocument.ALGORITHM.digestLength()),
        0,
        Renewal.ordinaryName(record.sequence() + 1, record.ring()),
        SigningRequest.FORM_CONTENT,
        requester,
        1,
        2,
        "00".repeat(16));
  }
}
