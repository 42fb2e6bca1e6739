package io.countersign.device.internal.server;

import io.countersign.device.DeviceLimits;
import io.countersign.device.MessageServerSetup;
import io.countersign.device.internal.admission.LockOutTracker;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.wire.Opening;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.ServerProtocol.Pass;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.Subject;
import io.countersign.protocol.wire.WireException;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides which messages a message server forwards to its device. The server cannot read them, so
 * it trusts the sender's labels only within limits. All but probes are logged, so senders are also
 * rate-limited to protect the disk (I8). Not thread-safe.
 */
public final class ForwardingCheck {
  /**
   * Burst limit per sender: two messages (vote and partial signature) for each request that a
   * device can keep open. The sustained rate is the device's queue size per second. That is faster
   * than people approve, and limits a flood to about 7 GB of log per day.
   */
  public static final int BURST = 2 * DeviceLimits.DEFAULT.openRequests();

  public static final int PER_SECOND = DeviceLimits.DEFAULT.messagesInWork();

  /**
   * Burst limit for probes, which are not logged. A coordinator sends two per second, and log
   * checkpoints every ten seconds.
   */
  public static final int PROBE_BURST = 100;

  public static final int PROBES_PER_SECOND = 20;

  private final RateLimiter recorded = new RateLimiter(BURST, PER_SECOND);
  private final RateLimiter probes = new RateLimiter(PROBE_BURST, PROBES_PER_SECOND);

  /** An extra allowance for stops, which a flood of attempts cannot use up. */
  private final RateLimiter stops = new RateLimiter(PROBE_BURST, PROBES_PER_SECOND);

  private final MessageServerSetup setup;
  private final LockOutTracker lockOuts;
  private final DeviceQueue line;
  private final String device;

  public ForwardingCheck(MessageServerSetup setup, LockOutTracker lockOuts, DeviceQueue line) {
    this.setup = setup;
    this.lockOuts = lockOuts;
    this.line = line;
    this.device = DeviceQueue.deviceOf(setup);
  }

  /**
   * Unwraps the inner envelope and determines its urgency.
   *
   * @throws WireException attributed to this sender, if the inner envelope is malformed or names
   *     another sender or device
   */
  public DeviceQueue.Waiting read(String from, Pass message, Duration now) {
    SealedEnvelope inner = inner(from, message);
    Urgency urgency = line.effectiveUrgency(from, message.urgency(), inner);
    if (urgency == Urgency.PROBE && probes.timeUntilToken(from, now).isZero()) {
      probes.spend(from, now);
      return new DeviceQueue.Waiting(from, urgency, Subject.NONE, inner);
    }
    Subject about = new Subject(message.request(), message.attempt());
    return new DeviceQueue.Waiting(
        from, urgency == Urgency.PROBE ? Urgency.ATTEMPT : urgency, about, inner);
  }

  /**
   * Parses the inner envelope, and checks the only fields a relay can: its sender and recipient.
   */
  private SealedEnvelope inner(String from, Pass message) {
    try {
      SealedEnvelope inner = SealedEnvelopeSerializer.read(message.envelope().toByteArray());
      Opening claimed = Opening.claimedIn(inner);
      if (!claimed.from().equals(from) || !claimed.to().equals(device)) {
        throw new WireException(
            "server:address",
            "the inner envelope is from '%s' for '%s', the outer from %s for the server of %s"
                .formatted(
                    Name.printable(claimed.from()), Name.printable(claimed.to()), from, device));
      }
      return inner;
    } catch (WireException e) {
      throw e.sentBy(from);
    }
  }

  /**
   * Returns the refusal if the message cannot be forwarded now; otherwise charges the rate limit.
   */
  public Optional<Refusal> refusal(DeviceQueue.Waiting next, Duration now) {
    if (next.urgency() != Urgency.PROBE) {
      Optional<Refusal> out = lockOuts.refusal(setup.name(), next.from(), now);
      if (out.isPresent()) {
        return out;
      }
    }
    Optional<String> full = line.reasonIfFull(next);
    if (full.isPresent()) {
      return Optional.of(busy(full.get(), setup.limits().retryAfter()));
    }
    if (next.urgency() == Urgency.PROBE) {
      return Optional.empty();
    }
    if (next.isStop() && stops.timeUntilToken(next.from(), now).isZero()) {
      stops.spend(next.from(), now);
      return Optional.empty();
    }
    Duration timeUntilToken = recorded.timeUntilToken(next.from(), now);
    if (timeUntilToken.isZero()) {
      recorded.spend(next.from(), now);
      return Optional.empty();
    }
    String reason =
        "has reached its limit of %d messages from %s in a burst, then %d a second"
            .formatted(BURST, next.from(), PER_SECOND);
    Duration least = setup.limits().retryAfter();
    return Optional.of(busy(reason, timeUntilToken.compareTo(least) < 0 ? least : timeUntilToken));
  }

  /** Returns the refusal of a message that gave way to a stop. */
  public Refusal displaced() {
    return busy("forwards a message that stops signing first", setup.limits().retryAfter());
  }

  private Refusal busy(String reason, Duration retryAfter) {
    return Refusal.busy(setup.name() + " " + reason, retryAfter.toMillis());
  }
}
