package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Objects;

/**
 * Messages between a coordinator and a device's message server, when that runs as a separate node.
 * The envelope in a {@link Pass} is encrypted for the device, so the server sees only its sender
 * and recipient.
 */
public sealed interface ServerProtocol extends WireMessage {

  /** Forwarding priority, highest first. */
  enum Urgency {
    /**
     * Status probes, log heads and configuration records. They are small or rare, and an unanswered
     * probe looks like a dead device.
     */
    PROBE,
    /** Messages of an attempt that devices have already voted for. */
    ATTEMPT,
    /** Messages that start an attempt. */
    NEW;

    private static boolean isSmall(DeviceProtocol message) {
      return message instanceof DeviceProtocol.Probe
          || message instanceof DeviceProtocol.Heads
          || message instanceof DeviceProtocol.AskLocks
          || message instanceof DeviceProtocol.AskSources
          || (message instanceof Enclosed carrier && carrier.asksForPauses())
          || message instanceof DeviceProtocol.NextRecord;
    }

    /** Returns the priority of a message to a device. */
    public static Urgency of(DeviceProtocol message) {
      if (isSmall(message)) {
        return PROBE;
      }
      return message instanceof DeviceProtocol.Prepare
              || message instanceof DeviceProtocol.PrepareUse
          ? NEW
          : ATTEMPT;
    }
  }

  /**
   * Asks the message server to forward an envelope to its device.
   *
   * @param request the 32-byte request id, or empty; used for the server's log and reply, and not
   *     forwarded
   * @param attempt counts from 1 per request; 0 if there is none
   * @param envelope encrypted for the device, as {@link SealedEnvelopeSerializer} writes it
   */
  record Pass(Octets request, int attempt, Urgency urgency, Octets envelope)
      implements ServerProtocol {
    /** Length of a request id, in bytes. */
    public static final int REQUEST_OCTETS = 32;

    /**
     * @throws IllegalArgumentException if the request id has another length
     */
    public Pass {
      Objects.requireNonNull(urgency, "urgency");
      Objects.requireNonNull(envelope, "envelope");
      if (request.length() != 0 && request.length() != REQUEST_OCTETS) {
        throw new IllegalArgumentException("request of " + request.length() + " bytes");
      }
    }

    /** Wraps an envelope, taking request, attempt and priority from its plaintext message. */
    public static Pass of(DeviceProtocol message, SealedEnvelope sealed) {
      Subject subject = Subject.of(message);
      return new Pass(
          subject.request(),
          subject.attempt(),
          Urgency.of(message),
          Octets.of(new SealedEnvelopeSerializer().toBinary(sealed)));
    }
  }

  /**
   * A {@link Pass} of a route, which the message server needs too. It replies with {@link
   * ServerState}.
   */
  record PassRoute(DeviceProtocol.RouteHop route, Pass pass) implements ServerProtocol {}

  /**
   * Reports that a message was not forwarded, because the queue is full or the sender is locked
   * out. The code is always {@link Refusal.Code#BUSY}, and it is not an answer from the device.
   */
  record TurnedAway(Octets request, int attempt, Refusal refusal) implements ServerProtocol {
    public TurnedAway {
      Objects.requireNonNull(request, "request");
      Objects.requireNonNull(refusal, "refusal");
    }
  }

  /**
   * Delivers the next configuration record. The server trusts the admin key's signature, not the
   * sender.
   *
   * @param record compact JWS
   */
  record ServerNextRecord(String record) implements ServerProtocol {}

  /** See {@link DeviceProtocol.NextRecords}. */
  record ServerNextRecords(long first, List<String> records) implements ServerProtocol {
    public ServerNextRecords {
      records = List.copyOf(records);
    }
  }

  /**
   * The reply to a probe, instead of {@link ServerState}, while the message server forwards nothing
   * because it cannot write its log (I7). It resumes automatically.
   */
  record ServerHalted(String reason) implements ServerProtocol {
    public ServerHalted {
      reason = Refusal.shown(reason, DeviceProtocol.Halted.MAX_REASON);
    }
  }

  /**
   * The status of a message server, sent after each probe that it forwards.
   *
   * @param head a recent head of its own log, for other nodes to record
   * @param waiting number of messages queued for the device
   * @param linked true if it is connected to its device
   * @param ring sequence number of its current configuration record
   * @param lockedOut the senders it has locked out
   */
  record ServerState(
      HeadStatement head,
      int waiting,
      boolean linked,
      long ring,
      List<DeviceProtocol.LockedOut> lockedOut)
      implements ServerProtocol {
    public ServerState {
      Objects.requireNonNull(head, "head");
      lockedOut = lockedOut.stream().limit(DeviceProtocol.DeviceState.MAX_LOCKED_OUT).toList();
    }
  }
}
