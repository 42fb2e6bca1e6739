package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.FakeAgents;
import io.countersign.coordinator.FakeDevice;
import io.countersign.coordinator.Parties;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.combine.CombineRunner;
import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.coordinator.internal.health.LockReports;
import io.countersign.coordinator.internal.pause.PauseBook;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.LockState;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Wire;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A test harness for {@link RequestCore} with a manual clock. Devices and agents reply only when
 * told to.
 */
public final class RequestBench {
  static final byte[] DOCUMENT = "Pay the bearer.".getBytes(StandardCharsets.UTF_8);
  static final CoordinatorLimits LIMITS = CoordinatorLimits.defaults();

  public final TestRing ring;
  public final RequestCore core;
  public final Parties<FakeDevice> devices = new Parties<>();
  final Parties<FakeAgents> agents = new Parties<>();
  final List<RequestEvent> journal = new ArrayList<>();
  final Parties<Health.Device> deviceHealth = new Parties<>();
  final Parties<Health.Node> nodeHealth = new Parties<>();
  RequestState stored = RequestState.EMPTY;
  TransientState progress = TransientState.NONE;
  public Instant now = Instant.now();

  /** Offset of the wall clock ahead of the monotonic clock. */
  Duration clockAhead = Duration.ZERO;

  LockReports locks = LockReports.NONE;
  boolean slot = true;
  boolean mayAsk = true;

  /** The usual reply times of devices. */
  LatencyEstimator latencies = LatencyEstimator.UNKNOWN;

  DelegationBook delegations = DelegationBook.EMPTY;

  final CardUses cards = new CardUses();
  ConsentBook consents = new ConsentBook();
  RecordOrder order = RecordOrder.NONE;

  RequestCore.Step last;

  RequestBench(TestRing ring) {
    this(ring, LIMITS);
  }

  RequestBench(TestRing ring, CoordinatorLimits limits) {
    this.ring = ring;
    this.core = new RequestCore(ring.ring(), limits);
    this.last =
        core.step(
            stored,
            progress,
            new RequestInput.Tick(),
            new StepContext(now, now, now, Health.NOTHING, slot, mayAsk, latencies));
    ring.ring()
        .parties(Role.DEVICE)
        .forEach(p -> devices.put(p.name(), new FakeDevice(ring, p.name())));
    ring.ring()
        .parties(Role.AGENTS)
        .forEach(p -> agents.put(p.name(), new FakeAgents(ring, p.name())));
    devices.forEachName(this::up);
    agents.forEachName(
        node -> nodeHealth.put(node, new Health.Node(true, now, now, agents.get(node).state(1))));
  }

  /** The device answers a probe now. */
  void up(String device) {
    deviceHealth.put(
        device, new Health.Device(true, false, now, now, devices.get(device).state(1)));
  }

  /** The device reports its locks, when it has the record with that number. */
  void reportLocks(String device, long record, List<LockState> states) {
    locks = locks.with(device, record, new DeviceProtocol.Locks(states), ring.ring());
  }

  void down(String device) {
    Health.Device before = deviceHealth.get(device);
    deviceHealth.put(
        device,
        new Health.Device(false, true, before.lastAnswer(), before.upSince(), before.state()));
  }

  /** Makes an approvers' node unreachable. */
  void agentsGone(String node) {
    nodeHealth.put(node, nodeHealth.get(node).at(false, now));
  }

  /** Makes an approvers' node reachable again from now. */
  void agentsBack(String node) {
    nodeHealth.put(node, new Health.Node(true, now, now, agents.get(node).state(2)));
  }

  /** Takes a step, and releases a signature that it commits, as the request's actor does. */
  RequestCore.Step feed(RequestInput input) {
    step(input);
    return stored.combined().isPresent() ? step(new RequestInput.HandedOut("", "")) : last;
  }

  RequestCore.Step step(RequestInput input) {
    last =
        core.step(
            stored,
            progress,
            input,
            new StepContext(
                now.plus(clockAhead),
                now.plus(clockAhead),
                now,
                new Health(
                    deviceHealth.asMap(), nodeHealth.asMap(), Map.of(), Map.of(), locks, List.of()),
                slot,
                mayAsk,
                latencies,
                delegations,
                order,
                cards,
                consents,
                PauseBook.EMPTY));
    RequestState folded = stored;
    for (RequestEvent event : last.events()) {
      folded = folded.apply(event, ring.ring());
      journal.add(event);
    }
    assertThat(folded.attempts()).isEqualTo(last.stored().attempts());
    assertThat(folded.running()).isEqualTo(last.stored().running());
    assertThat(folded.ending()).isEqualTo(last.stored().ending());
    stored = last.stored();
    progress = last.progress();
    return last;
  }

  RequestCore.Step tick(Duration later) {
    now = now.plus(later);
    return feed(new RequestInput.Tick());
  }

  RequestCore.Step submit(String mode) {
    // The request id breaks ties between devices and agents; here they are taken in numerical
    // order.
    int n = devices.names().size();
    SignedRequest request;
    do {
      request = ring.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, mode, now);
    } while (Math.floorMod(request.id().hashCode(), n) != n - 1);
    return feed(new RequestInput.Submitted(request, Optional.of(Octets.of(DOCUMENT)), List.of()));
  }

  /** Submits the digest of a document that is too long to enclose. */
  RequestCore.Step submitDigest() {
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    SignedRequest whole = ring.request(DOCUMENT, algorithm, "parallel", now);
    return feed(
        new RequestInput.Submitted(
            ring.byDigest(whole, Wire.MAX_CONTENT + 1L), Optional.empty(), List.of()));
  }

  /** Submits the next configuration record for signing with the admin key. */
  RequestCore.Step submitRecord(RingChange change) {
    byte[] document = RingChange.unsigned(ring.ring(), change.record(Instant.now())).octets();
    int n = devices.names().size();
    SignedRequest request;
    do {
      request = ring.adminRequest(document, now);
    } while (Math.floorMod(request.id().hashCode(), n) != n - 1);
    return feed(new RequestInput.Submitted(request, Optional.of(Octets.of(document)), List.of()));
  }

  /** Delivers an agent's approval. */
  RequestCore.Step approve(String agent) {
    String node = ring.ring().agent(agent).orElseThrow().node();
    return feed(new RequestInput.FromAgents(node, agents.get(node).approval(ask(agent))));
  }

  /** Delivers a device's quorum: the approvals of both its agents. */
  RequestCore.Step agree(int device) {
    approve("agent-" + device + "-1");
    return approve("agent-" + device + "-2");
  }

  RequestCore.Step decline(String agent, boolean lasting) {
    String node = ring.ring().agent(agent).orElseThrow().node();
    AgentProtocol.AskApproval ask = ask(agent);
    return feed(
        new RequestInput.FromAgents(
            node,
            new AgentProtocol.Declined(
                ask.request(),
                agent,
                ask.device(),
                lasting,
                Refusal.of(Refusal.Code.NOT_AUTHORIZED, "agent:refused", "says no"))));
  }

  AgentProtocol.AskApproval ask(String agent) {
    return new AgentProtocol.AskApproval(
        stored.resolved().id(),
        agent,
        ring.ring().agent(agent).orElseThrow().device(),
        stored.resolved().signed().jws().text(),
        stored.resolved().content().orElse(null));
  }

  /**
   * Returns a request in its first attempt, with devices 1 and 2 of the small ring asked to vote.
   */
  public static RequestBench voting(String mode) {
    RequestBench bench = new RequestBench(Rings.SMALL);
    bench.submit(mode);
    bench.agree(1);
    bench.agree(2);
    assertThat(bench.plan().signers()).containsExactly(1, 2);
    return bench;
  }

  /** Returns a parallel attempt that has all its votes. */
  public static RequestBench releasing() {
    RequestBench bench = voting("parallel");
    bench.answerAll();
    return bench;
  }

  /** Returns a serial attempt whose first signer was asked for its hop. */
  static RequestBench chaining() {
    RequestBench bench = voting("serial");
    bench.answerAll();
    return bench;
  }

  RequestEvent.AttemptPlanned plan() {
    return stored.last().orElseThrow();
  }

  /** Returns the last step's messages, by device. */
  Parties<DeviceProtocol> questions() {
    Parties<DeviceProtocol> questions = new Parties<>();
    for (RequestEffect effect : last.effects()) {
      if (effect instanceof RequestEffect.ToDevice e) {
        questions.put(e.device(), e.message());
      }
    }
    return questions;
  }

  /** Returns the agents that the last step asked. */
  List<String> asked() {
    return last.effects().stream()
        .filter(RequestEffect.ToAgents.class::isInstance)
        .map(e -> ((AgentProtocol.AskApproval) ((RequestEffect.ToAgents) e).message()).agent())
        .sorted()
        .toList();
  }

  List<String> notes() {
    return last.effects().stream()
        .filter(RequestEffect.Note.class::isInstance)
        .map(e -> ((RequestEffect.Note) e).text())
        .toList();
  }

  /** Delivers the reply of every device that the last step asked, in order of name. */
  public RequestCore.Step answerAll() {
    Parties<DeviceProtocol> questions = questions();
    questions.forEachName(
        device -> answer(device, devices.get(device).answer(questions.get(device))));
    return last;
  }

  RequestCore.Step answer(String device, DeviceProtocol message) {
    return feed(new RequestInput.FromDevice(device, message));
  }

  RequestCore.Step refuse(String device, Refusal refusal) {
    return answer(
        device,
        new DeviceProtocol.Refused(stored.resolved().id(), plan().attempt(), device, refusal));
  }

  /** Runs the last step's combining job. */
  public RequestCore.Step compute() {
    RequestEffect.Compute compute =
        last.effects().stream()
            .filter(RequestEffect.Compute.class::isInstance)
            .map(RequestEffect.Compute.class::cast)
            .findFirst()
            .orElseThrow();
    return feed(new RequestInput.Computed(compute.attempt(), CombineRunner.run(compute.job())));
  }

  /** Simulates a restart: drops transient state and replays the journal. */
  RequestCore.Step restart() {
    RequestState read = RequestState.EMPTY;
    for (RequestEvent event : journal) {
      read = read.apply(event, ring.ring());
    }
    stored = read;
    progress = TransientState.NONE;
    return feed(new RequestInput.Resumed());
  }

  /** The behavior of devices in {@link #play}. */
  @FunctionalInterface
  interface Script {
    /**
     * Returns a device's reply.
     *
     * @return empty if the device keeps silent
     */
    Optional<DeviceProtocol> answer(String device, DeviceProtocol question);
  }

  /** Returns a request that has its quorum at every device and has not contacted any. */
  static RequestBench agreed(TestRing ring) {
    RequestBench bench = new RequestBench(ring);
    bench.slot = false;
    bench.submit("parallel");
    bench.devices.forEachName(
        device -> bench.agree(Integer.parseInt(device.substring("device-".length()))));
    bench.slot = true;
    return bench;
  }

  /** Returns a script in which devices are honest, except where the given script answers. */
  Script honestBut(Script script) {
    return (device, question) ->
        script.answer(device, question).or(() -> Optional.of(devices.get(device).answer(question)));
  }

  /** Runs the script, advancing the clock, until the request ends or the time is up. */
  void play(Duration most, Script script) {
    Instant end = now.plus(most);
    Deque<RequestEffect> todo = new ArrayDeque<>(last.effects());
    while (stored.isOpen() && now.isBefore(end)) {
      RequestEffect effect = todo.poll();
      if (effect instanceof RequestEffect.ToDevice e) {
        script
            .answer(e.device(), e.message())
            .ifPresent(a -> todo.addAll(answer(e.device(), a).effects()));
      } else if (effect instanceof RequestEffect.Compute e) {
        todo.addAll(
            feed(new RequestInput.Computed(e.attempt(), CombineRunner.run(e.job()))).effects());
      } else if (effect == null) {
        pass();
        todo.addAll(last.effects());
      }
    }
  }

  /** Advances the clock to the request's next wake-up or the next probe. */
  private void pass() {
    Instant soonest = now.plusMillis(1);
    Instant probe = now.plus(core.limits().probeInterval());
    Instant wake = last.wake().filter(w -> w.isBefore(probe)).orElse(probe);
    now = wake.isBefore(soonest) ? soonest : wake;
    devices.forEachName(this::up);
    feed(new RequestInput.Tick());
  }

  /** Returns the number of planned attempts. */
  public long attempts() {
    return journal.stream().filter(RequestEvent.AttemptPlanned.class::isInstance).count();
  }

  public RequestView view() {
    return new RequestViews(ring.ring())
        .of(
            stored,
            progress,
            new QuorumView(
                ring.ring(),
                stored,
                progress,
                new StepContext(
                    now.plus(clockAhead),
                    now.plus(clockAhead),
                    now,
                    new Health(
                        deviceHealth.asMap(),
                        nodeHealth.asMap(),
                        Map.of(),
                        Map.of(),
                        locks,
                        List.of()),
                    slot,
                    mayAsk,
                    latencies,
                    delegations)));
  }

  <T> T lastEvent(Class<T> type) {
    return last.events().stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(
            () -> new AssertionError("no " + type.getSimpleName() + " in " + last.events()));
  }
}
