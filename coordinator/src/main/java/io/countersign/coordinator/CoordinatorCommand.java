package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What may be said to a {@link Coordinator} from outside. Never crosses a process. */
public sealed interface CoordinatorCommand extends Coordinator.Message {

  /**
   * This coordinator answers for its ring from now on, and resumes what another left. One without
   * standbys does so from its start.
   *
   * @param directory which requests the journal holds
   */
  record Serve(RequestDirectory directory) implements CoordinatorCommand {}

  /**
   * A coordinator that stands by reads requests that ended: so it can show them, and has done
   * before what it will do in a hurry.
   */
  record Remember(RequestDirectory directory) implements CoordinatorCommand {}

  /** An envelope that arrived for this coordinator, unopened. */
  record FromNetwork(SealedEnvelope envelope) implements CoordinatorCommand {}

  /**
   * A request whose signature, client and content were checked.
   *
   * @param content the document, where the request's form is {@code content}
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

    /** One that nobody has approved yet. */
    public Submit(SignedRequest request, @Nullable Octets content, ActorRef<Reply> replyTo) {
      this(request, content, List.of(), replyTo);
    }
  }

  /**
   * Asks for a request.
   *
   * @param requester who asks; another's request is not found
   * @param waitFor how long to wait for its end; zero for what is known now
   */
  record Show(Octets id, String requester, Duration waitFor, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * An agent asks for a request; one that no device of his could sign is not found.
   *
   * @param agent who asks, known by his card
   * @param waitFor how long to wait for its end; zero for what is known now
   */
  record ShowToAgent(Octets id, String agent, Duration waitFor, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /**
   * A requester does not want his request any more. What has ended stays as it is.
   *
   * @param requester who asks; another's request is not found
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
  record FindIds(String prefix, int limit, ActorRef<Reply> replyTo) implements CoordinatorCommand {}

  /** The reply to {@link FindIds}. */
  record Ids(List<Octets> ids) implements Reply {
    /** Copies the list. */
    public Ids {
      ids = List.copyOf(ids);
    }
  }

  /** Asks which version of the ring's records each node reads; unknown nodes are left out. */
  record GetFormatVersions(ActorRef<Map<String, Integer>> replyTo) implements CoordinatorCommand {}

  /** Asks what this life of the coordinator counted. */
  record GetTally(ActorRef<CountsView> replyTo) implements CoordinatorCommand {}

  /** An agent asks for the requests that his device could sign, newest first. */
  record ListForAgent(String agent, ActorRef<RequestList> replyTo) implements CoordinatorCommand {}

  /**
   * An agent decides himself.
   *
   * @param agent who he is, known by his card
   * @param type {@code typ} of the evidence: an approval or a dissent
   * @param evidence compact JWS; nothing of it was checked
   */
  record Decide(Octets id, String agent, String type, String evidence, ActorRef<Reply> replyTo)
      implements CoordinatorCommand {}

  /** Asks for the requests of a requester, newest first. */
  record ListRequests(String requester, ActorRef<RequestList> replyTo)
      implements CoordinatorCommand {}

  /** Asks how the ring is. */
  record GetStatus(String requester, ActorRef<StatusView> replyTo) implements CoordinatorCommand {}

  /**
   * A client was refused before he reached this far: to be recorded, and changes nothing else (I8).
   *
   * @param check which check failed
   * @param requester by his certificate, or {@code unknown}
   * @param request id of what he sent, if it has one
   */
  record Refused(String check, String requester, Optional<Octets> request, String detail)
      implements CoordinatorCommand {}

  /**
   * Brings the ring's next record.
   *
   * @param record compact JWS; nothing of it was checked
   */
  record TakeRecord(String record, ActorRef<RecordReply> replyTo) implements CoordinatorCommand {}

  /** Answers {@link TakeRecord}. */
  sealed interface RecordReply {}

  /**
   * The record is in force here, and is told to all nodes.
   *
   * @param hash SHA-256 of its payload
   */
  record RecordTaken(long sequence, Octets hash) implements RecordReply {}

  /** It is not the next record, or a decision does not count; nothing changed. */
  record NotTaken(EvidenceException why) implements Reply, RecordReply, TokenReply {}

  /** Asks for access tokens, or about them. */
  record AskTokens(TokenQuestion question, ActorRef<TokenReply> replyTo)
      implements CoordinatorCommand {}

  /** Answers {@link AskTokens}. */
  sealed interface TokenReply {}

  /** The tokens that were meant; none if there is none. */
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
   * The request as it is.
   *
   * @param signature present exactly when the state is {@code signed}
   * @param request as its requester signed it
   * @param content the document, if it was enclosed and the request has not ended
   */
  record Found(
      RequestView view,
      Optional<ReleasedSignature> signature,
      SignedRequest request,
      Optional<Octets> content)
      implements Reply {}

  /** No such request of this requester. */
  record NotFound(Octets id) implements Reply {}

  /** Too much is open. */
  record Busy(String detail, Duration retryAfter) implements Reply, RecordReply, TokenReply {}

  /**
   * The request could not be stored or recorded, and is not accepted; sending it again is safe
   * (I7).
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
