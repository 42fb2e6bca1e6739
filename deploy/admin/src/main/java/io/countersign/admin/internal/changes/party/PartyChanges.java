package io.countersign.admin.internal.changes.party;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SatellitePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The changes that add, move and replace parties. Whatever already holds is left out, so a command
 * can be repeated. Each throws {@link AdminException} if it does not fit the ring.
 */
public final class PartyChanges {
  private PartyChanges() {}

  /** Returns true if the current record lists the request's identity key under its name. */
  public static boolean isListed(Ring ring, JoinRequest request) {
    return entry(ring, request.name())
        .filter(entry -> !entry.revoked() && entry.identity().equals(request.party().identity()))
        .isPresent();
  }

  /** Refuses a name that a party or an approver has or had. */
  public static void requireUnused(Ring ring, String name) {
    require(
        ring.party(name).isEmpty() && ring.agent(name).isEmpty(),
        "the ring has or had a member %s, and a name is never used again: choose another"
            .formatted(name));
  }

  private static Optional<RingRecord.PartyEntry> entry(Ring ring, String name) {
    return ring.record().parties().stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /**
   * @param person the approver who controls the requester, or empty
   */
  public static RingChange addRequester(
      Ring ring, JoinRequest request, String person, List<String> keys) {
    require(
        request.role() == Role.REQUESTER,
        request.name() + " is a node: use 'countersign node add'");
    RingChange change = RingChange.of(ring);
    add(ring, change, request);
    AccessPolicy.Requester rights =
        new AccessPolicy.Requester(
            request.name(), person, keys.stream().distinct().sorted().toList());
    return change.policy(policy -> policy.with(rights));
  }

  /**
   * @param devices those whose guards are to use the new heartbeat sources and satellites
   */
  public static RingChange addNodes(Ring ring, List<JoinRequest> requests, List<String> devices) {
    require(
        requests.stream().map(JoinRequest::name).distinct().count() == requests.size(),
        "two of the join requests have the same name: give each node its own");
    RingChange change = RingChange.of(ring);
    for (JoinRequest request : requests) {
      require(
          request.role() != Role.REQUESTER,
          request.name() + " is a requester: use 'countersign member add-requester'");
      require(
          request.role() != Role.DEVICE,
          request.name() + " is a device: use 'countersign device add'");
      add(ring, change, request);
    }
    for (String device : devices) {
      GuardPolicy guard =
          ring.guard(device)
              .orElseThrow(() ->
                  refusal(
                      "'"
                          + Name.printable(device)
                          + "' is not a device with a guard: see 'countersign status'"));
      for (JoinRequest request : requests) {
        if (request.role() != Role.SATELLITE || ring.services().domainOf(device).isEmpty()) {
          guard = using(guard, request.name(), request.role());
        }
      }
      change.guard(guard);
    }
    return change;
  }

  private static void add(Ring ring, RingChange change, JoinRequest request) {
    if (!isListed(ring, request)) {
      require(
          ring.party(request.name()).isEmpty(),
          "the ring has or had a member "
              + request.name()
              + ": choose another name, or give it these keys with 'countersign node"
              + " replace'");
      change.put(request.party());
    }
  }

  /**
   * Returns a guard that also counts a node. It needs as many as before, where the rules allow
   * that.
   */
  private static GuardPolicy using(GuardPolicy guard, String node, Role role) {
    if (role == Role.HEARTBEAT) {
      GuardPolicy more =
          GuardPolicy.of(
              guard.device(),
              new HeartbeatPolicy(
                  guard.need(),
                  with(guard.sources(), node),
                  guard.heartbeat().disarmAfter(),
                  guard.heartbeat().eraseAfter()));
      return guard.asked().map(more::asking).orElse(more);
    }
    if (role != Role.SATELLITE) {
      return guard;
    }
    List<String> all = with(guard.satellites(), node);
    Duration within = guard.heartbeat().disarmAfter();
    return guard.asking(
        guard
            .asked()
            .map(old ->
                new SatellitePolicy(
                    old.eraseWhenOff() ? Math.max(old.need(), all.size() / 2 + 1) : old.need(),
                    all,
                    old.within(),
                    old.period(),
                    old.eraseWhenOff()))
            .orElseGet(() -> new SatellitePolicy(1, all, within, within.dividedBy(10), false)));
  }

  private static List<String> with(List<String> names, String name) {
    return Stream.concat(names.stream(), Stream.of(name)).distinct().toList();
  }

  public static RingChange move(Ring ring, String name, Endpoint address) {
    return move(ring, Map.of(name, address));
  }

  /** Gives nodes new addresses. A held-key service on a node's former host follows it. */
  public static RingChange move(Ring ring, Map<String, Endpoint> addresses) {
    RingChange change = RingChange.of(ring);
    addresses.forEach((name, address) -> move(ring, change, name, address));
    return change;
  }

  private static void move(Ring ring, RingChange change, String name, Endpoint address) {
    RingRecord.PartyEntry old = existing(ring, name);
    require(
        !old.address().isEmpty(),
        name + " is a requester, which has no address: copy its directory to the new machine");
    change.put(
        new RingRecord.PartyEntry(
            name,
            old.role(),
            address.toString(),
            old.identity(),
            old.agreement(),
            old.tls(),
            old.formerTls(),
            false));
    ring.policy()
        .delegations()
        .address(name)
        .map(Endpoint::parse)
        .filter(at -> at.host().equals(Endpoint.parse(old.address()).host()))
        .map(
            at -> new Delegations.Service(name, new Endpoint(address.host(), at.port()).toString()))
        .ifPresent(moved -> change.policy(policy -> policy.delegations(all -> all.with(moved))));
  }

  public static RingChange replace(Ring ring, JoinRequest request) {
    RingRecord.PartyEntry old = replaceable(ring, request.name());
    require(
        old.role().equals(request.party().role()),
        "%s has the role %s, and the join request is for %s: a role never changes"
            .formatted(old.name(), old.role(), request.party().role()));
    RingChange change = RingChange.of(ring);
    return isListed(ring, request) ? change : change.put(request.party());
  }

  /** Returns the entry of a party that may get new keys. */
  public static RingRecord.PartyEntry replaceable(Ring ring, String name) {
    RingRecord.PartyEntry entry = existing(ring, name);
    require(
        !entry.role().equals(Role.DEVICE.label()),
        "a device never gets new keys: use 'countersign device replace %s --with NEW'"
            .formatted(name));
    return entry;
  }

  /** Returns the entry of an unrevoked party. */
  public static RingRecord.PartyEntry existing(Ring ring, String name) {
    RingRecord.PartyEntry entry =
        entry(ring, name)
            .orElseThrow(() ->
                refusal(
                    "ring %s has no member '%s'; it has %s"
                        .formatted(
                            ring.name(),
                            Name.printable(name),
                            ring.parties().stream().map(Ring.Party::name).toList())));
    require(!entry.revoked(), name + " is revoked for good: add a member with another name");
    return entry;
  }

  private static void require(boolean holds, String sentence) {
    if (!holds) {
      throw refusal(sentence);
    }
  }

  private static AdminException refusal(String sentence) {
    return new AdminException(Reason.REFUSED, sentence);
  }
}
