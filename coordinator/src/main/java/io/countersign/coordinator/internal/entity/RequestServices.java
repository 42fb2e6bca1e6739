package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.JournalEvidence;
import io.countersign.coordinator.VerifiedSignature;
import io.countersign.coordinator.internal.combine.CombineRunner;
import io.countersign.coordinator.internal.delegation.Authority;
import io.countersign.coordinator.internal.delegation.LatestBook;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.coordinator.internal.pause.PauseRelay;
import io.countersign.coordinator.internal.request.ConsentBook;
import io.countersign.coordinator.internal.request.RecordOrder;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.coordinator.internal.status.Counters;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Signature;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The collaborators that all request actors share.
 *
 * @param clock wall clock
 * @param monotonicClock monotonic clock, for deadlines
 * @param expiryClock clock by which requests expire
 * @param log the coordinator's audit log
 * @param slots limits concurrent attempts to the window
 * @param slices limits the concurrent attempts of slices, whose times would mislead the window
 * @param copies limits the bytes of documents in transit to approvers
 * @param order the requests that compete for the next record
 * @param openRequestsRead completes once this coordinator serves, and has read all open requests
 */
public record RequestServices(
    RequestCore core,
    Clock clock,
    InstantSource monotonicClock,
    InstantSource expiryClock,
    HealthBoard board,
    CombineRunner combining,
    GroupCommitter log,
    AttemptWindow window,
    FairLimiter slots,
    FairLimiter slices,
    FairLimiter copies,
    ActorRef<SecureChannel.Message> channel,
    EvidenceWriter evidence,
    Verifier verifier,
    Counters counters,
    ApprovalListener listener,
    ActorRef<VetoForwarder.Message> vetoes,
    LatestBook delegations,
    AtomicReference<RecordOrder> order,
    CardUses cards,
    ConsentBook consents,
    PauseRelay pauses,
    CompletableFuture<Boolean> openRequestsRead,
    ActorRef<RequestNotice> parent) {

  /** Returns a test of a request's key and requester, true if an approver may see the request. */
  public BiPredicate<String, String> sightOf(String agent) {
    Ring ring = core.ring().snapshot();
    Authority authority = Authority.of(agent, delegations.get(), ring, clock.instant());
    return (key, requester) ->
        Stream.concat(Stream.of(agent), authority.principals(key, ring).stream())
            .anyMatch(one -> ResolvedRequest.concerns(one, key, requester, ring));
  }

  /** Verifies a stored signature before it is handed out, unless it is among the verified (I4). */
  @FunctionalInterface
  public interface Verifier {
    VerifiedSignature verify(
        ResolvedRequest request,
        Octets signature,
        List<Signature> verified,
        Supplier<JournalEvidence> evidence);
  }
}
