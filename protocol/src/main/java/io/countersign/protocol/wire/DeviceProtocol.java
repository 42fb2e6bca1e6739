package io.countersign.protocol.wire;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Messages between a coordinator and a signing device.
 *
 * <p>An attempt starts with {@link Prepare} / {@link Voted} at every signer. Then comes {@link
 * SignPartially} / {@link PartiallySigned} at all signers at once (parallel mode), or {@link
 * SignHop} / {@link HopSigned} at each in turn (serial mode). Only if the resulting signature is
 * invalid does the coordinator send {@link Prove} or {@link ProveHop}, answered by {@link Proved}.
 * Every request is idempotent and may be answered with {@link Refused}.
 *
 * <p>{@code request} is always the 32-byte request id, and {@code header} the 32-byte hash H of the
 * session header.
 */
public sealed interface DeviceProtocol extends WireMessage
    permits DeviceProtocol.Prepare,
        DeviceProtocol.PrepareUse,
        DeviceProtocol.Voted,
        DeviceProtocol.SignPartially,
        DeviceProtocol.DecryptPartially,
        DeviceProtocol.PartiallySigned,
        DeviceProtocol.SignHop,
        DeviceProtocol.HopSigned,
        DeviceProtocol.RouteHop,
        DeviceProtocol.RoutedHop,
        DeviceProtocol.RoutedPartial,
        DeviceProtocol.RoutedRefusal,
        DeviceProtocol.Prove,
        DeviceProtocol.ProveEntry,
        DeviceProtocol.ProveHop,
        DeviceProtocol.Proved,
        DeviceProtocol.Veto,
        DeviceProtocol.Vetoed,
        DeviceProtocol.Revoke,
        DeviceProtocol.Revoked,
        DeviceProtocol.AskCrl,
        DeviceProtocol.ShowCrl,
        DeviceProtocol.ShowExpired,
        DeviceProtocol.CrlKnown,
        DeviceProtocol.Refused,
        DeviceProtocol.Heads,
        DeviceProtocol.HeadTold,
        DeviceProtocol.NextRecord,
        DeviceProtocol.NextRecords,
        DeviceProtocol.AskRecord,
        DeviceProtocol.Reshare,
        DeviceProtocol.Rehearse,
        DeviceProtocol.Rehearsed,
        DeviceProtocol.AskLocks,
        DeviceProtocol.Locks,
        DeviceProtocol.AskSources,
        DeviceProtocol.Sources,
        DeviceProtocol.Unlock,
        DeviceProtocol.Relock,
        DeviceProtocol.Unlocking,
        DeviceProtocol.Probe,
        DeviceProtocol.Halted,
        DeviceProtocol.DeviceState,
        Enclosed {

  /** A device's contribution to one attempt: a vote, partial signature, hop or proof. */
  interface Act {
    /** Returns the 32-byte request id. */
    Octets request();

    int attempt();
  }

  /**
   * The parameters of one signing attempt. The device derives the rest of the session header
   * itself.
   *
   * @param attempt counts from 1 per request
   * @param mode {@code parallel} or {@code serial}
   * @param keyId 32-byte id of the sharing's public record
   * @param epoch the epoch of that public record
   * @param row row of the perfect hash family, from 0
   * @param signers device indices in the key, strictly ascending
   */
  record Plan(int attempt, String mode, Octets keyId, int epoch, int row, List<Integer> signers) {
    public Plan {
      signers = List.copyOf(signers);
    }
  }

  /**
   * Asks a device to check a request and vote for the attempt.
   *
   * @param signedRequest the requester's JWS
   * @param content the document, if the request's form is {@code content}
   * @param header H as the coordinator computed it; the device recomputes and compares it
   * @param approvals JWS approvals from this device's agents
   */
  record Prepare(
      Octets request,
      String signedRequest,
      @JsonSetter(nulls = Nulls.SET) @Nullable Octets content,
      Plan plan,
      Octets header,
      List<String> approvals)
      implements DeviceProtocol {
    public Prepare {
      approvals = List.copyOf(approvals);
    }
  }

  /**
   * A {@link Prepare} for a request under a batch or grant. Sent only if every node reads format
   * version 3.
   *
   * @param prepare its approvals are those of the batch or grant
   */
  record PrepareUse(Prepare prepare, Use use) implements DeviceProtocol {}

  /**
   * A device's irrevocable vote to sign this document with this key and algorithm.
   *
   * @param device index in the key
   * @param signature identity signature over {@code Enc("countersign/vote", H, i)}; for an Ed25519
   *     key, a signature and then the nonce commitment that it covers
   */
  record Voted(Octets request, int attempt, Octets header, int device, Octets signature)
      implements DeviceProtocol, Act {}

  /** One signer's vote, as forwarded to the other signers. */
  record Vote(int device, Octets signature) {}

  /** Asks for a partial signature. Carries the votes of all t signers. */
  record SignPartially(Octets request, int attempt, Octets header, List<Vote> votes)
      implements DeviceProtocol {
    public SignPartially {
      votes = List.copyOf(votes);
    }
  }

  /**
   * A {@link SignPartially} for a request of purpose {@code unwrap}. The {@link PartiallySigned}
   * that answers it holds a sealed partial decryption. Sent only if every node reads format version
   * 3.
   *
   * @param content the request's document again, since a device keeps only its digest
   */
  record DecryptPartially(SignPartially release, Octets content) implements DeviceProtocol {}

  /**
   * A device's partial signature.
   *
   * @param y the partial signature, as long as the modulus
   * @param signature identity signature over {@code Enc("countersign/partial", H, i, y)}
   */
  record PartiallySigned(
      Octets request, int attempt, Octets header, int device, Octets y, Octets signature)
      implements DeviceProtocol, Act {}

  /**
   * One device's step (hop) in serial signing.
   *
   * @param device index in the key
   * @param y the hop's output, as long as the modulus
   * @param proof the proof of correctness, c || z; empty if none is required
   * @param signature identity signature over {@code Enc("countersign/hop", H, q, i, y_in, y_q, c,
   *     z)}
   */
  record Hop(int device, Octets y, Octets proof, Octets signature) {}

  /** Asks for the next hop. Carries the votes of all t signers and all earlier hops in order. */
  record SignHop(Octets request, int attempt, Octets header, List<Vote> votes, List<Hop> earlier)
      implements DeviceProtocol {
    public SignHop {
      votes = List.copyOf(votes);
      earlier = List.copyOf(earlier);
    }
  }

  record HopSigned(Octets request, int attempt, Octets header, Hop hop)
      implements DeviceProtocol, Act {}

  /**
   * Lets a device take one {@link SignHop} or {@link SignPartially} from the signer before it, and
   * has it send one to the signer after it. It has no reply of its own. Sent only to devices with a
   * separate message server that announce format version 4.
   *
   * @param previous a device's name; empty if the coordinator will ask
   * @param next a device's name; empty if the result goes only to the coordinator
   */
  record RouteHop(Octets request, int attempt, String previous, String next)
      implements DeviceProtocol {}

  /**
   * A hop on a route. It repeats its input, which the coordinator may not have seen.
   *
   * @param passedOn true if it was sent to the next signer too
   */
  record RoutedHop(List<Hop> earlier, HopSigned signed, boolean passedOn)
      implements DeviceProtocol {
    public RoutedHop {
      earlier = List.copyOf(earlier);
    }
  }

  /**
   * A partial signature of the additive chain, whose device has sent the {@link SignPartially} on
   * to the next signer. That one needs no earlier value.
   */
  record RoutedPartial(PartiallySigned signed) implements DeviceProtocol {}

  /** A refusal of the hops that the previous signer sent, with those hops. */
  record RoutedRefusal(List<Hop> earlier, Refused refused) implements DeviceProtocol {
    public RoutedRefusal {
      earlier = List.copyOf(earlier);
    }
  }

  /**
   * Asks for a proof that the device's partial signature is correct. Sent only after combining
   * failed.
   */
  record Prove(Octets request, int attempt, Octets header) implements DeviceProtocol {}

  /** A {@link Prove} for a slice's entry with this index, from 0. */
  record ProveEntry(Prove prove, int entry) implements DeviceProtocol {}

  /**
   * Asks for the proof of the next-to-last hop, which is first sent without one. Carries the
   * earlier hops again.
   */
  record ProveHop(Octets request, int attempt, Octets header, List<Hop> earlier)
      implements DeviceProtocol {
    public ProveHop {
      earlier = List.copyOf(earlier);
    }
  }

  /**
   * A device's proof of correctness.
   *
   * @param proof challenge and response, c || z
   */
  record Proved(Octets request, int attempt, Octets header, int device, Octets proof)
      implements DeviceProtocol, Act {}

  /**
   * Forwards a person's refusal of a request whose key allows a veto, or the end of a batch or
   * grant. The device answers with {@link Vetoed}, or with {@link Refused} for attempt 0. Sent only
   * to devices that read format version 3.
   *
   * @param signedRequest the requester's JWS
   * @param dissent the person's JWS, for any one of the devices that they serve; or the requester's
   *     statement that ends a batch or grant
   */
  record Veto(Octets request, String signedRequest, String dissent) implements DeviceProtocol {}

  /**
   * Confirms that a veto is in the device's log, and that the device refuses the request from now
   * on.
   *
   * @param device name of the device
   */
  record Vetoed(Octets request, String device) implements DeviceProtocol {}

  /**
   * Forwards a principal's revocation of a delegation. The device answers with {@link Revoked}, or
   * with {@link Refused} for the certificate's id and attempt 0. Sent only in a ring whose records
   * have version 3.
   *
   * @param certificate the 32-byte id of the delegation certificate
   * @param revocation the principal's JWS
   */
  record Revoke(Octets certificate, String revocation) implements DeviceProtocol {}

  /**
   * Confirms that a revocation is in the device's log, or that its certificate has ended.
   *
   * @param device name of the device
   */
  record Revoked(Octets certificate, String device) implements DeviceProtocol {}

  /**
   * Asks what a device knows of a key's CRLs. It answers this and the next two with {@link
   * CrlKnown}. They are sent only to a device that announces format version 4.
   *
   * @param from position of the first revocation to list, from 0
   */
  record AskCrl(long id, String key, int from, int limit) implements DeviceProtocol {}

  /**
   * One piece of a CRL that the key has signed, for a device that does not know it.
   *
   * @param index from 0; the pieces come in order
   */
  record ShowCrl(long id, String key, int index, int count, Octets piece)
      implements DeviceProtocol {
    public static final int PIECE_BYTES = 512 * 1024;

    /** Enough for the largest CRL and its signature. */
    public static final int MAX_PIECES = 17;
  }

  /** Revoked certificates of the key that have expired, so that a CRL may leave them out. */
  record ShowExpired(long id, String key, List<Octets> certificates) implements DeviceProtocol {
    public static final int MAX_CERTIFICATES = 256;

    public ShowExpired {
      certificates = List.copyOf(certificates);
    }
  }

  /**
   * What a device knows of a key's CRLs.
   *
   * @param number the highest CRL number in decimal, or -1
   * @param digest SHA-256 of that CRL's signed part, or empty
   * @param count the number of revocations
   * @param entries those that were asked for, each as {@code SERIAL:TIME:REASON}
   */
  record CrlKnown(long id, String number, Octets digest, int count, List<String> entries)
      implements DeviceProtocol {
    public static final int MAX_ENTRIES = 5_000;

    public CrlKnown {
      entries = entries.stream().limit(MAX_ENTRIES).toList();
    }
  }

  /** Wraps a case of an internal sealed type, for a peer that announces format version 5. */
  static DeviceProtocol enclose(Object message) {
    return new Enclosed(message.getClass().getSimpleName(), Octets.of(Wire.encode(message)));
  }

  /** Undoes {@link #enclose}. Returns empty for any other message, and for a malformed one. */
  static <T> Optional<T> enclosed(WireMessage message, Class<T> sealed) {
    try {
      return message instanceof Enclosed carrier
          ? Optional.of(Wire.decodeCase(sealed, carrier.type(), carrier.payload()))
          : Optional.empty();
    } catch (WireException malformed) {
      return Optional.empty();
    }
  }

  /**
   * A device's refusal of a message about this request and attempt.
   *
   * @param device name of the refusing device
   */
  record Refused(Octets request, int attempt, String device, Refusal refusal)
      implements DeviceProtocol {}

  /**
   * Passes other nodes' log heads to the device and asks for its own.
   *
   * @param heads the latest known heads, up to {@link HeadStatement#MOST}
   */
  record Heads(List<HeadStatement> heads) implements DeviceProtocol {
    public Heads {
      heads = heads.stream().limit(HeadStatement.MOST).toList();
    }
  }

  /** A recent head of the device's log, for other nodes to record. */
  record HeadTold(HeadStatement head) implements DeviceProtocol {}

  /**
   * Delivers the next configuration record. The device trusts the admin key's signature, not the
   * sender. There is no reply; {@link DeviceState} shows which record the device has applied.
   *
   * @param record compact JWS
   */
  record NextRecord(String record) implements DeviceProtocol {}

  /**
   * Consecutive configuration records, each to be applied like a {@link NextRecord}. Sent only to a
   * node that is behind and announces format version 4, or to a coordinator that asked for them.
   *
   * @param first the sequence number of the first
   */
  record NextRecords(long first, List<String> records) implements DeviceProtocol {
    public NextRecords {
      records = List.copyOf(records);
    }
  }

  /**
   * Asks for a configuration record that the coordinator lacks. The device answers with {@link
   * NextRecord} or {@link Refused}. Sent only to a device that announces format version 4.
   */
  record AskRecord(long sequence) implements DeviceProtocol {}

  /**
   * A request or reply of a resharing run. Sent only in a ring whose records have version 3.
   *
   * @param type the name of the enclosed message, such as {@code Deal}
   * @param payload that message, in CBOR
   */
  record Reshare(String type, Octets payload) implements DeviceProtocol {}

  /** Asks for the proof of a share. Sent only to a device that reads records of version 3. */
  record Rehearse(Question question) implements DeviceProtocol {}

  /** The reply to {@link Rehearse}. */
  record Rehearsed(Answer answer) implements DeviceProtocol {}

  /**
   * Asks for the state of the shares that the device's agents lock. Sent only if the record, of
   * version 3, locks a key or has done so.
   *
   * @param known ids of the offers that the sender already has
   */
  record AskLocks(List<Octets> known) implements DeviceProtocol {
    public AskLocks {
      known = known.stream().limit(DeviceState.MAX_KEYS).toList();
    }
  }

  /** The reply to {@link AskLocks}: one entry per key that is locked or about to be. */
  record Locks(List<LockState> keys) implements DeviceProtocol {
    public Locks {
      keys = keys.stream().limit(DeviceState.MAX_KEYS).toList();
    }
  }

  /**
   * Asks a guarded device when it last heard each heartbeat source, for monitoring. Sent only if it
   * reads records of version 3.
   */
  record AskSources() implements DeviceProtocol {}

  /** The reply to {@link AskSources}. No decision depends on it. */
  record Sources(List<SourceSilence> sources) implements DeviceProtocol {
    private static final int MAX_SOURCES = 256;

    public Sources {
      sources = sources.stream().limit(MAX_SOURCES).toList();
    }
  }

  /**
   * One heartbeat source of a device.
   *
   * @param millis time since its last accepted heartbeat, or since the guard began to listen
   */
  record SourceSilence(String source, long millis) {
    public SourceSilence {
      source = Refusal.shown(source, DeviceState.MAX_TEXT);
    }
  }

  /**
   * Gives the device its agents' answers for a request, as they arrive and again before {@link
   * Prepare}. The device keeps them in memory, and replies with {@link Unlocking}.
   *
   * @param request for the entries of a batch, the batch's id
   * @param content the document of a request of purpose {@code unlock}; otherwise empty
   * @param approvals those of such a request at this device; otherwise none
   */
  record Unlock(
      Octets request,
      String signedRequest,
      Octets content,
      List<String> approvals,
      List<UnlockAnswer> answers)
      implements DeviceProtocol {
    public Unlock {
      approvals = List.copyOf(approvals);
      answers = List.copyOf(answers);
    }
  }

  /**
   * Tells the device that a request has ended, so that it drops the answers. It replies with an
   * empty {@link Unlocking}.
   */
  record Relock(Octets request) implements DeviceProtocol {}

  /**
   * The answers that a device holds for a request.
   *
   * @param need the number of answers that open the share; 0 if none is needed
   * @param counted the approvers whose answers count
   * @param again the approvers whose answers are void or wrong
   * @param offer the offer that further cards must answer, if it is not the current one; else empty
   * @param open true once a request of purpose {@code unlock} has taken effect here
   * @param problem the reasons for {@code again}, or why the message had no effect; usually empty
   */
  record Unlocking(
      Octets request,
      int need,
      List<String> counted,
      List<String> again,
      String offer,
      boolean open,
      String problem)
      implements DeviceProtocol {
    public Unlocking {
      counted = LockState.names(counted);
      again = LockState.names(again);
      problem = Refusal.shown(problem, Refusal.MAX_DETAIL);
    }

    /** Returns a reply that lists no answers. */
    public static Unlocking none(Octets request, String problem) {
      return new Unlocking(request, 0, List.of(), List.of(), "", false, problem);
    }
  }

  /** Asks for the device's status. */
  record Probe(long id) implements DeviceProtocol {}

  /**
   * The reply to a probe, instead of {@link DeviceState}, while the device is halted because it
   * cannot write its log (I7). It resumes automatically.
   *
   * @param reason such as {@code its log cannot be written (No space left on device)}
   */
  record Halted(long id, String device, String reason) implements DeviceProtocol {
    /** Maximum length of the reason, in characters. Longer ones are truncated. */
    public static final int MAX_REASON = 256;

    public Halted {
      device = Refusal.shown(device, DeviceState.MAX_TEXT);
      reason = Refusal.shown(reason, MAX_REASON);
    }
  }

  /**
   * A sender that a device has locked out.
   *
   * @param sender the sender's name
   * @param times number of lock-outs so far; each lasts twice as long as the previous one
   * @param leftMillis remaining duration
   */
  record LockedOut(String sender, int times, long leftMillis) {
    public LockedOut {
      sender = Refusal.shown(sender, DeviceState.MAX_TEXT);
    }
  }

  /**
   * The number of alarms of one kind that a device has raised.
   *
   * @param event the alarm's name, such as {@code missing-beats}
   * @param severity {@code notice}, {@code warning} or {@code critical}
   * @param count occurrences since the process started
   */
  record AlarmCount(String event, String severity, long count) {
    public AlarmCount {
      event = Refusal.shown(event, DeviceState.MAX_TEXT);
      severity = Refusal.shown(severity, DeviceState.MAX_TEXT);
    }
  }

  /**
   * The status of a device.
   *
   * @param keys {@code name/family} of each share that is usable now
   * @param engine name of the exponentiation engine in use
   * @param eraseGuarantee false is shown as "no erase guarantee"
   * @param ring sequence number of its current configuration record
   * @param ringHash SHA-256 of that record's payload
   * @param logRecords number of entries in its log
   * @param logHead SHA-256 of its log's last line
   * @param inFlight computations running or queued
   * @param capacity computations it accepts before it answers Busy
   * @param residentBytes resident memory of the process
   * @param silentMillis time since its guard last heard enough heartbeat sources; -1 without a
   *     guard
   * @param lockedOut the senders it has locked out
   * @param alarms alarms raised since the process started
   */
  record DeviceState(
      long id,
      String device,
      List<String> keys,
      String engine,
      boolean eraseGuarantee,
      long ring,
      Octets ringHash,
      long logRecords,
      Octets logHead,
      int inFlight,
      int capacity,
      long residentBytes,
      long silentMillis,
      List<LockedOut> lockedOut,
      List<AlarmCount> alarms)
      implements DeviceProtocol {
    /** Maximum length of a string, in characters. Longer ones are truncated. */
    public static final int MAX_TEXT = 64;

    /** Maximum number of keys listed. Further ones are dropped. */
    public static final int MAX_KEYS = 256;

    /** Maximum number of alarm kinds listed. */
    public static final int MAX_ALARMS = 32;

    /** Maximum number of locked-out senders listed. */
    public static final int MAX_LOCKED_OUT = 64;

    public DeviceState {
      lockedOut = lockedOut.stream().limit(MAX_LOCKED_OUT).toList();
      alarms = alarms.stream().limit(MAX_ALARMS).toList();
      device = Refusal.shown(device, MAX_TEXT);
      keys = keys.stream().limit(MAX_KEYS).map(key -> Refusal.shown(key, MAX_TEXT)).toList();
      engine = Refusal.shown(engine, MAX_TEXT);
    }

    /** Returns a copy with no keys, for a device whose shares must not be used. */
    public DeviceState withoutKeys() {
      return new DeviceState(
          id,
          device,
          List.of(),
          engine,
          eraseGuarantee,
          ring,
          ringHash,
          logRecords,
          logHead,
          inFlight,
          capacity,
          residentBytes,
          silentMillis,
          lockedOut,
          alarms);
    }

    /** Returns a copy with the given locked-out senders. */
    public DeviceState lockingOut(List<LockedOut> senders) {
      return new DeviceState(
          id,
          device,
          keys,
          engine,
          eraseGuarantee,
          ring,
          ringHash,
          logRecords,
          logHead,
          inFlight,
          capacity,
          residentBytes,
          silentMillis,
          senders,
          alarms);
    }
  }
}
