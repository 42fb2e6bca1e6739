package io.countersign.coordinator.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.internal.health.ClockWatch;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.health.LogHeads;
import io.countersign.coordinator.internal.health.ProbeTracker;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Probes every device and approvers' node and publishes the results on the {@link HealthBoard}. A
 * silent node counts as down, never as a culprit. It also relays the nodes' log heads, including
 * this coordinator's, at intervals.
 *
 * <p>A node that was away may have been restored from an old backup. It counts as up only after it
 * has been shown the highest head that it signed and has replied, which a rolled-back node does not
 * do. A device that has just worked is asked for its head at once, to keep that head recent.
 */
public final class HealthMonitor extends AbstractBehavior<HealthMonitor.Message> {
  public sealed interface Message {}

  /** Tells the parent that the set of usable devices, keys or approvers changed. */
  public record Changed() {}

  /**
   * The parts of the coordinator's audit log that are needed to exchange log heads.
   *
   * @param head returns the current head without waiting for the disk
   * @param speaker signs that head
   * @param witnessed the heads of other nodes that the log held when it was opened
   */
  public record OwnLog(Supplier<LogHead> head, HeadSpeaker speaker, HeadWitness witnessed) {}

  private record Probe() implements Message {}

  /** Probes an arming device again early, because requests may be waiting for it. */
  private record ProbeAgain(String device) implements Message {}

  /** This coordinator became active, so probe at once. */
  public record Serve() implements Message {}

  /** A probe reply from a device or approvers' node. */
  public record Answered(String from, WireMessage state) implements Message {}

  /** A party sent some other message, so it is alive even if its probe replies are late. */
  public record Heard(String from) implements Message {}

  /** A device reported its locked shares. */
  public record LocksReported(String device, DeviceProtocol.Locks locks) implements Message {}

  /** A device reported the silence of its heartbeat sources. */
  public record SourcesReported(String device, DeviceProtocol.Sources sources) implements Message {}

  /** A node reported its log head. */
  public record HeadReported(String from, HeadStatement head) implements Message {}

  /** A service reported its log head, and waits for the highest that it reported before. */
  public record ServiceHead(
      String service, HeadStatement head, ActorRef<List<HeadStatement>> replyTo)
      implements Message {}

  /** A device's message server forwards nothing, because its audit log cannot be written. */
  public record ServerHalted(String device, String reason) implements Message {}

  /** The status report of a device's message server. */
  public record ServerReported(String device, ServerProtocol.ServerState state)
      implements Message {}

  /** Heads are relayed once per this many probes: every ten seconds by default. */
  private static final int PROBES_PER_HEADS = 20;

  private static final int PROBES_PER_SOURCES = 4;
  private static final int TICKS_PER_PROBE_OF_STANDBY = 20;

  private static final Duration ARMING = Duration.ofMillis(80);

  /**
   * A node signs a new head once a second, and the {@link AuditWriter} records one once a second.
   */
  private static final Duration HEAD_SETTLES = Duration.ofSeconds(2);

  private final TimerScheduler<Message> timers;
  private final String self;
  private final Ring ring;
  private final Clock clock;
  private final InstantSource monotonicClock;
  private final HealthBoard board;
  private final ClockWatch clocks;
  private final ActorRef<SecureChannel.Message> channel;
  private final ActorRef<Changed> parent;
  private final ProbeTracker answers;
  private final LogHeads heads;
  private final OwnLog log;

  /**
   * The latest probe reply of each returning node, held back until the node has checked its log.
   */
  private final Map<String, Answered> returning = new HashMap<>();

  /** Devices that worked recently, each with the time by which its head will have settled. */
  private final Map<String, Instant> working = new TreeMap<>();

  private Set<String> usable = Set.of();

  /**
   * True if the board has differed from {@link #usable} since the parent was notified. A request
   * may have seen that state, so it must be woken even if the change was undone.
   */
  private boolean unreported;

  private long ticks;
  private long probe;

  private HealthMonitor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      OwnLog log,
      InstantSource monotonicClock,
      HealthBoard board,
      ClockWatch clocks,
      ActorRef<SecureChannel.Message> channel,
      ActorRef<Changed> parent) {
    super(context);
    context.setLoggerName(HealthMonitor.class);
    this.timers = timers;
    this.self = setup.name();
    this.ring = setup.ring();
    this.heads = new LogHeads(ring, log.witnessed().latest());
    this.log = log;
    this.clock = setup.clock();
    this.monotonicClock = monotonicClock;
    this.answers = new ProbeTracker(ring, setup.limits(), monotonicClock);
    this.board = board;
    this.clocks = clocks;
    this.channel = channel;
    this.parent = parent;
    timers.startTimerWithFixedDelay(new Probe(), Duration.ZERO, setup.limits().probeInterval());
  }

  public static Behavior<Message> create(
      CoordinatorSetup setup,
      OwnLog log,
      InstantSource monotonicClock,
      HealthBoard board,
      ClockWatch clocks,
      ActorRef<SecureChannel.Message> channel,
      ActorRef<Changed> parent) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            new HealthMonitor(
                context, timers, setup, log, monotonicClock, board, clocks, channel, parent)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Probe.class, m -> onProbe())
        .onMessage(ProbeAgain.class, this::onProbeAgain)
        .onMessage(Serve.class, m -> probe())
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Heard.class, this::onHeard)
        .onMessage(LocksReported.class, this::onLocksReported)
        .onMessage(SourcesReported.class, this::onSourcesReported)
        .onMessage(HeadReported.class, this::onHeadReported)
        .onMessage(ServiceHead.class, this::onServiceHead)
        .onMessage(ServerReported.class, this::onServerReported)
        .onMessage(ServerHalted.class, this::onServerHalted)
        .build();
  }

  /**
   * Probes on every tick. A standby probes less often, just to keep its connections ready for a
   * takeover.
   */
  private Behavior<Message> onProbe() {
    answers.forgiveOwnDelay();
    if (board.isServing() || ticks++ % TICKS_PER_PROBE_OF_STANDBY == 0) {
      return probe();
    }
    return this;
  }

  private Behavior<Message> probe() {
    probe++;
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      answers
          .askLocks(device.name())
          .ifPresent(ask -> channel.tell(new SecureChannel.Send(device.name(), ask)));
      channel.tell(new SecureChannel.Send(device.name(), new DeviceProtocol.Probe(probe)));
    }
    for (Ring.Party node : ring.inForce(Role.AGENTS)) {
      channel.tell(new SecureChannel.Send(node.name(), new AgentProtocol.AgentProbe(probe)));
    }
    if (probe % PROBES_PER_HEADS == 1) {
      tellHeads();
    } else {
      working.keySet().forEach(this::askForHead);
    }
    if (probe % PROBES_PER_SOURCES == 1) {
      guarded().forEach(this::askSourcesOf);
    }
    working.values().removeIf(monotonicClock.instant()::isAfter);
    publish(true);
    return this;
  }

  private Behavior<Message> onProbeAgain(ProbeAgain message) {
    channel.tell(new SecureChannel.Send(message.device(), new DeviceProtocol.Probe(probe)));
    return this;
  }

  private void tellHeads() {
    Duration monotonic = NodeClock.monotonic(clock);
    heads.reported(self, log.speaker().state(log.head().get(), monotonic));
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      var told = new DeviceProtocol.Heads(heads.forNode(device.name(), probe));
      channel.tell(new SecureChannel.Send(device.name(), told));
    }
    for (Ring.Party node : ring.inForce(Role.AGENTS)) {
      var told = new AgentProtocol.AgentHeads(heads.forNode(node.name(), probe));
      channel.tell(new SecureChannel.Send(node.name(), told));
    }
  }

  private List<String> guarded() {
    return ring.inForce(Role.DEVICE).stream()
        .map(Ring.Party::name)
        .filter(device -> ring.guard(device).isPresent() && answers.isPresent(device))
        .toList();
  }

  private void askSourcesOf(String device) {
    channel.tell(new SecureChannel.Send(device, new DeviceProtocol.AskSources()));
  }

  private void askForHead(String node) {
    List<HeadStatement> own = heads.greatestOf(node);
    channel.tell(
        new SecureChannel.Send(
            node,
            isDevice(node) ? new DeviceProtocol.Heads(own) : new AgentProtocol.AgentHeads(own)));
  }

  private boolean isDevice(String party) {
    return ring.party(party).filter(known -> known.role() == Role.DEVICE).isPresent();
  }

  private Behavior<Message> onHeadReported(HeadReported message) {
    heads.reported(message.from(), message.head());
    board.headReported(message.from(), monotonicClock.instant());
    Answered held = returning.remove(message.from());
    if (held != null) {
      take(held);
      guarded().forEach(this::askSourcesOf);
    }
    return this;
  }

  private Behavior<Message> onServiceHead(ServiceHead message) {
    message.replyTo().tell(heads.greatestOf(message.service()));
    heads.reported(message.service(), message.head());
    return this;
  }

  private Behavior<Message> onLocksReported(LocksReported message) {
    if (isDevice(message.device())) {
      answers.locksReported(message.device(), message.locks());
      publish(false);
    }
    return this;
  }

  private Behavior<Message> onSourcesReported(SourcesReported message) {
    if (isDevice(message.device())) {
      board.sourcesReported(message.device(), message.sources());
    }
    return this;
  }

  private Behavior<Message> onServerReported(ServerReported message) {
    answers.serverReported(message.device(), message.state());
    return this;
  }

  private Behavior<Message> onServerHalted(ServerHalted message) {
    answers.halted(message.device(), message.reason());
    publish(false);
    return this;
  }

  private Behavior<Message> onAnswered(Answered message) {
    String from = message.from();
    boolean ready =
        message.state() instanceof DeviceProtocol.DeviceState
            || message.state() instanceof AgentProtocol.AgentState;
    if (ready && !answers.isPresent(from)) {
      returning.put(from, message);
      askForHead(from);
    } else {
      returning.remove(from);
      take(message);
    }
    return this;
  }

  private void take(Answered message) {
    if (answers.answered(message.from(), message.state(), probe)) {
      publish(false);
      if (answers.mayBeArming(message.from())) {
        timers.startSingleTimer(new ProbeAgain(message.from()), ARMING);
      }
    }
  }

  private Behavior<Message> onHeard(Heard message) {
    answers.heard(message.from());
    if (isDevice(message.from())) {
      working.put(message.from(), monotonicClock.instant().plus(HEAD_SETTLES));
    }
    return this;
  }

  /**
   * Publishes the current health and notifies the parent of relevant changes: at once if a party
   * came or went, otherwise with the next probe.
   */
  private void publish(boolean withProbe) {
    if (!board.isServing()) {
      return;
    }
    Health health = answers.health().with(clocks.offsets());
    board.write(health);
    Set<String> usableNow = usable(health);
    unreported |= !usableNow.equals(usable);
    if (withProbe ? unreported : !parties(usableNow).equals(parties(usable))) {
      unreported = false;
      logChanges(usableNow);
      usable = usableNow;
      parent.tell(new Changed());
    }
  }

  /**
   * Returns the reachable parties with their keys and agents: all that affects what requests can
   * do.
   */
  private static Set<String> usable(Health health) {
    Set<String> all = new HashSet<>();
    health.clocks().forEach(one -> all.add(one.name() + " has a wrong clock"));
    health
        .devices()
        .forEach((name, d) -> {
          if (d.reachable()) {
            all.add(name);
            d.state().keys().forEach(key -> all.add(name + " " + key));
            all.addAll(health.locks().summary(name));
          }
        });
    health
        .nodes()
        .forEach((name, n) -> {
          if (n.reachable()) {
            all.add(name);
            n.state().agents().forEach(agent -> all.add(name + " " + agent));
          }
        });
    return all;
  }

  /** Returns only the party names from the result of {@link #usable(Health)}. */
  private static Set<String> parties(Set<String> usable) {
    return usable.stream().filter(word -> word.indexOf(' ') < 0).collect(Collectors.toSet());
  }

  private void logChanges(Set<String> now) {
    for (Ring.Party party : ring.parties()) {
      boolean was = usable.contains(party.name());
      boolean is = now.contains(party.name());
      if (was != is) {
        String verb = is ? "is reachable" : "is no longer reachable";
        getContext().getLog().info("{} {}", party.name(), verb);
      }
    }
  }
}
