package io.countersign.device.internal.server;

import io.countersign.device.DeviceLimits;
import io.countersign.device.DeviceLink;
import io.countersign.device.MessageServerSetup;
import io.countersign.device.internal.admission.SenderQuota;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.Subject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A message server's FIFO queue to its device, bounded in total and per sender. One message at a
 * time is on the link. A slot is reserved before the message is logged and freed once it is sent.
 * Not thread-safe.
 */
public final class DeviceQueue {
  /** Divisor for the part of the queue that is reserved for attempts in progress. */
  private static final int KEPT_FOR_ATTEMPTS = 4;

  /** Extra slots for probes, so that a full queue does not look like a dead device. */
  private static final int KEPT_FOR_PROBES = 8;

  /** Extra slots for messages that stop signing, beyond those for probes. */
  private static final int KEPT_FOR_STOPS = 8;

  /** The most messages of attempts behind which a stop waits. */
  private static final int SHORT_QUEUE = 8;

  /** Size limit of a probe. It fits the largest message of log checkpoints, with a margin. */
  public static final int PROBE_BYTES_MAX = 12 * 1024;

  /** Maximum of queued probes per sender. */
  public static final int PROBES_MAX = KEPT_FOR_PROBES / 2;

  private final DeviceLink link;
  private final DeviceLimits limits;
  private final SenderQuota places;
  private final Map<String, Integer> probes = new HashMap<>();
  private final Queue<Waiting> recorded = new ArrayDeque<>();
  private final RateLimiter displacements = new RateLimiter(1, 1);
  private @Nullable Waiting onLink;

  /**
   * A message for the device.
   *
   * @param from its sender
   * @param about the request and attempt that the sender says it concerns
   */
  public record Waiting(String from, Urgency urgency, Subject about, SealedEnvelope message) {
    /** Returns true for a message that stops signing: no other has an id but no attempt. */
    public boolean isStop() {
      return about.request().length() > 0 && about.attempt() == 0;
    }

    private long bytes() {
      return InboundBudget.cost(message);
    }
  }

  public DeviceQueue(DeviceLink link, Ring ring, DeviceLimits limits) {
    this.link = link;
    this.limits = limits;
    this.places = new SenderQuota(ring, "waiting");
  }

  /** Returns the number of messages that are queued or on the link. */
  public int waiting() {
    return places.messages();
  }

  /**
   * Returns the urgency that the sender claims, but downgrades a probe that is too large or one too
   * many. Such a message is a configuration record, or an attempt to jump the queue.
   */
  Urgency effectiveUrgency(String from, Urgency claimed, SealedEnvelope message) {
    boolean few = probes.getOrDefault(from, 0) < PROBES_MAX;
    return claimed != Urgency.PROBE || (few && message.length() <= PROBE_BYTES_MAX)
        ? claimed
        : Urgency.ATTEMPT;
  }

  /** Returns the reason why the message does not fit; empty if it fits. */
  public Optional<String> reasonIfFull(Waiting next) {
    int messages = limits.messagesInWork();
    int bytes = limits.octetsInWork();
    if (next.urgency() == Urgency.PROBE) {
      messages += KEPT_FOR_PROBES;
    } else if (next.isStop()) {
      messages += KEPT_FOR_PROBES + KEPT_FOR_STOPS;
    } else if (next.urgency() == Urgency.NEW) {
      messages -= messages / KEPT_FOR_ATTEMPTS;
      bytes -= bytes / KEPT_FOR_ATTEMPTS;
    }
    return places.reasonIfFull(next.from(), next.bytes(), messages, bytes);
  }

  /** Reserves a slot for a message that will be {@link #add added} once it is logged. */
  public void reserve(Waiting next) {
    places.take(next.from(), next.bytes());
    if (next.urgency() == Urgency.PROBE) {
      probes.merge(next.from(), 1, Integer::sum);
    }
  }

  /**
   * Removes and returns the sender's messages of attempts, if many would delay this stop. They
   * cannot be sent after it, because the device would reject them as replays. It happens at most
   * once a second, so that a stream of stops cannot starve signing.
   */
  public List<Waiting> displacedBy(Waiting stop, Duration now) {
    Predicate<Waiting> ofAttempt =
        one -> one.from().equals(stop.from()) && one.about().attempt() > 0;
    List<Waiting> ahead = recorded.stream().filter(ofAttempt).toList();
    if (ahead.size() <= SHORT_QUEUE || !displacements.timeUntilToken(stop.from(), now).isZero()) {
      return List.of();
    }
    displacements.spend(stop.from(), now);
    recorded.removeIf(ofAttempt);
    ahead.forEach(this::free);
    return ahead;
  }

  public void add(Waiting next) {
    recorded.add(next);
  }

  /**
   * Starts sending the next message.
   *
   * @return completes when the message is sent or lost, after which the caller calls {@link #sent};
   *     empty if the queue is empty or the link is busy
   */
  public Optional<CompletionStage<Boolean>> next() {
    if (onLink != null || recorded.isEmpty()) {
      return Optional.empty();
    }
    Waiting next = recorded.remove();
    onLink = next;
    return Optional.of(link.send(next.message()));
  }

  /** Frees the slot of the message on the link. If it was lost, its sender will time out. */
  public void sent() {
    if (onLink != null) {
      free(onLink);
      onLink = null;
    }
  }

  private void free(Waiting gone) {
    places.freeBytes(gone.from(), gone.bytes());
    places.freeSlot(gone.from());
    if (gone.urgency() == Urgency.PROBE) {
      probes.merge(gone.from(), -1, Integer::sum);
    }
  }

  /** Returns the name of the device that a message server serves. */
  public static String deviceOf(MessageServerSetup setup) {
    return setup.ring().servedBy(setup.ring().party(setup.name()).orElseThrow()).name();
  }
}
