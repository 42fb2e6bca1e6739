package io.countersign.coordinator;

import io.countersign.coordinator.internal.combine.CombineRunner;
import io.countersign.coordinator.internal.event.AuditEntries;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.coordinator.internal.request.RequestEffect;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.request.RequestViews;
import io.countersign.coordinator.internal.request.StepContext;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Runs the real {@link RequestCore} and {@link CombineRunner} without an actor, on a clock that the
 * caller controls. Not thread-safe.
 */
public final class RequestOnBench {
  private final RequestCore core;
  private final Map<String, Health.Device> devices = new HashMap<>();
  private final Map<String, Health.Node> nodes = new HashMap<>();
  private final Deque<RequestEffect.Compute> work = new ArrayDeque<>();
  private final List<Failure> failures = new ArrayList<>();
  private final List<RequestEvent> journal = new ArrayList<>();
  private RequestState stored = RequestState.EMPTY;
  private TransientState progress = TransientState.NONE;
  private Optional<Supplier<RequestView>> view = Optional.empty();
  private Optional<Instant> wake = Optional.empty();

  /** An outgoing message. */
  public record Sent(String to, WireMessage message) {}

  /**
   * A failed attempt and its consequences for devices.
   *
   * @param accused devices blamed for a wrong value
   * @param leftOut other devices that are now excluded
   * @param resting devices that are now in backoff
   */
  public record Failure(
      int attempt, String reason, Set<String> accused, Set<String> leftOut, Set<String> resting) {}

  public RequestOnBench(Ring ring) {
    this.core = new RequestCore(ring, CoordinatorLimits.defaults());
  }

  private RequestOnBench(RequestOnBench other) {
    this.core = other.core;
    this.devices.putAll(other.devices);
    this.nodes.putAll(other.nodes);
    this.work.addAll(other.work);
    this.failures.addAll(other.failures);
    this.journal.addAll(other.journal);
    this.stored = other.stored;
    this.progress = other.progress;
    this.view = other.view;
    this.wake = other.wake;
  }

  /** Returns an independent copy of the request. */
  public RequestOnBench copy() {
    return new RequestOnBench(this);
  }

  /** Sets a device's probe result. */
  public void probed(DeviceProtocol.DeviceState state, boolean reachable, Instant since) {
    devices.put(state.device(), new Health.Device(reachable, false, since, since, state));
  }

  /** Sets the probe result of an approvers' node. */
  public void probed(AgentProtocol.AgentState state, Instant since) {
    nodes.put(state.node(), new Health.Node(true, since, since, state));
  }

  public List<Sent> submit(SignedRequest request, Octets content, Instant now) {
    return step(new RequestInput.Submitted(request, Optional.of(content), List.of()), now);
  }

  /** Delivers an authenticated message. */
  public List<Sent> hear(String from, WireMessage message, Instant now) {
    return step(RequestInput.from(from, message), now);
  }

  public List<Sent> tick(Instant now) {
    return step(new RequestInput.Tick(), now);
  }

  /** Forgets all but the journal, and resumes from that. */
  public List<Sent> restart(Instant now) {
    stored = RequestState.EMPTY;
    progress = TransientState.NONE;
    work.clear();
    journal.forEach(event -> stored = stored.apply(event, core.ring()));
    return step(new RequestInput.Resumed(), now);
  }

  /** Returns the kind of the timeline's last entry. */
  public String lastMoment() {
    var moments = stored.history().timeline().moments();
    return moments.get(moments.size() - 1).what();
  }

  public SigningRequest request() {
    return stored.resolved().request();
  }

  /** Returns the request as its requester sees it after the last step, without a signature. */
  public RequestView view() {
    return view.orElseThrow().get();
  }

  /** Returns the evidence of a signed request, with a release entry of the given time. */
  public EvidenceFile evidence(Instant at, UnaryOperator<String> statement) {
    RequestState committed = RequestState.EMPTY;
    for (RequestEvent event : journal.subList(0, journal.size() - 1)) {
      committed = committed.apply(event, core.ring());
    }
    var released =
        new RequestInput.HandedOut(LogRecord.of(at, AuditEntries.handout(committed)).line(), "");
    var context = new StepContext(at, at, at, Health.NOTHING, true, true, LatencyEstimator.UNKNOWN);
    RequestState logged = core.step(committed, TransientState.NONE, released, context).stored();
    return EvidenceWriter.of(logged, core.ring(), statement).file();
  }

  /** Returns true if a combining job is queued. */
  public boolean hasWork() {
    return !work.isEmpty();
  }

  /** Runs the oldest queued job. */
  public List<Sent> compute(Instant now) {
    RequestEffect.Compute next = work.remove();
    return step(new RequestInput.Computed(next.attempt(), CombineRunner.run(next.job())), now);
  }

  /** Returns the latest time for the next tick. */
  public Optional<Instant> wake() {
    return wake;
  }

  public boolean isOpen() {
    return stored.isOpen();
  }

  /** Returns the number of the last attempt. */
  public int attempts() {
    return stored.attempts();
  }

  /** Returns the signature, once it is released. */
  public Optional<Octets> signature() {
    return stored.signature();
  }

  public List<Failure> failures() {
    return List.copyOf(failures);
  }

  private List<Sent> step(RequestInput input, Instant now) {
    Health health = new Health(answering(now), nodes, Map.of(), Map.of());
    TransientState before = progress;
    RequestCore.Step step =
        core.step(
            stored,
            progress,
            input,
            new StepContext(now, now, now, health, true, true, LatencyEstimator.UNKNOWN));
    journal.addAll(step.events());
    view =
        Optional.of(() ->
            new RequestViews(core.ring()).of(step.stored(), step.progress(), step.quorumView()));
    stored = step.stored();
    progress = step.progress();
    wake = step.wake();
    List<Sent> sent = new ArrayList<>();
    for (RequestEffect effect : step.effects()) {
      if (effect instanceof RequestEffect.ToDevice e) {
        sent.add(new Sent(e.device(), e.message()));
      } else if (effect instanceof RequestEffect.ToAgents e) {
        sent.add(new Sent(e.node(), e.message()));
      } else if (effect instanceof RequestEffect.Compute e) {
        work.add(e);
      }
    }
    for (RequestEvent event : step.events()) {
      if (event instanceof RequestEvent.AttemptFailed failed) {
        failures.add(failure(failed, before));
      }
    }
    if (stored.combined().isPresent()) {
      sent.addAll(step(new RequestInput.HandedOut("", ""), now));
    }
    return sent;
  }

  /** Returns the devices' health as if the reachable ones had answered every probe. */
  private Map<String, Health.Device> answering(Instant now) {
    long interval = core.limits().probeInterval().toMillis();
    Map<String, Health.Device> all = new HashMap<>();
    devices.forEach((name, d) -> {
      long since = Duration.between(d.upSince(), now).toMillis();
      Instant last =
          d.reachable() ? d.upSince().plusMillis(since / interval * interval) : d.lastAnswer();
      all.put(name, new Health.Device(d.reachable(), false, last, d.upSince(), d.state()));
    });
    return all;
  }

  private Failure failure(RequestEvent.AttemptFailed failed, TransientState before) {
    Set<String> accused = new TreeSet<>();
    Set<String> leftOut = new TreeSet<>();
    for (RequestEvent.Exclusion exclusion : failed.excluded()) {
      (exclusion.culprit() ? accused : leftOut).add(stored.resolved().nameOf(exclusion.device()));
    }
    Set<String> resting = new TreeSet<>();
    progress
        .strikes()
        .forEach((device, strike) -> {
          if (!strike.equals(before.strikes().get(device))) {
            resting.add(device);
          }
        });
    return new Failure(failed.attempt(), failed.reason(), accused, leftOut, resting);
  }
}
