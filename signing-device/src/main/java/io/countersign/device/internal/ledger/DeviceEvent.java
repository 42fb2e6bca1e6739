package io.countersign.device.internal.ledger;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.Refusal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An event in a device's audit log: either a signing action ({@link Act}), from which the ledger is
 * rebuilt, or a notice for operators and auditors.
 */
public sealed interface DeviceEvent {

  /**
   * A signing action that binds the device from then on. The {@link AttemptLedger} is their fold.
   */
  sealed interface Act extends DeviceEvent {
    Octets request();

    int attempt();
  }

  /**
   * The device's vote for an attempt.
   *
   * @param index this device's index in the key
   * @param approvals the approvals that formed the quorum, kept as evidence
   * @param signature the vote
   * @param ringRecord number of the configuration record being signed; 0 for any other document
   * @param at time of the vote, stored as the time of the log entry
   * @param slot the request's place in a batch or grant, whose approvals these then are
   */
  record Voted(
      SignedRequest signed,
      List<String> approvals,
      Plan plan,
      HeaderHash header,
      int index,
      Octets signature,
      long ringRecord,
      Instant at,
      Optional<Slot> slot)
      implements Act {
    public Voted {
      approvals = List.copyOf(approvals);
    }

    @Override
    public Octets request() {
      return signed.id();
    }

    @Override
    public int attempt() {
      return plan.attempt();
    }
  }

  /**
   * The decision to hand out the partial signature.
   *
   * @param votes the votes of all t signers, kept as evidence
   * @param entries the ids of a slice's entries, or none
   */
  record HandedOut(
      Octets request, int attempt, HeaderHash header, List<Vote> votes, List<String> entries)
      implements Act {
    public HandedOut {
      votes = List.copyOf(votes);
    }
  }

  /**
   * The start of the device's hop in serial mode. From then on it serves this attempt only at this
   * position and with these preceding hops.
   *
   * @param position q, counted from 1
   * @param earlier digest of the preceding hops
   */
  record HopStarted(
      Octets request,
      int attempt,
      HeaderHash header,
      int position,
      Octets earlier,
      List<Vote> votes)
      implements Act {
    public HopStarted {
      votes = List.copyOf(votes);
    }
  }

  /** The device's hop, stored verbatim so that a repeated request gets the same bytes. */
  record HopAnswered(Octets request, int attempt, Hop hop) implements Act {}

  /** The proof of a partial signature that was handed out, stored verbatim. */
  record Proved(Octets request, int attempt, Octets proof) implements Act {}

  /**
   * The acceptance of a person's veto, or of the requester's end of a batch or grant. It concerns
   * all attempts, so its attempt number is 0.
   *
   * @param dissent the signed refusal or end, kept as evidence
   */
  record Vetoed(SignedRequest signed, String person, String dissent) implements Act {
    @Override
    public Octets request() {
      return signed.id();
    }

    @Override
    public int attempt() {
      return 0;
    }
  }

  /**
   * The acceptance of a principal's revocation. It takes the certificate's id in place of a
   * request's.
   *
   * @param text the signed revocation, kept as evidence
   */
  record Revoked(Revocation revocation, String text) implements Act {
    @Override
    public Octets request() {
      return Octets.ofHex(revocation.certificate());
    }

    @Override
    public int attempt() {
      return 0;
    }
  }

  /**
   * A change to what the device knows of a key's CRLs. It concerns no request.
   *
   * @param key the serial of the public key
   * @param number of the CRL; -1 if it has none, or if more of its entries follow
   * @param digest of the CRL's signed part; empty if more of its entries follow
   * @param expired the serial numbers that are forgotten
   */
  record CrlNoted(
      String key,
      BigInteger number,
      Octets digest,
      List<RevokedEntry> revoked,
      List<BigInteger> expired)
      implements Act {
    public CrlNoted {
      revoked = List.copyOf(revoked);
      expired = List.copyOf(expired);
    }

    @Override
    public Octets request() {
      return Octets.EMPTY;
    }

    @Override
    public int attempt() {
      return 0;
    }
  }

  /**
   * The acceptance of a pause or of its end. It concerns no request.
   *
   * @param resume for an end, one of the quorum's signed statements; each has an event of its own
   * @param cutoff as in {@link Pauses.Known}
   */
  record PauseNoted(SignedPause pause, Optional<String> resume, long cutoff) implements Act {
    /** Returns the name of the person who paused or resumed. */
    public String person() {
      return resume.map(text -> Resume.read(text).person()).orElse(pause.pause().person());
    }

    @Override
    public Octets request() {
      return Octets.EMPTY;
    }

    @Override
    public int attempt() {
      return 0;
    }
  }

  /** Notice that the device started. */
  record Started(
      String engine, boolean eraseGuarantee, List<String> keys, List<String> problems, Octets ring)
      implements DeviceEvent {
    public Started {
      keys = List.copyOf(keys);
      problems = List.copyOf(problems);
    }
  }

  /**
   * Notice of a refusal.
   *
   * @param request the request id as received, not validated
   * @param type type of the refused message
   */
  record Refused(Octets request, int attempt, String from, String type, Refusal refusal)
      implements DeviceEvent {}

  /** Notice of another node's log checkpoint, or of checkpoints that reveal a forked log. */
  record HeadSeen(HeadWitness.Finding finding) implements DeviceEvent {}

  /** Notice of a message that is unreadable or not meant for this device. */
  record BadMessage(String check, String detail) implements DeviceEvent {}

  /** Notice that a sender was locked out. */
  record SenderLockedOut(LockedOut lockOut) implements DeviceEvent {}

  /**
   * Notice that the next configuration record takes effect on this node.
   *
   * @param hash SHA-256 of its payload
   */
  record RecordTaken(long sequence, Octets hash) implements DeviceEvent {}

  /**
   * Summary of the refusals and bad messages that the rate limit kept out of the log.
   *
   * @param counts their number per check code
   */
  record Omitted(Map<String, Long> counts) implements DeviceEvent {
    public Omitted {
      counts = Map.copyOf(counts);
    }
  }
}
