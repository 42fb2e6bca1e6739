package io.countersign.coordinator.internal.event;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A journal event of a request. Stored events must stay readable in every later release, so the
 * test resources hold a frozen sample of each version. Times ({@code at}) are seconds since 1970.
 */
public sealed interface RequestEvent {
  /** Maximum length of a reason in characters; a reason may name every device and agent. */
  int MAX_REASON = 8192;

  /**
   * The request was accepted and must not be lost (I6).
   *
   * @param signedRequest the requester's JWS
   * @param content the document, if the request's form is {@code content}
   */
  record Accepted(String signedRequest, @Nullable Octets content, long at)
      implements RequestEvent {}

  /**
   * All valid approvals at one device, stored when its quorum is complete or when a person
   * approves.
   *
   * @param approvals JWS from that device's agents
   */
  record ApprovalsGathered(String device, List<String> approvals, long at) implements RequestEvent {
    public ApprovalsGathered {
      approvals = List.copyOf(approvals);
    }
  }

  /** An agent declined permanently. */
  record AgentDeclined(String agent, String device, String reason, long at)
      implements RequestEvent {
    /** Truncates texts that an old journal may hold at full length. */
    public AgentDeclined {
      agent = Refusal.shown(agent, Refusal.MAX_CHECK);
      device = Refusal.shown(device, Refusal.MAX_CHECK);
      reason = Refusal.shown(reason, Refusal.MAX_DETAIL);
    }
  }

  /**
   * An approver refused, or withdrew their approval.
   *
   * @param act {@code refuse} or {@code withdraw}
   * @param until their approvals issued up to this time are void, in seconds since 1970; 0 if they
   *     had given none
   * @param evidence the JWS that their card signed
   */
  record Dissented(
      String agent, String device, String act, String reason, long until, String evidence, long at)
      implements RequestEvent {}

  /**
   * An attempt is about to start. It is stored before its number is used, so that no two attempts
   * share a number.
   *
   * @param attempt counts from 1
   * @param mode {@code parallel} or {@code serial}
   * @param signers device indices, ascending
   * @param order the signers in the order of the serial chain
   * @param header hash of the session header
   */
  record AttemptPlanned(
      int attempt,
      String mode,
      Octets keyId,
      int epoch,
      int row,
      List<Integer> signers,
      List<Integer> order,
      Octets header,
      long at)
      implements RequestEvent {
    public AttemptPlanned {
      signers = List.copyOf(signers);
      order = List.copyOf(order);
    }
  }

  /**
   * An attempt failed.
   *
   * @param reason one sentence that names the devices
   * @param excluded devices that this request never uses again
   */
  record AttemptFailed(int attempt, String reason, List<Exclusion> excluded, long at)
      implements RequestEvent {
    public AttemptFailed {
      reason = Refusal.shown(reason, MAX_REASON);
      excluded = List.copyOf(excluded);
    }
  }

  /**
   * The request has its one signature. This is the commit point (I6): nothing logs, stores or
   * returns the signature before it, and only {@link Signed} can follow. Created only from a
   * verified {@link io.countersign.protocol.thresholdrsa.Signature} (I4).
   *
   * @param signature for a slice, those of its entries, one after another
   * @param partials the values of a parallel attempt, or a slice's statements; otherwise empty
   * @param hops the values of a serial attempt, in order; otherwise empty
   * @param ringRecord sequence number of the configuration record under which it was checked
   * @param refused the standing refusals of the request, or of its batch or grant, for the log
   */
  record Combined(
      int attempt,
      Octets header,
      Octets signature,
      List<DeviceProtocol.Vote> votes,
      List<Partial> partials,
      List<DeviceProtocol.Hop> hops,
      long ringRecord,
      List<String> refused,
      long at)
      implements RequestEvent {
    public Combined {
      votes = List.copyOf(votes);
      partials = List.copyOf(partials);
      hops = List.copyOf(hops);
      refused = List.copyOf(refused);
    }
  }

  /**
   * The signature is released: it is logged, and a certificate or CRL is in the CA database. After
   * {@link Combined}, the votes and values are stored only there. Journals up to release 0.8.0 have
   * this event alone.
   *
   * @param partials the values of a parallel attempt; otherwise empty
   * @param hops the values of a serial attempt, in order; otherwise empty
   * @param line the audit log line of the handout, without line feed; empty in version 1
   * @param statement the {@link io.countersign.protocol.offline.LineStatement} of the coordinator
   *     that logged the line; empty in versions 1 and 2, when a ring had only one coordinator
   */
  record Signed(
      int attempt,
      Octets header,
      Octets signature,
      List<DeviceProtocol.Vote> votes,
      List<Partial> partials,
      List<DeviceProtocol.Hop> hops,
      String line,
      String statement,
      long at)
      implements RequestEvent {
    public Signed {
      votes = List.copyOf(votes);
      partials = List.copyOf(partials);
      hops = List.copyOf(hops);
    }

    /** Returns a copy with the devices' votes and values. */
    Signed with(Combined made) {
      return new Signed(
          attempt,
          header,
          signature,
          made.votes(),
          made.partials(),
          made.hops(),
          line,
          statement,
          at);
    }
  }

  /**
   * The request is a use of a batch or grant, whose approvals count for it. Stored together with
   * {@link Accepted}.
   *
   * @param mandate the JWS of the batch's or grant's request
   * @param content the mandate's content if it is short; otherwise empty, and only in the mandate's
   *     own events
   * @param slot counts from 0
   */
  record Covered(String mandate, Octets content, int slot, long at) implements RequestEvent {}

  /**
   * The request is the order for a slice of its batch. Stored together with {@link Covered}.
   *
   * @param entries the JSON of each entry's request
   */
  record Sliced(List<Octets> entries, long at) implements RequestEvent {
    public Sliced {
      entries = List.copyOf(entries);
    }

    public static Sliced of(Slice slice, long at) {
      return new Sliced(
          slice.entries().stream().map(one -> Octets.of(Json.write(one))).toList(), at);
    }

    public Slice slice() {
      return new Slice(
          entries.stream()
              .map(json -> Json.read("request", json.toByteArray(), SigningRequest.class))
              .toList());
    }
  }

  /**
   * A slot of this grant was given to a document, or an entry of this batch was signed.
   *
   * @param document identifies what the slot is for
   */
  record SlotUsed(int slot, String document, long at) implements RequestEvent {}

  /**
   * The requester ended this batch or grant. {@link Failed} follows.
   *
   * @param statement the requester's JWS, which devices take as a veto
   */
  record MandateEnded(String statement, long at) implements RequestEvent {}

  /** A card answered a device's unlock offer. Only that device can read it, until it restarts. */
  record AnswerGiven(
      String device, String agent, Octets offer, Octets ephemeral, Octets sealed, long at)
      implements RequestEvent {}

  /**
   * A device judged the answers that it was sent.
   *
   * @param again the agents whose answers are void
   * @param open true if this unlock request has taken effect there
   */
  record AnswersChecked(
      String device, List<String> counted, List<String> again, boolean open, long at)
      implements RequestEvent {
    public AnswersChecked {
      counted = List.copyOf(counted);
      again = List.copyOf(again);
    }
  }

  /** This unlock request has opened all its devices. {@link Expired} follows. */
  record Unlocked(long at) implements RequestEvent {}

  /**
   * A key has consented to this configuration record.
   *
   * @param index the consent's place among those that follow the record, from 0
   */
  record Consented(int index, Octets proof, long at) implements RequestEvent {}

  /** The request will not be signed. */
  record Failed(String reason, long at) implements RequestEvent {
    /** Truncates a reason that an old journal may hold at full length. */
    public Failed {
      reason = Refusal.shown(reason, MAX_REASON);
    }
  }

  /**
   * The request's validity ended before it was signed, or a batch or unlock request is completed.
   */
  record Expired(long at) implements RequestEvent {}

  /**
   * A partial signature, signed with the device's identity key.
   *
   * @param device index in the key
   */
  record Partial(int device, Octets y, Octets signature) {}

  /**
   * A device that is permanently excluded from a request.
   *
   * @param device index in the key
   * @param check the failed check
   * @param culprit true if it gave a wrong value, which the coordinator verified; false if it
   *     refuses the request
   */
  record Exclusion(int device, String check, boolean culprit) {
    /** Truncates a check that an old journal may hold at full length. */
    public Exclusion {
      check = Refusal.shown(check, Refusal.MAX_CHECK);
    }
  }
}
