package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.internal.admission.AdmissionFilter;
import io.countersign.device.internal.admission.HopRoutes;
import io.countersign.device.internal.admission.LockOutTracker;
import io.countersign.device.internal.server.DeviceQueue;
import io.countersign.device.internal.server.ForwardingCheck;
import io.countersign.device.internal.server.ServerLog;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.internal.node.RecordBacklog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.ServerProtocol.Pass;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.Subject;
import io.countersign.protocol.wire.WireException;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A separate node that relays messages between the network and one device, which accepts no other
 * connection. It opens the outer envelope with its own keys to authenticate the sender. The inner
 * envelope is encrypted for the device, which checks it independently, so a compromised message
 * server cannot make the device sign.
 *
 * <pre>
 *   envelope    too many bytes queued    drop and count it
 *   FromNet     valid, fits the queue    log it, then forward it to the device
 *   FromNet     queue full               reply TurnedAway: to new attempts first, to probes last
 *   FromNet     sender locked out        reply TurnedAway; probes still pass
 *   FromNet     invalid or misaddressed  drop and log it
 *   Answered    reply to a coordinator   log it, then send it
 *   Answered    hop for the next signer  log it, then send it to that device's message server
 *   FromNet     hop from another server  as from a coordinator, if a route admits it; no reply
 *   Synced                               forward the messages that waited for this batch (I7)
 *   Unwritable                           halt: forward nothing in either direction
 * </pre>
 *
 * <p>Each sender's messages stay in order, because the device rejects a late one as a replay.
 * Urgency therefore decides only which messages are refused here; the device reorders them. A
 * message that stops signing gets ahead of a long queue by having its attempts turned away.
 */
public final class MessageServer {
  private static final Set<Role> ADMITTED = Set.of(Role.COORDINATOR);

  private final ActorContext<Message> context;
  private final MessageServerSetup setup;
  private final NodeEndpoint endpoint;
  private final InboundBudget inbound;
  private final LockOutTracker lockOuts;
  private final ServerLog log;
  private final HeadSpeaker speaker;
  private final String device;
  private final DeviceQueue line;
  private final ForwardingCheck check;
  private final RecordTaker records;
  private final RecordBacklog backlog;
  private final HopRoutes routes = new HopRoutes();
  private boolean linked;

  sealed interface Message {}

  /** An envelope from the network. */
  record FromNet(SealedEnvelope sealed) implements Message {}

  private record Answered(String to, SealedEnvelope sealed, Subject about) implements Message {}

  private record Linked(boolean now) implements Message {}

  private enum Sent implements Message {
    NEXT
  }

  private record RecordKept(Ring.@Nullable Next next, @Nullable Throwable failure)
      implements Message {}

  /** The last batch of log entries is durable. */
  record Synced() implements Message {}

  /** The last batch of log entries could not be written. */
  record Unwritable(Throwable cause) implements Message {}

  /** The timer tick on which a halted server retries its log. */
  enum Retry implements Message {
    LOG
  }

  private MessageServer(
      ActorContext<Message> context,
      MessageServerSetup setup,
      NodeEndpoint endpoint,
      InboundBudget inbound) {
    this.context = context;
    this.setup = setup;
    this.endpoint = endpoint;
    this.inbound = inbound;
    this.device = DeviceQueue.deviceOf(setup);
    this.lockOuts = new LockOutTracker(setup.limits().lockOut());
    lockOuts.restore(setup.lockOuts().senders(), setup.clock().instant(), monotonic());
    context.setLoggerName(MessageServer.class);
    this.log = new ServerLog(setup, context::getLog);
    this.line = new DeviceQueue(setup.link(), setup.ring(), setup.limits());
    this.check = new ForwardingCheck(setup, lockOuts, line);
    this.records =
        new RecordTaker(
            setup.ring(),
            setup.records(),
            context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()));
    this.backlog = new RecordBacklog(setup.ring());
    this.speaker = HeadSpeaker.of(setup.name(), setup.identity());
  }

  /**
   * Creates a message server, which accepts envelopes sealed after this call. While its log is
   * unwritable it forwards nothing and reports why; once the log is writable again it fails with
   * {@link DeviceHalted}, to be restarted. It closes link and log when it stops.
   */
  public static Behavior<SealedEnvelope> create(MessageServerSetup setup) {
    Set<Role> senders = EnumSet.of(Role.MESSAGE_SERVER);
    senders.addAll(ADMITTED);
    NodeEndpoint endpoint =
        new NodeEndpoint(
            setup.name(),
            setup.ring(),
            senders,
            setup.identity()::sign,
            setup.agreement(),
            setup.clock(),
            setup.random(),
            setup.outbox());
    return AdmissionFilter.<Message>before(
        setup.limits().octetsInWork(),
        "server",
        inbound -> Behaviors.setup(own -> new MessageServer(own, setup, endpoint, inbound).start()),
        FromNet::new);
  }

  private Behavior<Message> start() {
    log.started();
    flush();
    ActorRef<Message> self = context.getSelf();
    setup
        .link()
        .open(
            new DeviceLink.Listener() {
              @Override
              public void answered(String to, SealedEnvelope message, Subject about) {
                self.tell(new Answered(to, message, about));
              }

              @Override
              public void linked(boolean now) {
                self.tell(new Linked(now));
              }
            });
    return Behaviors.receive(Message.class)
        .onMessage(FromNet.class, this::onFromNet)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Linked.class, this::onLinked)
        .onMessage(Sent.class, message -> onSent())
        .onMessage(Synced.class, message -> onSynced())
        .onMessage(RecordKept.class, this::onRecordKept)
        .onMessage(Unwritable.class, this::onUnwritable)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Message> onFromNet(FromNet net) {
    inbound.release(net.sealed());
    long dropped = inbound.takeDropped();
    if (dropped > 0) {
      log.refused("front:full", dropped + " messages were dropped unopened");
    }
    try {
      EnvelopeOpener.Opened opened = endpoint.open(net.sealed());
      pass(opened);
    } catch (WireException e) {
      log.refused(e.check(), String.valueOf(e.getMessage()));
      e.sender().ifPresent(this::failed);
    }
    flush();
    return Behaviors.same();
  }

  private void pass(EnvelopeOpener.Opened opened) {
    String from = opened.from();
    Ring.Party sender = setup.ring().party(from).orElseThrow();
    if (sender.role() == Role.MESSAGE_SERVER) {
      passHop(opened, setup.ring().servedBy(sender).name());
      return;
    }
    if (opened.message() instanceof ServerProtocol.PassRoute routed) {
      if (pass(from, routed.pass())) {
        routes.add(from, routed.route());
        tellState(from);
      }
      return;
    }
    if (opened.message() instanceof ServerProtocol.ServerNextRecord told) {
      take(from, told.record());
      return;
    }
    if (opened.message() instanceof ServerProtocol.ServerNextRecords range) {
      backlog.replace(from, range.first(), range.records());
      takeFromBacklog();
      return;
    }
    if (!(opened.message() instanceof Pass message)) {
      throw new WireException(
              "wire:type", from + " sent a message type that a message server does not accept")
          .sentBy(from);
    }
    pass(from, message);
  }

  /** Returns false if the message is turned away. */
  private boolean pass(String from, Pass message) {
    Duration now = monotonic();
    DeviceQueue.Waiting next = check.read(from, message, now);
    Optional<Refusal> refusal = check.refusal(next, now);
    if (refusal.isPresent()) {
      turnAway(from, message, refusal.get());
      return false;
    }
    line.reserve(next);
    log.passedIn(next, () -> toDevice(next));
    if (next.urgency() == Urgency.PROBE) {
      tellState(from);
    }
    return true;
  }

  /** Forwards the previous signer's hop. If it is dropped, the coordinator carries it. */
  private void passHop(EnvelopeOpener.Opened opened, String signer) {
    if (!(opened.message() instanceof Pass hop)
        || hop.urgency() != Urgency.ATTEMPT
        || hop.envelope().length() > HopRelay.BYTES_MAX
        || routes.admit(new Subject(hop.request(), hop.attempt()), signer).isEmpty()) {
      throw new WireException("hop:route", "no route admits this message from " + opened.from());
    }
    DeviceQueue.Waiting next = check.read(signer, hop, monotonic());
    Optional<Refusal> refusal = check.refusal(next, monotonic());
    if (refusal.isPresent()) {
      log.refused(refusal.get().check(), refusal.get().detail());
      return;
    }
    line.reserve(next);
    log.passedIn(next, () -> toDevice(next));
  }

  /**
   * Verifies and stores the next configuration record. There is no reply: the coordinator sees the
   * current record in the status report.
   */
  private void take(String from, String record) {
    if (lockOuts.left(from, monotonic()).isPresent()) {
      return;
    }
    try {
      records.begin(record).ifPresent(kept -> context.pipeToSelf(kept, RecordKept::new));
    } catch (EvidenceException e) {
      log.refused(e.check(), String.valueOf(e.getMessage()));
      failed(from);
    }
  }

  private void takeFromBacklog() {
    backlog.next().ifPresent(next -> take(next.from(), next.record()));
  }

  private Behavior<Message> onRecordKept(RecordKept kept) {
    records
        .kept(kept.next(), kept.failure())
        .ifPresent(next -> log.recordTaken(next, () -> records.obey(next)));
    flush();
    return Behaviors.same();
  }

  private void turnAway(String to, Pass message, Refusal refusal) {
    endpoint.send(to, new ServerProtocol.TurnedAway(message.request(), message.attempt(), refusal));
    log.refused(refusal.check(), refusal.detail());
  }

  private void tellState(String to) {
    endpoint.send(
        to,
        new ServerProtocol.ServerState(
            speaker.state(setup.log().head(), monotonic()),
            line.waiting(),
            linked,
            setup.ring().sequence(),
            lockOuts.list(monotonic())));
  }

  /** Counts a failure towards lock-out. The sender must have been authenticated by its key. */
  private void failed(String sender) {
    lockOuts.failed(sender, monotonic()).ifPresent(log::lockedOut);
  }

  private Behavior<Message> onAnswered(Answered answer) {
    Optional<Ring.Party> to =
        setup.ring().party(answer.to()).filter(party -> ADMITTED.contains(party.role()));
    if (to.isPresent()) {
      log.passedOut(
          answer.to(),
          answer.about(),
          answer.sealed(),
          () -> setup.outbox().send(answer.to(), answer.sealed()));
    } else if (routes.takeNext(answer.about()).filter(answer.to()::equals).isPresent()) {
      log.passedOut(answer.to(), answer.about(), answer.sealed(), () -> toNextSigner(answer));
    } else {
      log.refused("server:address", device + " answers '" + Name.printable(answer.to()) + "'");
    }
    flush();
    return Behaviors.same();
  }

  private void toNextSigner(Answered hop) {
    Octets envelope = Octets.of(new SealedEnvelopeSerializer().toBinary(hop.sealed()));
    Pass pass = new Pass(hop.about().request(), hop.about().attempt(), Urgency.ATTEMPT, envelope);
    setup.ring().messageServerOf(hop.to()).ifPresent(server -> endpoint.send(server.name(), pass));
  }

  private void flush() {
    log.next()
        .ifPresent(batch ->
            context.pipeToSelf(
                batch,
                (records, failure) -> failure == null ? new Synced() : new Unwritable(failure)));
  }

  private Behavior<Message> onSynced() {
    long before = setup.ring().sequence();
    log.synced();
    if (setup.ring().sequence() > before) {
      takeFromBacklog();
    }
    flush();
    return Behaviors.same();
  }

  private void toDevice(DeviceQueue.Waiting next) {
    if (next.isStop()) {
      for (DeviceQueue.Waiting late : line.displacedBy(next, monotonic())) {
        Subject about = late.about();
        endpoint.send(
            late.from(),
            new ServerProtocol.TurnedAway(about.request(), about.attempt(), check.displaced()));
      }
    }
    line.add(next);
    pump();
  }

  private void pump() {
    line.next().ifPresent(sending -> context.pipeToSelf(sending, (onItsWay, failure) -> Sent.NEXT));
  }

  private Behavior<Message> onSent() {
    line.sent();
    pump();
    return Behaviors.same();
  }

  private Behavior<Message> onLinked(Linked message) {
    if (linked != message.now()) {
      linked = message.now();
      log.linked(linked);
      flush();
    }
    return Behaviors.same();
  }

  private Behavior<Message> onUnwritable(Unwritable failed) {
    HaltedServer halted = new HaltedServer(context, setup, inbound, endpoint, log, failed.cause());
    return halted.begin(signal -> onStop());
  }

  private Behavior<Message> onStop() throws IOException {
    setup.link().close();
    endpoint.close();
    log.close();
    return Behaviors.same();
  }

  private static Duration monotonic() {
    return Duration.ofNanos(System.nanoTime());
  }
}
