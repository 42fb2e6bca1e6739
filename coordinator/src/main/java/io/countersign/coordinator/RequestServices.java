package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * The collaborators that all request actors share.
 *
 * @param clock wall clock
 * @param monotonicClock monotonic clock, for deadlines
 * @param expiryClock clock by which requests expire
 * @param log the coordinator's audit log
 * @param slots limits concurrent attempts
 * @param copies limits the bytes of documents in transit to approvers
 */
record RequestServices(
    RequestCore core,
    Clock clock,
    InstantSource monotonicClock,
    InstantSource expiryClock,
    HealthBoard board,
    CombineRunner combining,
    GroupCommitter log,
    FairLimiter slots,
    FairLimiter copies,
    ActorRef<SecureChannel.Message> channel,
    EvidenceWriter evidence,
    Verifier verifier,
    Counters counters,
    ActorRef<RequestNotice> parent) {

  /** Verifies a stored signature again before it is released (I4). */
  @FunctionalInterface
  interface Verifier {
    ReleasedSignature verify(
        Ring.KeySet key,
        SigningRequest request,
        Octets signature,
        Supplier<ReleasedEvidence> evidence);
  }
}
