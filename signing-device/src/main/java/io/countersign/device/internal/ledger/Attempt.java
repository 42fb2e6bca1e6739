package io.countersign.device.internal.ledger;

import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import java.time.Instant;
import java.util.Optional;

/**
 * The ledger's state of one attempt that this device voted for. The state only moves forward:
 *
 * <pre>
 *   voted -> handed out -> proved                    parallel
 *   voted -> hop begun -> hop answered (-> proved)   serial
 * </pre>
 *
 * @param basis the vote and the facts it was based on
 * @param handedOut true once the partial signature may be computed and sent
 * @param place this device's position in the serial chain, once it has started its hop
 * @param hop the hop that was sent
 * @param proof the proof that was sent
 */
public record Attempt(
    VoteBasis basis,
    boolean handedOut,
    Optional<Place> place,
    Optional<Hop> hop,
    Optional<Octets> proof) {

  /**
   * The facts of an attempt that are fixed by the vote.
   *
   * @param plan the plan voted for
   * @param header H, the hash of the session header
   * @param index this device's index in the key
   * @param vote the vote's signature
   * @param evidence who signed the request and its approvals
   * @param ringRecord number of the configuration record being signed; 0 for any other document
   * @param votedAt time of the vote
   */
  public record VoteBasis(
      Plan plan,
      HeaderHash header,
      int index,
      Octets vote,
      VoteEvidence evidence,
      long ringRecord,
      Instant votedAt) {}

  /**
   * A position in a serial chain.
   *
   * @param position q, counted from 1
   * @param earlier digest of the preceding hops
   */
  public record Place(int position, Octets earlier) {}

  public static Attempt of(DeviceEvent.Voted voted) {
    VoteBasis basis =
        new VoteBasis(
            voted.plan(),
            voted.header(),
            voted.index(),
            voted.signature(),
            VoteEvidence.of(voted.signed(), voted.approvals(), voted.slot()),
            voted.ringRecord(),
            voted.at());
    return new Attempt(basis, false, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public Attempt with(DeviceEvent.Act act) {
    if (act instanceof DeviceEvent.HandedOut) {
      return new Attempt(basis, true, place, hop, proof);
    }
    if (act instanceof DeviceEvent.HopStarted started) {
      Place begun = new Place(started.position(), started.earlier());
      return new Attempt(basis, handedOut, Optional.of(begun), hop, proof);
    }
    if (act instanceof DeviceEvent.HopAnswered answered) {
      return new Attempt(basis, handedOut, place, Optional.of(answered.hop()), proof);
    }
    if (act instanceof DeviceEvent.Proved proved) {
      return new Attempt(basis, handedOut, place, hop, Optional.of(proved.proof()));
    }
    if (act instanceof DeviceEvent.Voted
        || act instanceof DeviceEvent.Vetoed
        || act instanceof DeviceEvent.Revoked
        || act instanceof DeviceEvent.CrlNoted
        || act instanceof DeviceEvent.PauseNoted) {
      return this;
    }
    throw new IllegalStateException("no handler for " + act.getClass().getName());
  }

  public Plan plan() {
    return basis.plan();
  }

  public HeaderHash header() {
    return basis.header();
  }

  public int index() {
    return basis.index();
  }

  public Octets vote() {
    return basis.vote();
  }

  public long ringRecord() {
    return basis.ringRecord();
  }

  Instant votedAt() {
    return basis.votedAt();
  }

  /** Returns true if the device has only voted. */
  boolean isIdle() {
    return !handedOut && place.isEmpty();
  }

  /** Returns true if the device has handed out its partial signature or hop. */
  boolean isHandedOut() {
    return handedOut || hop.isPresent();
  }
}
