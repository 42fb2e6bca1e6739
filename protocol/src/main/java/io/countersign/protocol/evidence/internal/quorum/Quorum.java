package io.countersign.protocol.evidence.internal.quorum;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The approvals that one device needs for one request (I2): whose count, how many, and in which
 * order. Devices, coordinator, approvers and the offline verifier all ask this class.
 *
 * @param approvingDevice the device whose agents approve and which their approvals name: the
 *     signing device itself, except for a {@link LocalChange}
 * @param need the number of approvals; 0 only for an {@link AutomaticRecord}
 * @param chained true if each approval must cover the one before it
 * @param local true for a {@link LocalChange}
 * @param uses the requests to be signed, if {@code request} is the {@code Mandate} that covers them
 */
public record Quorum(
    Ring ring,
    SigningRequest request,
    String approvingDevice,
    int need,
    boolean chained,
    boolean local,
    List<SigningRequest> uses) {

  /** Returns the quorum of a signing device. Pass a {@link Ring#snapshot}. */
  public static Quorum of(Ring ring, SigningRequest request, String device) {
    if (AutomaticRecord.isDeclared(ring, request)) {
      return new Quorum(ring, request, device, 0, false, false, List.of());
    }
    boolean chained = ring.settings(request.key()).chained();
    Optional<AccessPolicy.LocalClass> managed = LocalChange.declared(ring, request);
    if (managed.isPresent()) {
      return new Quorum(
          ring, request, managed.get().device(), managed.get().quorum(), chained, true, List.of());
    }
    int need =
        ring.key(request.key()).map(key -> ring.quorum(key, device)).orElse(Integer.MAX_VALUE);
    return new Quorum(ring, request, device, need, chained, false, List.of());
  }

  /**
   * Returns the quorum for a {@code Use}: that of its mandate, without the machines whose rules do
   * not allow it. An approval counts for a slice only if it counts for each entry.
   */
  public static Quorum ofUse(
      Ring ring, SigningRequest parent, List<SigningRequest> uses, String device) {
    Quorum whole = of(ring, parent, device);
    return new Quorum(
        ring, parent, whole.approvingDevice, whole.need, whole.chained, whole.local, uses);
  }

  /** Returns the statement that approvals must make about the bytes to be signed. */
  public Comparison comparison() {
    return Comparison.ofAll(ring, uses.isEmpty() ? List.of(request) : uses);
  }

  /** Returns the agents who may approve, including those whose card is revoked or expired. */
  public List<Ring.Agent> entitled() {
    return ring.agentsOf(approvingDevice).stream().filter(this::isEntitled).toList();
  }

  /** Returns true if {@link #requireEntitled} passes. */
  public boolean isEntitled(Ring.Agent agent) {
    return objection(agent).isEmpty();
  }

  /**
   * Requires that the ring's rules let an agent approve this request. It does not check revocation
   * or expiry.
   *
   * @throws EvidenceException {@code approval:device}; {@code approval:key} if they may not approve
   *     for the key; {@code approval:own} for their own request; {@code approval:rule} for a
   *     machine without a matching rule
   */
  public void requireEntitled(Ring.Agent agent) {
    Optional<Objection> objection = objection(agent);
    if (objection.isPresent()) {
      throw new EvidenceException(objection.get().check(), agent.name() + objection.get().detail());
    }
  }

  /**
   * Requires that the people who acted for an approver count for this request.
   *
   * @throws EvidenceException {@code approval:own}; {@code delegation:key} for a delegate in a
   *     local change; {@code delegation:locked} for a plain delegation where the approver's card
   *     must also unlock the share
   */
  public void requireEntitled(Acting acting) {
    for (String name : acting.names()) {
      if (isOwn(ring, request, name)) {
        throw new EvidenceException("approval:own", name + ownRequest(request));
      }
    }
    if (local && acting.certificate().isPresent()) {
      throw new EvidenceException(
          "delegation:key",
          "only a device's own people decide a local change, not their delegates");
    }
    boolean unlocks =
        RequestKind.of(request).approvers() == RequestKind.Approvers.WITH_OWN_CARD
            || ring.policy().custody().unlock(request.key()).equals(Custody.Storage.REQUEST);
    if (unlocks && acting.isPlain()) {
      throw new EvidenceException(
          "delegation:locked",
          "key %s is locked, and a plain delegation cannot unlock it: %s must delegate a held key"
              .formatted(request.key(), acting.principal()));
    }
  }

  /** Returns true if a person does not count for a request because they control its requester. */
  public static boolean isOwn(Ring ring, SigningRequest request, String person) {
    return isOwn(ring.policy(), request, person);
  }

  private static boolean isOwn(AccessPolicy policy, SigningRequest request, String person) {
    // A lock may need every card that is left, and opening it signs nothing.
    boolean proposes =
        request.requester().equals(person)
            && policy.person(person).isPresent()
            && RequestKind.of(request) != RequestKind.UNLOCK;
    return (proposes
            || policy
                .requester(request.requester())
                .filter(r -> r.person().equals(person))
                .isPresent())
        && !policy.selfApproval(request.key());
  }

  /**
   * Returns true if a policy, which may be only proposed, lets one of a key's approvers count for a
   * request.
   */
  public static boolean counts(AccessPolicy policy, SigningRequest request, String approver) {
    return objection(policy, request, Optional.empty(), approver).isEmpty();
  }

  private static String ownRequest(SigningRequest request) {
    return " controls the requester "
        + request.requester()
        + " and does not count for their own request"
        + (RequestKind.of(request) == RequestKind.UNLOCK
            ? ": ask with 'countersign key unlock KEY --card CARD --connection FILE'"
            : "");
  }

  private record Objection(String check, String detail) {}

  private Optional<Objection> objection(Ring.Agent agent) {
    AccessPolicy policy = ring.policy();
    if (need == 0) {
      return objection("approval:rule", " is not asked: an automatic record takes no approvals");
    }
    if (!agent.device().equals(approvingDevice)) {
      return objection(
          "approval:device", " does not serve " + approvingDevice + ", whose people decide this");
    }
    if (local && ring.revokes(approvingDevice)) {
      return objection("approval:device", " serves " + approvingDevice + ", which is revoked");
    }
    if (!agent.keys().contains(request.key())) {
      return objection("approval:key", " may not approve for key " + request.key());
    }
    if (local && policy.kind(agent.name()) != AgentKind.PERSON) {
      return objection("approval:rule", " is a machine, and only people decide a local change");
    }
    return uses.isEmpty()
        ? objection(policy, request, Optional.empty(), agent.name())
        : uses.stream()
            .flatMap(use -> objection(policy, request, Optional.of(use), agent.name()).stream())
            .findFirst();
  }

  private static Optional<Objection> objection(
      AccessPolicy policy, SigningRequest request, Optional<SigningRequest> use, String name) {
    if (isOwn(policy, request, name)) {
      return objection("approval:own", ownRequest(request));
    }
    if (RequestKind.of(request) == RequestKind.GRANT
        && policy.kind(name) == AgentKind.MACHINE
        && Bound.ACME.in(policy.limits(request.key())).isPresent()) {
      return objection(
          "approval:rule", " is a machine, and validates each certificate of an ACME key itself");
    }
    if (RequestKind.of(request) == RequestKind.GRANT
        && Rebuilders.isRebuilder(policy, name, request.key())) {
      return objection("approval:rule", " approves only what its site has built, and so no grant");
    }
    Optional<AccessPolicy.Machine> machine = policy.machine(name);
    if (machine.isPresent()
        && machine.get().rules().stream().noneMatch(rule -> allows(rule, request, use))) {
      return objection("approval:rule", " is a machine, and none of its rules allows this request");
    }
    if (RequestKind.of(request).approvers() == RequestKind.Approvers.IN_ADVANCE
        && policy.kind(name) == AgentKind.MACHINE
        && machine.isEmpty()
        && !policy.people().isEmpty()) {
      return objection(
          "approval:rule", " is a machine in a ring with people, and has no rule that names grant");
    }
    if (!RequesterRights.hasKey(policy, request.requester(), request.key())
        && policy.kind(name) == AgentKind.MACHINE
        && machine.stream()
            .flatMap(one -> one.rules().stream())
            .noneMatch(rule -> allows(rule, request, use) && !rule.requesters().isEmpty())) {
      return objection(
          "approval:rule",
          " is a machine, no rule names the requester, and the requester has no right to the key");
    }
    return Optional.empty();
  }

  private static boolean allows(
      MachineRule rule, SigningRequest request, Optional<SigningRequest> use) {
    if (!rule.allows(request)) {
      return false;
    }
    return switch (RequestKind.of(request).approvers()) {
      case IN_ADVANCE ->
          use.map(one -> rule.grants(one.purpose()) && rule.allowsName(one.name())).orElse(true);
      case ORDINARY, NAMING_PURPOSE_OR_ADMIN_KEY, NAMING_PURPOSE_OR_KEY, PER_ENTRY, WITH_OWN_CARD ->
          use.map(rule::allows).orElse(true);
    };
  }

  private static Optional<Objection> objection(String check, String detail) {
    return Optional.of(new Objection(check, detail));
  }

  /**
   * Returns the approvals that count: the most that share no approver, delegate or holder. For a
   * chained key, that is the longest unbroken chain, in order; the next approval must follow its
   * last. The quorum is met if there are {@link #need} or more.
   *
   * @param verified approvals that {@link SignedApproval#verified} accepted for {@link
   *     #approvingDevice}
   */
  public List<SignedApproval> counting(Collection<SignedApproval> verified) {
    if (!chained) {
      return Disjoint.most(verified, SignedApproval::names);
    }
    Map<String, SignedApproval> byLink = new LinkedHashMap<>();
    verified.forEach(approval -> byLink.put(approval.link(), approval));
    return byLink.values().stream()
        .map(last -> chainEndingWith(last, byLink))
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of());
  }

  /**
   * Verifies approvals, and returns those that are {@link #counting}.
   *
   * @param signed the request of this quorum; for a use, the mandate
   * @param notCounted receives the reason for each approval that does not count
   */
  public List<SignedApproval> counting(
      List<String> approvals, SignedRequest signed, Instant now, Consumer<String> notCounted) {
    return counting(approvals, signed, now, acting -> {}, notCounted);
  }

  /**
   * Does the same for a caller who keeps signed revocations.
   *
   * @param unrevoked throws an {@link EvidenceException} for a revoked delegation
   */
  public List<SignedApproval> counting(
      List<String> approvals,
      SignedRequest signed,
      Instant now,
      Consumer<Acting> unrevoked,
      Consumer<String> notCounted) {
    Ring.Party device = ring.party(approvingDevice).orElseThrow();
    Comparison comparison = comparison();
    List<SignedApproval> verified = new ArrayList<>();
    for (String text : approvals) {
      try {
        SignedApproval approval = SignedApproval.verified(text, signed, ring, device, now);
        if (!uses.isEmpty()) {
          requireEntitled(ring.agent(approval.approval().agent(), approvingDevice).orElseThrow());
        }
        comparison.require(approval);
        approval.acting().ifPresent(unrevoked);
        verified.add(approval);
      } catch (EvidenceException e) {
        notCounted.accept(String.valueOf(e.getMessage()));
      }
    }
    List<SignedApproval> counting = counting(verified);
    counting.forEach(verified::remove);
    for (SignedApproval left : verified) {
      String agent = left.approval().agent();
      notCounted.accept(
          shared(left, counting)
              .map(name -> "approval:twice: " + name + " counts once")
              .orElse("approval:chain: the approval of " + agent + " does not continue the chain"));
    }
    return counting;
  }

  /** Returns a name that stands behind both an approval and one of some others. */
  public static Optional<String> shared(SignedApproval approval, List<SignedApproval> others) {
    Set<String> names = approval.names();
    return others.stream()
        .flatMap(one -> one.names().stream())
        .filter(names::contains)
        .sorted()
        .findFirst();
  }

  /**
   * Returns the chain, or nothing if a link is missing or a name occurs twice. Links are hashes, so
   * they form no cycle.
   */
  private static List<SignedApproval> chainEndingWith(
      SignedApproval last, Map<String, SignedApproval> byLink) {
    List<SignedApproval> chain = new ArrayList<>(List.of(last));
    Set<String> names = new HashSet<>(last.names());
    for (String after = last.after(); !after.isEmpty(); after = chain.get(0).after()) {
      SignedApproval previous = byLink.get(after);
      if (previous == null || !previous.names().stream().allMatch(names::add)) {
        return List.of();
      }
      chain.add(0, previous);
    }
    return List.copyOf(chain);
  }
}
