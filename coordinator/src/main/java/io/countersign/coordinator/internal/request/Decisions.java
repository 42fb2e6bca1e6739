package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
 * <p>An approval cannot be withdrawn ({@code dissent:too-late}) once devices have been asked to
 * sign. A request therefore has at most four events per agent.
 */
public final class Decisions {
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
   * @param event the event to store; empty if nothing changes
   * @param refused the error reply; empty if the decision is valid
   */
  public record Outcome(Optional<RequestEvent> event, Optional<CoordinatorCommand.Reply> refused) {}

  /**
   * Validates one decision.
   *
   * @param id the request's id
   * @param agent the caller, authenticated by their card
   * @param type {@code typ} of the evidence
   */
  public Outcome of(Octets id, String agent, String type, String evidence) {
    if (stored.isEmpty() || !stored.resolved().concerns(agent, ring)) {
      return new Outcome(Optional.empty(), Optional.of(new CoordinatorCommand.NotFound(id)));
    }
    try {
      Optional<RequestEvent> event =
          type.equals(Approval.TYPE) ? approved(agent, evidence) : dissented(agent, evidence);
      return new Outcome(event, Optional.empty());
    } catch (EvidenceException e) {
      return new Outcome(Optional.empty(), Optional.of(new CoordinatorCommand.NotTaken(e)));
    }
  }

  private Optional<RequestEvent> approved(String agent, String evidence) {
    Ring.Party device = ring.party(ring.agent(agent).orElseThrow().device()).orElseThrow();
    SignedRequest request = stored.resolved().signed();
    SignedApproval signed = SignedApproval.verified(evidence, request, ring, device, wall);
    requireOwn("approval:agent", signed.approval().agent(), agent);
    if (quorumView.approvals(device.name()).containsKey(agent)) {
      return Optional.empty();
    }
    requireNotAhead(signed, wall);
    requireOpen();
    check(
        !stored.declined().containsKey(agent),
        "approval:refused",
        agent + " refused this request, which is final: a new request is needed");
    check(
        signed.approval().issued() > stored.withdrawn().getOrDefault(agent, 0L),
        "approval:withdrawn",
        agent + " withdrew this approval: approve again to give a new one");
    List<String> all = new ArrayList<>();
    quorumView.approvals(device.name()).values().forEach(given -> all.add(given.jws().text()));
    all.add(evidence);
    return Optional.of(
        new RequestEvent.ApprovalsGathered(device.name(), all, wall.getEpochSecond()));
  }

  private Optional<RequestEvent> dissented(String agent, String evidence) {
    SignedDissent signed = SignedDissent.verified(evidence, stored.resolved().signed(), ring, wall);
    Dissent dissent = signed.dissent();
    requireOwn("dissent:agent", dissent.agent(), agent);
    boolean refuses = dissent.act().equals(Dissent.REFUSE);
    if (refuses && stored.declined().containsKey(agent)) {
      return Optional.empty();
    }
    requireOpen();
    SignedApproval given = quorumView.approvals(dissent.device()).get(agent);
    if (given == null) {
      check(refuses, "dissent:nothing", "there is no approval of " + agent + " to withdraw");
      return Optional.of(event(dissent, 0, evidence));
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
    long until = Math.max(dissent.issued(), given.approval().issued());
    return Optional.of(event(dissent, until, evidence));
  }

  private RequestEvent event(Dissent dissent, long until, String evidence) {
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
