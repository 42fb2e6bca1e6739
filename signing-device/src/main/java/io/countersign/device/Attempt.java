package io.countersign.device;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * What a device remembers of one attempt that it voted for. It only grows:
 *
 * <pre>
 *   voted -> released -> proved                      parallel
 *   voted -> hop begun -> hop answered (-> proved)   serial
 * </pre>
 *
 * @param basis what its vote said and stood on
 * @param released whether the partial signature may be computed and sent
 * @param place the place in the chain that was begun
 * @param hop the hop that was answered
 * @param proof the proof that was given
 */
record Attempt(
    Basis basis,
    boolean released,
    Optional<Place> place,
    Optional<Hop> hop,
    Optional<Octets> proof) {

  /**
   * What never changes of an attempt.
   *
   * @param plan the plan it voted for
   * @param header H
   * @param index of this device in the key
   * @param vote the vote's signature
   * @param approvers names of the agents whose approvals made the quorum
   * @param approvedUntil seconds since 1970: when the first of these approvals expires
   * @param ringRecord number of the ring's record that is to be signed, 0 if it is none
   * @param votedAt when it voted
   */
  record Basis(
      Plan plan,
      HeaderHash header,
      int index,
      Octets vote,
      Set<String> approvers,
      long approvedUntil,
      long ringRecord,
      Instant votedAt) {}

  /**
   * A place in a serial chain.
   *
   * @param position q, from 1
   * @param earlier digest of the hops before
   */
  record Place(int position, Octets earlier) {}

  static Attempt of(DeviceRecord.Voted voted) {
    Basis basis =
        new Basis(
            voted.plan(),
            voted.header(),
            voted.index(),
            voted.signature(),
            voted.approvals().stream().map(SignedApproval::agentOf).collect(toUnmodifiableSet()),
            voted.approvals().stream().mapToLong(SignedApproval::expiryOf).min().orElse(0),
            voted.ringRecord(),
            voted.at());
    return new Attempt(basis, false, Optional.empty(), Optional.empty(), Optional.empty());
  }

  Attempt with(DeviceRecord.Act act) {
    if (act instanceof DeviceRecord.Released) {
      return new Attempt(basis, true, place, hop, proof);
    }
    if (act instanceof DeviceRecord.HopStarted started) {
      Place begun = new Place(started.position(), started.earlier());
      return new Attempt(basis, released, Optional.of(begun), hop, proof);
    }
    if (act instanceof DeviceRecord.HopAnswered answered) {
      return new Attempt(basis, released, place, Optional.of(answered.hop()), proof);
    }
    if (act instanceof DeviceRecord.Proved proved) {
      return new Attempt(basis, released, place, hop, Optional.of(proved.proof()));
    }
    return this;
  }

  Plan plan() {
    return basis.plan();
  }

  HeaderHash header() {
    return basis.header();
  }

  int index() {
    return basis.index();
  }

  Octets vote() {
    return basis.vote();
  }

  long ringRecord() {
    return basis.ringRecord();
  }

  Instant votedAt() {
    return basis.votedAt();
  }

  /** Whether nothing but the vote was given. */
  boolean isIdle() {
    return !released && place.isEmpty();
  }

  /** Whether the device's contribution to the signature was let go. */
  boolean isReleased() {
    return released || hop.isPresent();
  }
}
