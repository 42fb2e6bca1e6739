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
 * @param steady monotonic clock, for deadlines
 * @param sure clock by which requests expire
 * @param log the coordinator's audit log
 * @param slots limits concurrent attempts
 * @param copies limits the bytes of documents in transit to approvers
 */
record RequestServices(
    RequestCore core,
    Clock clock,
    InstantSource steady,
    InstantSource sure,
    HealthBoard board,
    Combining combining,
    GroupCommitter log,
    Slots slots,
    Slots copies,
    ActorRef<Switchboard.Message> switchboard,
    EvidenceWriter evidence,
    Verifier verifier,
    Tally tally,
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
