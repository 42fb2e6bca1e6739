package io.countersign.device;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.internal.guard.DatagramInbox;
import io.countersign.device.internal.guard.ExternalCheckpoints;
import io.countersign.device.internal.guard.GuardGate;
import io.countersign.device.internal.guard.GuardMessage;
import io.countersign.device.internal.guard.GuardMessage.Logged;
import io.countersign.device.internal.guard.GuardMessage.MarkWritten;
import io.countersign.device.internal.guard.GuardMessage.Opened;
import io.countersign.device.internal.guard.GuardResources;
import io.countersign.device.internal.guard.HeartbeatMonitor;
import io.countersign.device.internal.guard.MarkWriter;
import io.countersign.device.internal.guard.SatellitePoller;
import io.countersign.device.internal.guard.SoftwareMismatches;
import io.countersign.device.internal.guard.ThreatCounter;
import io.countersign.device.internal.refusal.Printable;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.Heartbeat.Change;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.guard.SatelliteAnswer;
import io.countersign.protocol.internal.node.RefusalSummary;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.time.internal.Durations;
import io.countersign.protocol.wire.HeadStatement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The actor that decides when a device may use its shares (I5). It monitors heartbeats, satellites
 * and threat events, and has the {@link VaultController} carry out its decisions.
 *
 * <pre>
 *   heartbeats   arm, disarm or erase, as the {@link HeartbeatMonitor} decides
 *   satellites   disarm while too few permit operation
 *   threat rule  log and raise an alarm; optionally erase, or disarm for a time that survives restarts
 * </pre>
 *
 * <p>The actor, its timer and its state file each have a dedicated thread, so that load, clock
 * changes and a slow disk cannot delay it.
 */
final class DeviceGuard {
  private static final Duration TICK = Duration.ofMillis(500);

  private final ActorContext<GuardMessage> context;
  private final GuardSetup setup;
  private final GuardGate gate;
  private final RefusalSummary refused =
      new RefusalSummary("node-beats-refused", Map.Entry.comparingByValue());
  private final SoftwareMismatches expected = new SoftwareMismatches();
  private final ThreatCounter threats;
  private final HeartbeatMonitor heartbeat;
  private final SatellitePoller satellites;
  private final ExternalCheckpoints outer;
  private final MarkWriter marks;
  private final VaultController vault;
  private final GuardResources running;

  /** The policy applied last; empty before the first tick or if the configuration has none. */
  private Optional<GuardPolicy> applied = Optional.empty();

  private DeviceGuard(
      ActorContext<GuardMessage> context,
      GuardSetup setup,
      GuardGate gate,
      HeartbeatMonitor heartbeat,
      Duration heldUntil) {
    this.context = context;
    this.setup = setup;
    this.gate = gate;
    // Akka names the logger after the first class that asks for it.
    this.running = new GuardResources(context.getLog());
    this.heartbeat = heartbeat;
    this.threats = new ThreatCounter(setup.threats());
    this.satellites = new SatellitePoller(setup.satellites(), gate, context.getLog());
    this.outer = new ExternalCheckpoints(setup.device(), setup.log().heads(), context.getLog());
    this.marks = MarkWriter.of(setup, context.getSelf()::tell, context.getLog());
    this.vault = new VaultController(context, setup, gate, heartbeat, satellites, marks);
    vault.hold(heldUntil);
  }

  static Behavior<GuardMessage> create(GuardSetup setup, GuardGate gate) {
    return Behaviors.setup(context -> {
      Mark mark = setup.marks().read();
      setup.opener().accepted(mark.counters());
      Reading now = setup.clock().get();
      HeartbeatMonitor heartbeat = new HeartbeatMonitor(setup.heartbeat(), mark, now);
      Duration heldUntil = now.boot().plus(setup.log().holds().remaining(mark, now));
      return new DeviceGuard(context, setup, gate, heartbeat, heldUntil).begin();
    });
  }

  private Behavior<GuardMessage> begin() throws IOException {
    if (heartbeat.isErased()) {
      vault.erase("it was erased before");
    } else {
      // Evaluate the saved state before binding ports: a port in use must not prevent erasure.
      carryOut(heartbeat.tick(setup.clock().get()));
    }
    if (!heartbeat.isErased()) {
      // One inbox per port, so that a flood on one does not starve the other.
      running.add(setup.beats().listen(new DatagramInbox(context.getSelf()::tell)::take));
      running.add(satellites.listen(new DatagramInbox(context.getSelf()::tell)::take));
      onTicked();
    }
    running.add(marks);
    running.add(setup.ticks().start(() -> context.getSelf().tell(new GuardMessage.Ticked()), TICK));
    return Behaviors.receive(GuardMessage.class)
        .onMessage(GuardMessage.Arrived.class, this::onArrived)
        .onMessage(GuardMessage.Ticked.class, message -> onTicked())
        .onMessage(Logged.class, this::onLogged)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(GuardMessage.Threatened.class, this::onThreatened)
        .onMessage(MarkWritten.class, this::onMarkWritten)
        .onMessage(GuardMessage.ErasureFinished.class, message -> onErasureFinished())
        .onSignal(PostStop.class, signal -> onStopped())
        .build();
  }

  private Behavior<GuardMessage> onArrived(GuardMessage.Arrived message) {
    message.inbox().taken();
    if (heartbeat.isErased()) {
      return Behaviors.same();
    }
    try {
      Reading now = setup.clock().get();
      Optional<SatelliteAnswer> answer = satellites.take(message.datagram(), now.boot());
      if (answer.isPresent()) {
        applySatellites(now.boot());
        witness(answer.get().head(), now);
      } else if (BeatOpener.isHead(message.datagram().toByteArray())) {
        witness(setup.opener().head(message.datagram().toByteArray()), now);
      } else {
        Beat beat = setup.opener().open(message.datagram().toByteArray());
        expected.select(beat);
        take(beat, now);
        setup.opener().accepted(heartbeat.counters());
      }
    } catch (BeatRefused e) {
      refused.add(e.check(), Printable.of(String.valueOf(e.getMessage())));
      ThreatEvent.ofBeat(e.check())
          .filter(event -> event != ThreatEvent.WRONG_SOFTWARE || expected.countMismatch())
          .ifPresent(this::threatened);
    }
    return Behaviors.same();
  }

  private void take(Beat beat, Reading now) throws BeatRefused {
    boolean byRecord =
        beat.epoch() == Beat.BY_RECORD || !setup.ring().software().builds().isEmpty();
    if (!byRecord || heartbeat.isForOwnBuild(beat)) {
      carryOut(heartbeat.take(beat, now));
      expected.agreed();
      return;
    }
    carryOut(heartbeat.takeForOtherBuild(beat, now));
    if (expected.countMismatch() && !heartbeat.isErased()) {
      threats
          .seen(ThreatEvent.WRONG_SOFTWARE, now.boot())
          .forEach(rule -> respond(rule.withoutErasing(), now.boot()));
    }
  }

  /**
   * Logs a checkpoint of a satellite or heartbeat source, so that truncating its log is detectable.
   */
  private void witness(HeadStatement head, Reading now) {
    outer.take(head, setup.ring().snapshot(), now.wall()).forEach(this::append);
  }

  private Behavior<GuardMessage> onTicked() {
    if (heartbeat.isErased()) {
      vault.retryDestruction();
      return Behaviors.same();
    }
    Ring ring = setup.ring().snapshot();
    Reading now = setup.clock().get();
    ring.guard(setup.device())
        .filter(policy -> !applied.equals(Optional.of(policy)))
        .ifPresent(policy -> apply(policy, now));
    satellites.tick(now.boot());
    carryOut(heartbeat.tick(now));
    applySatellites(now.boot());
    vault.tick(ring, now);
    refused
        .due(now.boot())
        .ifPresent(entry -> {
          context.getLog().warn("heartbeats were rejected: {}", entry);
          append(entry);
        });
    return Behaviors.same();
  }

  /** Applies the guard policy of the current configuration record. */
  private void apply(GuardPolicy policy, Reading now) {
    if (heartbeat.apply(policy.heartbeat(), now)) {
      marks.follow(policy.heartbeat());
      context.getLog().info("{} needs to hear from now on: {}", setup.device(), policy);
    }
    applied = Optional.of(policy);
    if (satellites.apply(policy.asked()) && vault.isOpen() && !satellites.allow(now.boot())) {
      vault.disarm("its satellite policy changed");
    }
  }

  /**
   * Erases or disarms the device as the satellites demand. Their silence disarms but never erases.
   */
  private void applySatellites(Duration now) {
    if (!heartbeat.isErased() && satellites.erase(now)) {
      heartbeat.erased();
      vault.erase("a quorum of its satellites switched it off");
      alarmErased(ThreatEvent.SWITCHED_OFF);
    } else if (vault.isOpen() && !satellites.allow(now)) {
      vault.disarm("too few of its satellites permit it to sign (guard:satellites)");
      threatened(ThreatEvent.SWITCHED_OFF);
    }
  }

  private Behavior<GuardMessage> onThreatened(GuardMessage.Threatened message) {
    if (!heartbeat.isErased()) {
      threatened(message.event());
    }
    return Behaviors.same();
  }

  private void threatened(ThreatEvent event) {
    Duration now = setup.clock().get().boot();
    threats.seen(event, now).forEach(rule -> respond(rule, now));
  }

  /**
   * Carries out a threat rule. It acts first and logs afterwards, so that logging cannot delay it.
   */
  private void respond(ThreatRule rule, Duration now) {
    Runnable alarm = () -> gate.alarms().raise(setup.device(), rule);
    switch (rule.action()) {
      case RECORD -> {}
      case ALARM -> alarm.run();
      case DISARM -> {
        vault.hold(now.plus(rule.hold()));
        vault.disarm("a threat rule fired; it stays disarmed for " + Durations.text(rule.hold()));
        // Someone may answer the alarm by cutting the power, so the hold is saved first.
        marks.afterSaving(alarm);
      }
      case ERASE -> {
        if (!heartbeat.isErased()) {
          heartbeat.erased();
          vault.erase("a threat rule fired");
        }
        alarm.run();
      }
    }
    append(rule.entry());
  }

  /** Raises the alarm for an erasure, whatever the threat rules say. */
  private void alarmErased(ThreatEvent event) {
    gate.alarms().raise(setup.device(), event, "erase");
  }

  private void append(LogEntry entry) {
    context.pipeToSelf(
        setup.log().append(List.of(entry)),
        (records, failure) -> new Logged(Logged.OF_NONE, failure == null));
  }

  private void carryOut(Optional<Change> change) {
    if (change.isPresent()) {
      switch (change.get()) {
        case ARM -> {
          heartbeat.endAbsence().ifPresent(this::reportAbsence);
          if (!heartbeat.isErased()) {
            vault.arm();
          }
        }
        case DISARM -> {
          vault.disarm("it heard too few heartbeat sources");
          threatened(ThreatEvent.MISSING_BEATS);
        }
        case ERASE -> {
          vault.erase("its heartbeat sources were silent too long");
          alarmErased(ThreatEvent.MISSING_BEATS);
        }
      }
    }
    vault.setGate();
  }

  /**
   * Reports a long gap in heartbeats: the device may have been in other hands, or be an old copy.
   */
  private void reportAbsence(Duration absence) {
    if (setup.threats().stream().anyMatch(rule -> rule.event() == ThreatEvent.LONG_ABSENCE)) {
      threatened(ThreatEvent.LONG_ABSENCE);
    } else {
      respond(ThreatRule.LONG_ABSENCE, setup.clock().get().boot());
    }
    context
        .getLog()
        .warn(
            "{} hears its heartbeat sources again after {}",
            setup.device(),
            Durations.approximate(absence));
  }

  private Behavior<GuardMessage> onLogged(Logged message) {
    if (!message.durable() && !heartbeat.isErased()) {
      threatened(ThreatEvent.LOG_UNWRITABLE);
    }
    vault.logged(message);
    return Behaviors.same();
  }

  private Behavior<GuardMessage> onOpened(Opened message) {
    vault.opened(message);
    return Behaviors.same();
  }

  private Behavior<GuardMessage> onMarkWritten(MarkWritten message) {
    vault.marked(message);
    return Behaviors.same();
  }

  private Behavior<GuardMessage> onErasureFinished() {
    throw new DeviceErased(setup.device());
  }

  private Behavior<GuardMessage> onStopped() {
    vault.shut();
    setup.opener().close();
    satellites.close();
    running.close();
    return Behaviors.same();
  }
}
