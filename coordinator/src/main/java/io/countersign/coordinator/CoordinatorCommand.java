package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.event.Moment;
import io.countersign.coordinator.internal.status.Activity;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The public protocol of a {@link Coordinator}. These messages never leave the process. */
public sealed interface CoordinatorCommand extends Coordinator.Message {

  /**
   * Makes this coordinator the active one and resumes the requests that its predecessor left. A
   * coordinator without standbys serves from the start.
   *
   * @param directory lists the requests in the journal
   */
  record Serve(RequestDirectory directory) implements CoordinatorCommand {}

  /**
   * Has a standby load ended requests, so that it can list them and its recovery code is warmed up
   * before a takeover.
   */
  record Remember(RequestDirectory directory) implements CoordinatorCommand {}

  /** A sealed envelope that arrived for this coordinator. */
  record FromNetwork(SealedEnvelope envelope) implements CoordinatorCommand {}

  /**
   * Submits a request whose signature, client and content were already checked.
   *
   * @param content the document, if the request's form is {@code content}
   */
  record Submit(
      SignedRequest request,
      @Nullable Octets content,
      List<SignedApproval> approvals,
      ActorRef<Reply> replyTo)
      implements CoordinatorCommand {
    public Submit {
      approvals = List.copyOf(approvals);
    }

    /** Submits a request without enclosed approvals. */
    public Submit(SignedRequest request, @Nullable Octets content, ActorRef<Reply> replyTo) {
      this(request, content, List.of(), replyTo);
    }
  }

  /**
   * Submits a checked request under a batch or grant of its requester. The reply is as for {@link
   * Submit}, or {@link NotTaken} or {@link NotFound} if the mandate does not allow it.
   *
   * @param slot the entry of a batch; a grant chooses its own
   */
  record SubmitUse(
      SignedRequest request,
      @Nullable Octets content,
      Octets mandate,
      OptionalInt slot,
      ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * Ends a batch or grant, here and at the devices. The reply is as for {@link Cancel}.
   *
   * @param statement the requester's JWS, already verified
   */
  record EndMandate(Octets id, String requester, String statement, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * Asks for a requester's grants that have not ended. The reply is {@link Grants}.
   *
   * @param document see {@link GrantView#holdsDocument}; may be empty
   */
  record ListGrants(String requester, String document, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /** The reply to {@link ListGrants}; those that end first come first. */
  record Grants(List<GrantView> grants) implements Reply {
    /** Copies the list. */
    public Grants {
      grants = List.copyOf(grants);
    }
  }

  /**
   * Looks up a request for its requester.
   *
   * @param requester the caller; another requester's request yields {@link NotFound}
   * @param waitFor how long to wait for the request to end; zero for its current state
   */
  record Show(Octets id, String requester, Duration waitFor, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * Looks up a request for an approver. Yields {@link NotFound} unless they may approve for its
   * key, in person or for somebody else.
   *
   * @param agent the caller, authenticated by their card
   * @param waitFor how long to wait for the request to end; zero for its current state
   */
  record ShowToAgent(Octets id, String agent, Duration waitFor, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * Asks for the approvals that count at an approver's devices. The reply is {@link Chains}, or
   * {@link NotFound} as for {@link ShowToAgent}.
   *
   * @param inPerson true to leave out a delegate's approval that the approver's own would replace
   */
  record ShowChains(Octets id, String agent, boolean inPerson, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * The reply to {@link ShowChains}.
   *
   * @param byDevice for each device at which the approver is entitled, the compact JWS of its
   *     approvals; in chain order if the key is chained
   * @param offers the unlock offers that the approver has yet to answer, by device; an empty one
   *     stands for a device that is down
   */
  record Chains(Map<String, List<String>> byDevice, Map<String, String> offers) implements Reply {}

  /**
   * Cancels an open request. A request that has ended is unchanged.
   *
   * @param requester the caller; another requester's request yields {@link NotFound}
   */
  record Cancel(Octets id, String requester, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * A search for the ids of requests, of any requester, by their first digits. The reply is {@link
   * Ids}; {@link Show} and {@link ShowToAgent} then decide which of them a caller may see.
   *
   * @param prefix lower-case hex digits
   * @param limit the largest number of ids to return
   */
  record FindIds(String caller, String prefix, int limit, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /** The reply to {@link FindIds}. */
  record Ids(List<Octets> ids) implements Reply {
    /** Copies the list. */
    public Ids {
      ids = List.copyOf(ids);
    }
  }

  /** Asks which configuration record format each node can read. Unknown nodes are omitted. */
  record GetFormatVersions(ActorRef<Map<String, Integer>> replyTo) implements CoordinatorCommand {}

  /** Asks for the start of each node's software hash, as last reported; empty if unknown. */
  record GetBuilds(ActorRef<Map<String, String>> replyTo) implements CoordinatorCommand {}

  /**
   * Asks for the state of the keys' shares and of pending resharings. The reply is {@link Shares}.
   */
  record GetCustody(ActorRef<Reply> replyTo) implements CoordinatorCommand {}

  /** The reply to {@link GetCustody}. */
  record Shares(CustodyView view) implements Reply {}

  /** Asks how far the devices are with the records. The reply is {@link Progress}. */
  record GetProgress(ActorRef<Reply> replyTo) implements CoordinatorCommand {}

  /** The reply to {@link GetProgress}. The type of its view is internal. */
  record Progress(RecordProgress view) implements Reply {}

  /** Asks for the state of the shares that approvers lock. */
  record GetLocks(ActorRef<LocksView> replyTo) implements CoordinatorCommand {}

  /** Reports a service's log head, and asks for the highest that it reported before, if any. */
  record ReportHead(String service, HeadStatement head, ActorRef<List<HeadStatement>> replyTo)
      implements CoordinatorCommand {}

  /** Passes on a rehearsal's question, and asks for its answer so far. The types are internal. */
  record Rehearse(String requester, Question question, ActorRef<Answer> replyTo)
      implements CoordinatorCommand {}

  /** Gives an approver's answer, if any, and asks for the questions that wait for their card. */
  record RehearseCard(String agent, Optional<Answer> answer, ActorRef<List<Question>> replyTo)
      implements CoordinatorCommand {}

  /** Asks for the registered delegations. The reply is {@link Delegated}. */
  record GetDelegations(ActorRef<Reply> replyTo) implements CoordinatorCommand {}

  /**
   * Registers or revokes a delegation. The reply is {@link Delegated} or {@link NotTaken}.
   *
   * @param agent the caller, authenticated by their card
   * @param evidence the certificate or revocation as compact JWS, not yet verified
   */
  record ChangeDelegation(String agent, boolean revokes, String evidence, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /** The registered delegations. The type is internal. */
  record Delegated(DelegationBook book) implements Reply {}

  /** Asks for the metrics counted since this coordinator started. */
  record GetTally(ActorRef<CountsView> replyTo) implements CoordinatorCommand {}

  /** Asks for the requests that an approver may decide on, newest first. */
  record ListForAgent(String agent, ActorRef<RequestList> replyTo) implements CoordinatorCommand {}

  /**
   * An approver's own decision on a request.
   *
   * @param agent the caller, authenticated by their card, or the one for whom the caller acts
   * @param type {@code typ} of the evidence: an approval or a dissent
   * @param evidence compact JWS, not yet verified
   */
  record Decide(Octets id, String agent, String type, String evidence, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /** Asks for the requests of a requester, newest first. */
  record ListRequests(String requester, ActorRef<RequestList> replyTo)
      implements CoordinatorCommand {}

  /** Asks for the open and the recently ended requests of all requesters, newest first. */
  record ListAll(ActorRef<RequestList> replyTo) implements CoordinatorCommand {}

  /** Asks for a number that grows whenever a list of requests may have changed. */
  record CountChanges(ActorRef<Long> replyTo) implements CoordinatorCommand {}

  /** Asks for the course of any request. The reply is {@link Course} or {@link NotFound}. */
  record ShowTimeline(Octets id, ActorRef<Reply> replyTo) implements CoordinatorCommand {}

  /** The reply to {@link ShowTimeline}. The type of the entries is internal. */
  record Course(RequestView view, List<Moment> timeline) implements Reply {}

  /** Asks for throughput and latency over time. The types are internal. */
  record GetActivity(Activity.Step step, ActorRef<Activity.Series> replyTo)
      implements CoordinatorCommand {}

  /** Asks for the status of the ring. */
  record GetStatus(String requester, ActorRef<StatusView> replyTo) implements CoordinatorCommand {}

  /**
   * Reports that a client was rejected before reaching the coordinator. It is logged and changes
   * nothing else (I8).
   *
   * @param check the failed check
   * @param requester the name from the client's certificate, or {@code unknown}
   * @param request id of the rejected request, if it has one
   */
  record Refused(String check, String requester, Optional<Octets> request, String detail)
      implements CoordinatorCommand {}

  /**
   * Offers the ring's next configuration record.
   *
   * @param record compact JWS, not yet verified
   */
  record TakeRecord(String record, ActorRef<RecordReply> replyTo) implements CoordinatorCommand {}

  /** Answers {@link TakeRecord}. */
  sealed interface RecordReply {}

  /**
   * The configuration record is active here and has been sent to all nodes.
   *
   * @param hash SHA-256 of its payload
   */
  record RecordTaken(long sequence, Octets hash) implements RecordReply {}

  /** The configuration record, decision or token change was rejected. Nothing changed. */
  record NotTaken(EvidenceException why) implements Reply, RecordReply, TokenReply {}

  /** Creates, revokes or looks up access tokens. */
  record AskTokens(TokenQuestion question, ActorRef<TokenReply> replyTo)
      implements CoordinatorCommand {}

  /** Answers {@link AskTokens}. */
  sealed interface TokenReply {}

  /** The matching tokens; empty if there are none. */
  record TokenList(List<TokenView> tokens) implements TokenReply {
    /** Copies the list. */
    public TokenList {
      tokens = List.copyOf(tokens);
    }
  }

  /** Answers {@link Submit}, {@link Show}, {@link ShowToAgent} and {@link Decide}. */
  sealed interface Reply {}

  /** The request was stored, synced, and is accepted (I6). */
  record Accepted(RequestView view) implements Reply {}

  /**
   * The current state of a request.
   *
   * @param signature present exactly when the state is {@code signed}
   * @param request as its requester signed it
   * @param content the document, if it was enclosed and the request has not ended
   */
  record Found(
      RequestView view,
      Optional<VerifiedSignature> signature,
      SignedRequest request,
      Optional<Octets> content)
      implements Reply {}

  /** The request does not exist, or the caller may not see it. */
  record NotFound(Octets id) implements Reply {}

  /** The coordinator is at one of its limits. The caller should retry later. */
  record Busy(String detail, Duration retryAfter) implements Reply, RecordReply, TokenReply {}

  /**
   * The journal or audit log could not be written, so the request is not accepted (I7). Sending it
   * again is safe.
   */
  record Unwritable(String detail, Duration retryAfter) implements Reply, RecordReply, TokenReply {}

  /** At most 1000 requests, newest first. */
  record RequestList(List<RequestView> requests) {
    /** Copies the list. */
    public RequestList {
      requests = List.copyOf(requests);
    }
  }
}
