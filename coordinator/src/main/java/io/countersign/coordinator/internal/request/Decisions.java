package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.delegation.DelegationUses;
import io.countersign.coordinator.internal.event.MandateState;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.unlock.AddressedAnswer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Validates the decisions that approvers make by hand. The evidence signed by their cards is
 * verified here and stored before they get a reply, so nobody is asked twice. Pure.
 *
 * <pre>
 *              undecided          approved                            refused
 * approval     stored             nothing changes                     approval:refused
 * refuse       stored             stored, the approval is gone        nothing changes
 * withdraw     dissent:nothing    stored, the approval is gone; once  dissent:nothing
 * </pre>
 *
 * <p>A decision applies to all of a person's devices at once. An approval cannot be withdrawn
 * ({@code dissent:too-late}) once devices have been asked to sign, but a veto ends a request at any
 * time. One that lapsed or lost its place in a chain may be given again, a bounded number of times.
 *
 * <p>Delegates and holders decide in the name of a person or role. A person's own decision replaces
 * their delegate's, and never the reverse. An approval is not stored at a device where one of its
 * people counts already, so it displaces nobody else's.
 */
public final class Decisions {
  /** The most approvals of one agent and device that a request's journal takes. */
  static final int APPROVALS_MAX = 64;

  private final Ring ring;
  private final RequestState stored;
  private final QuorumView quorumView;
  private final Instant wall;

  public Decisions(Ring ring, RequestState stored, QuorumView quorumView, Instant wall) {
    this.ring = ring;
    this.stored = stored;
    this.quorumView = quorumView;
    this.wall = wall;
  }

  /**
   * The result of validating a decision.
   *
   * @param events the events to store, all or none; empty if nothing changes
   * @param refused the error reply; empty if the decision is valid
   * @param lateVeto a veto of a batch or grant that has ended here, and that devices still honour
   */
  public record Outcome(
      List<RequestEvent> events,
      Optional<CoordinatorCommand.Reply> refused,
      Optional<String> lateVeto) {
    public Outcome(List<RequestEvent> events, Optional<CoordinatorCommand.Reply> refused) {
      this(events, refused, Optional.empty());
    }

    /** Returns the uses that the approvals among the events make of counted substitutions. */
    public List<DelegationUses.Used> delegationUses() {
      return events.stream()
          .flatMap(event ->
              event instanceof RequestEvent.ApprovalsGathered gathered
                  ? gathered.approvals().stream()
                  : Stream.<String>empty())
          .flatMap(text -> DelegationUses.Used.of(SignedApproval.again(text)).stream())
          .distinct()
          .toList();
    }
  }

  /**
   * Validates one decision.
   *
   * @param id the request's id
   * @param agent the caller, authenticated by their card, or the one for whom they act
   * @param type {@code typ} of the evidence
   * @param evidence a dissent, or up to one approval and one unlock answer per device, separated by
   *     spaces
   */
  public Outcome of(Octets id, String agent, String type, String evidence) {
    if (stored.isEmpty() || !stored.resolved().concerns(agent, ring)) {
      return new Outcome(List.of(), Optional.of(new CoordinatorCommand.NotFound(id)));
    }
    try {
      if (!type.equals(Approval.TYPE) && isLateVeto(agent, evidence)) {
        return new Outcome(List.of(), Optional.empty(), Optional.of(evidence));
      }
      List<RequestEvent> events =
          type.equals(Approval.TYPE) ? approved(agent, evidence) : dissented(agent, evidence);
      return new Outcome(events, Optional.empty());
    } catch (EvidenceException e) {
      return new Outcome(List.of(), Optional.of(new CoordinatorCommand.NotTaken(e)));
    }
  }

  private List<RequestEvent> approved(String agent, String evidence) {
    requireNoUse();
    List<RequestEvent> events = new ArrayList<>();
    Set<String> devices = new HashSet<>();
    Map<String, EvidenceException> twice = new TreeMap<>();
    List<Ring.Agent> registrations = ring.registrations(agent);
    List<String> words = List.of(evidence.split(" ", 2 * registrations.size()));
    for (String text : words.stream().filter(word -> !AddressedAnswer.isAnswer(word)).toList()) {
      Ring.Agent at =
          ring.agent(agent, SignedApproval.again(text).approval().device())
              .orElse(registrations.get(0));
      Ring.Party device = ring.party(at.device()).orElseThrow();
      check(devices.add(device.name()), "approval:twice", "two approvals are for " + device.name());
      SignedApproval signed =
          SignedApproval.verified(text, stored.resolved().signed(), ring, device, wall);
      requireOwn("approval:agent", signed.approval().agent(), agent);
      Comparison.of(ring, stored.resolved().signed(), stored.resolved().content()).require(signed);
      Optional<EvidenceException> objection = countsTwice(signed);
      if (objection.isPresent()) {
        twice.put(device.name(), objection.get());
      } else {
        approved(agent, signed).ifPresent(events::add);
      }
    }
    if (!twice.isEmpty() && twice.size() == devices.size()) {
      throw twice.values().iterator().next();
    }
    Map<String, AddressedAnswer> answers = new TreeMap<>();
    words.stream()
        .filter(AddressedAnswer::isAnswer)
        .map(AddressedAnswer::parse)
        .forEach(answer -> answers.put(answer.device(), answer));
    answers.keySet().removeAll(twice.keySet());
    for (AddressedAnswer answer : answers.values()) {
      answered(agent, answer, devices.contains(answer.device())).ifPresent(events::add);
    }
    return events;
  }

  /** Returns the event for an unlock answer, unless the device needs none from this agent. */
  private Optional<RequestEvent> answered(String agent, AddressedAnswer given, boolean approves) {
    String device = given.device();
    requireOwn("unlock:answer", Name.printable(given.answer().agent()), agent);
    if (!quorumView.unlocking().offersFor(agent).containsKey(device)) {
      return Optional.empty();
    }
    check(
        approves || quorumView.approvals(device).containsKey(agent),
        "unlock:answer",
        agent + " has not approved at " + device);
    Optional<RequestEvent> event = Answers.given(device, given.answer(), wall.getEpochSecond());
    check(event.isPresent(), "unlock:answer", "it is too long");
    return event;
  }

  /** Returns the objection if one of an approval's people counts in another's name already. */
  private Optional<EvidenceException> countsTwice(SignedApproval signed) {
    String agent = signed.approval().agent();
    String device = signed.approval().device();
    for (SignedApproval other : quorumView.approvals(device).values()) {
      Optional<String> shared = Quorum.shared(signed, List.of(other));
      if (shared.isPresent() && !other.approval().agent().equals(agent)) {
        String how = other.acting().map(Acting::text).orElse("in person");
        return Optional.of(
            new EvidenceException(
                "approval:twice",
                "%s counts at %s already (%s), and nobody counts twice: somebody else must approve, or withdraw that approval first"
                    .formatted(shared.get(), device, how)));
      }
    }
    return Optional.empty();
  }

  private Optional<RequestEvent> approved(String agent, SignedApproval signed) {
    String device = signed.approval().device();
    Optional<Acting> acting = signed.acting();
    acting.ifPresent(this::requireUndecidedInPerson);
    Map<String, SignedApproval> all = new LinkedHashMap<>(quorumView.approvals(device));
    if (all.containsKey(agent)
        && (acting.isPresent() || !quorumView.isReplaceable(agent, device))) {
      return Optional.empty();
    }
    requireNotAhead(signed, wall);
    requireOpen();
    check(
        !isRefused(agent, acting),
        "approval:refused",
        agent + " refused this request, which is final: a new request is needed");
    check(
        signed.approval().issued() > stored.withdrawn().getOrDefault(agent, 0L),
        "approval:withdrawn",
        agent + " withdrew this approval: approve again to give a new one");
    requireUsable(signed);
    all.put(agent, signed);
    return Optional.of(
        new RequestEvent.ApprovalsGathered(
            device, Quorums.texts(all.values()), wall.getEpochSecond()));
  }

  /** Returns true if a refusal binds those who decide now. A delegate's does not bind the agent. */
  private boolean isRefused(String agent, Optional<Acting> acting) {
    return stored.declined().containsKey(agent)
        && (acting.isPresent() || !stored.history().dissentedByDelegate(agent));
  }

  private void requireUsable(SignedApproval signed) {
    String agent = signed.approval().agent();
    String device = signed.approval().device();
    check(
        !quorumView.hasLapsed(signed),
        "approval:expired",
        "it ends too soon to reach the devices: approve with a longer validity");
    check(
        quorumView.extendsChain(signed) || takesSameLink(signed),
        "approval:chain",
        "the approvals at " + device + " have changed since you saw them: approve again");
    check(
        stored.history().given(agent, device) < APPROVALS_MAX,
        "approval:again",
        agent + " approved this request " + APPROVALS_MAX + " times: a new request is needed");
    // Storing it would drop a lapsed approval that the evidence of the running attempt may need.
    check(
        !stored.running()
            || stored.approvals().getOrDefault(device, Map.of()).values().stream()
                .noneMatch(quorumView::hasLapsed),
        "approval:signing",
        "the devices are signing this request: approve again if it stays open");
  }

  private boolean takesSameLink(SignedApproval signed) {
    SignedApproval replaced =
        quorumView.approvals(signed.approval().device()).get(signed.approval().agent());
    return replaced != null && replaced.after().equals(signed.after());
  }

  private boolean isLateVeto(String agent, String evidence) {
    if (!stored.isEndedEarly(wall)) {
      return false;
    }
    return verified(agent, evidence).vetoes(stored.resolved().request(), ring);
  }

  private SignedDissent verified(String agent, String evidence) {
    SignedDissent signed = SignedDissent.verified(evidence, stored.resolved().signed(), ring, wall);
    requireOwn("dissent:agent", signed.dissent().agent(), agent);
    if (signed.acting().isPresent()) {
      requireUndecidedInPerson(signed.acting().get());
      check(
          ring.registrations(agent).stream()
              .flatMap(at -> Stream.ofNullable(quorumView.valid(at.device()).get(agent)))
              .allMatch(given -> given.acting().isPresent()),
          "delegation:overridden",
          agent + " approved in person, which a delegate cannot undo");
    }
    return signed;
  }

  /** Requires that a delegation is not revoked, and its principal has not dissented in person. */
  private void requireUndecidedInPerson(Acting acting) {
    acting.certificate().ifPresent(quorumView.delegations()::requireHonoured);
    check(
        !stored.history().dissentedInPerson(acting.principal()),
        "delegation:overridden",
        acting.principal() + " has decided on this request in person, so delegates no longer can");
  }

  private List<RequestEvent> dissented(String agent, String evidence) {
    SignedDissent signed = verified(agent, evidence);
    Dissent dissent = signed.dissent();
    boolean refuses = dissent.act().equals(Dissent.REFUSE);
    if (stored.isOpen() && signed.vetoes(stored.resolved().request(), ring)) {
      RequestEvent.Dissented veto = event(dissent, 0, evidence);
      return List.of(veto, RequestState.vetoedBy(veto));
    }
    requireNoUse();
    if (refuses && isRefused(agent, signed.acting())) {
      return List.of();
    }
    requireOpen();
    OptionalLong given =
        ring.registrations(agent).stream()
            .flatMap(at -> Stream.ofNullable(quorumView.valid(at.device()).get(agent)))
            .mapToLong(approval -> approval.approval().issued())
            .max();
    if (given.isEmpty()) {
      check(refuses, "dissent:nothing", "there is no approval of " + agent + " to withdraw");
      return List.of(event(dissent, 0, evidence));
    }
    // A device may already have voted without our knowing, and a vote cannot be recalled.
    check(
        stored.attempts() == 0,
        "dissent:too-late",
        "devices were asked to sign, and may have voted: the approval cannot be taken back any"
            + " more");
    check(
        refuses || !stored.withdrawn().containsKey(agent),
        "dissent:again",
        agent + " already withdrew one approval of this request: refuse it instead");
    long until = Math.max(dissent.issued(), given.getAsLong());
    return List.of(event(dissent, until, evidence));
  }

  private RequestEvent.Dissented event(Dissent dissent, long until, String evidence) {
    return new RequestEvent.Dissented(
        dissent.agent(),
        dissent.device(),
        dissent.act(),
        dissent.reason(),
        until,
        evidence,
        wall.getEpochSecond());
  }

  public static void requireNotAhead(SignedApproval signed, Instant wall) {
    check(
        QuorumView.ahead(signed, wall) == 0,
        "approval:clock",
        "is dated too far ahead: set the clock of the machine where "
            + signed.approval().agent()
            + " signed it");
  }

  /** A use has no approvals of its own. It can only be vetoed. */
  private void requireNoUse() {
    Optional<SignedRequest> mandate = stored.mandate().cover().map(MandateState.Cover::mandate);
    if (mandate.isPresent()) {
      throw new EvidenceException(
          "mandate:use",
          "this request is made under the %s %s: decide on that"
              .formatted(mandate.get().request().purpose(), mandate.get().id().hex()));
    }
  }

  private void requireOpen() {
    String ended = stored.signature().isPresent() ? "signed" : "refused or expired";
    check(stored.isOpen(), "request:ended", "the request has ended, it is " + ended);
  }

  private static void requireOwn(String check, String signer, String caller) {
    check(signer.equals(caller), check, "is signed by " + signer + ", but sent by " + caller);
  }

  private static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }

  /** Applies a validated decision within a step. */
  public static void take(TransitionBuilder step, RequestEvent event) {
    step.emit(event);
    if (event instanceof RequestEvent.ApprovalsGathered gathered) {
      step.progress(
          step.progress().withApprovals(With.out(step.progress().approvals(), gathered.device())));
    }
  }
}
