package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.internal.admission.AdmissionFilter;
import io.countersign.device.internal.admission.FairQueue;
import io.countersign.device.internal.admission.LockOutTracker;
import io.countersign.device.internal.admission.SenderQuota;
import io.countersign.device.internal.core.Input;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.BatchListReceiver;
import io.countersign.protocol.internal.node.ContentReceiver;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.Subject;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.WireException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;

/**
 * The network-facing actor of a device. It decrypts envelopes from the coordinators listed in the
 * configuration record, bounds the work queued for the core, and encrypts the replies. It has no
 * durable state.
 *
 * <pre>
 *   envelope      too many bytes queued     drop and count it
 *   FromNet       valid                     queue it; pass the next request to the core
 *   FromNet       total or sender quota hit refuse as busy
 *   FromNet       sender locked out         refuse as busy; probes are still answered
 *   FromNet       piece of a large CRL      keep it, and confirm it
 *   FromNet       batch entry without list  add the list sent earlier, or refuse as busy
 *   FromNet       a hop from another device queue it if a route admits it: see HopRelay
 *   FromNet       cannot be opened          report it to the core as unreadable
 *   FromNet       next configuration record pass it on, unless one is pending or sender is locked out
 *   RecordJudged                            accept another; an invalid one counts against its sender
 *   Faulted                                 count a failure against the sender
 *   Taken                                   free its bytes; pass the next request to the core
 *   Answer                                  encrypt and send it; free its slot
 *   the core fails                          fail with the same cause
 *   stopped                                 erase the session keys
 * </pre>
 *
 * <p>A message may contain a document, so both queues are bounded in bytes: this actor's mailbox by
 * a {@link AdmissionFilter}, and the core's queue by {@link SenderQuota}, which also caps each
 * sender. A {@link FairQueue} picks the next request.
 */
final class DeviceFront {
  /** Roles that may send messages to a device. */
  private static final Set<Role> ADMITTED = Set.of(Role.COORDINATOR);

  /** Maximum of requests in the core's mailbox. The others wait here, ordered by urgency. */
  static final int CORE_MAILBOX_MAX = 4;

  /** Extra places for vetoes and revocations, so that a full queue does not turn them away. */
  private static final int KEPT_FOR_STOPS = 8;

  private final DeviceSetup setup;
  private final NodeEndpoint endpoint;
  private final ActorRef<CoreMessage> core;
  private final InboundBudget inbound;
  private final LockOutTracker lockOuts;
  private final FairQueue<CoreMessage.Asked> waiting = new FairQueue<>();
  private final SenderQuota places;
  private final ContentReceiver largeContent;
  private final BatchListReceiver lists = new BatchListReceiver();

  /**
   * The number of waiting messages that share each copy of a list. The first takes the list's bytes
   * from the quota, and the last frees them.
   */
  private final IdentityHashMap<Octets, Integer> sharers = new IdentityHashMap<>();

  private final HopRelay relay;
  private int withCore;
  private boolean recordWithCore;

  sealed interface Message {}

  /** Messages from the core actor. */
  sealed interface FromCore extends Message {}

  /** An envelope from the network. */
  record FromNet(SealedEnvelope sealed) implements Message {}

  /** The core's reply to one request. */
  record Answer(String to, DeviceProtocol message) implements FromCore {}

  /** The core has dequeued a request, so its bytes no longer count against the quota. */
  record Taken(String from, long bytes) implements FromCore {}

  /**
   * The core has verified or rejected a configuration record.
   *
   * @param wrong code of the failed check, if the record is invalid
   */
  record RecordJudged(String from, Optional<String> wrong) implements FromCore {}

  /** A protocol violation that gets no refusal but counts towards lock-out. */
  record Faulted(String sender) implements FromCore {}

  private DeviceFront(
      DeviceSetup setup, NodeEndpoint endpoint, InboundBudget inbound, ActorRef<CoreMessage> core) {
    this.setup = setup;
    this.inbound = inbound;
    this.places = new SenderQuota(setup.ring(), "in work");
    this.lockOuts = new LockOutTracker(setup.limits().lockOut());
    lockOuts.restore(setup.log().lockOuts().senders(), setup.clock().instant(), monotonic());
    this.core = core;
    this.endpoint = endpoint;
    this.relay =
        new HopRelay(setup.ring(), (to, reply) -> endpoint.send(to, reply, Subject.of(reply)));
    this.largeContent = new ContentReceiver((to, reply) -> endpoint.send(to, reply, Subject.NONE));
  }

  /**
   * Creates the device's behavior. Envelopes sealed after this call are accepted, even if the actor
   * starts later.
   */
  static Behavior<SealedEnvelope> create(DeviceSetup setup) {
    NodeEndpoint endpoint = endpoint(setup);
    return AdmissionFilter.<Message>before(
        setup.limits().octetsInWork(),
        "front",
        inbound -> Behaviors.setup(own -> start(own, setup, endpoint, inbound)),
        FromNet::new);
  }

  private static Behavior<Message> start(
      ActorContext<Message> context,
      DeviceSetup setup,
      NodeEndpoint endpoint,
      InboundBudget inbound) {
    ActorRef<CoreMessage> core =
        context.spawn(
            SigningDevice.core(setup, context.getSelf().narrow()),
            "core",
            DispatcherSelector.fromConfig(SigningDevice.CORE_DISPATCHER));
    context.watch(core);
    return new DeviceFront(setup, endpoint, inbound, core).open();
  }

  private static NodeEndpoint endpoint(DeviceSetup setup) {
    Set<Role> senders = EnumSet.copyOf(ADMITTED);
    if (setup.ring().messageServerOf(setup.name()).isPresent()) {
      senders.add(Role.DEVICE);
    }
    return new NodeEndpoint(
        setup.name(),
        setup.ring(),
        senders,
        setup.identity()::sign,
        setup.agreement(),
        setup.clock(),
        setup.random(),
        setup.outbox());
  }

  /** Creates only the front, connected to the given core. For tests. */
  static Behavior<Message> frontOnly(
      DeviceSetup setup, InboundBudget inbound, ActorRef<CoreMessage> core) {
    return new DeviceFront(setup, endpoint(setup), inbound, core).open();
  }

  private Behavior<Message> open() {
    return Behaviors.receive(Message.class)
        .onMessage(FromNet.class, this::onFromNet)
        .onMessage(Taken.class, this::onTaken)
        .onMessage(Answer.class, this::onAnswer)
        .onMessage(RecordJudged.class, this::onRecordJudged)
        .onMessage(Faulted.class, this::onFaulted)
        .onSignal(ChildFailed.class, AdmissionFilter::failed)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Message> onFromNet(FromNet net) {
    Instant now = setup.clock().instant();
    inbound.release(net.sealed());
    noteDropped(now);
    largeContent.expire(monotonic());
    try {
      EnvelopeOpener.Opened opened = endpoint.open(net.sealed());
      if (isDevice(opened.from())) {
        fromDevice(opened, net.sealed(), now);
      } else if (opened.message() instanceof DeviceProtocol.RouteHop route) {
        relay.route(opened.from(), route);
      } else if (opened.message() instanceof DeviceProtocol hop
          && HopRelay.isHop(hop, net.sealed())) {
        relay.askedByCoordinator(opened.from(), hop);
        forward(opened.from(), hop, InboundBudget.cost(net.sealed()), now);
      } else if (opened.message() instanceof DeviceProtocol.NextRecord next) {
        forwardRecord(opened.from(), new CoreMessage.RecordReceived(opened.from(), next.record()));
      } else if (opened.message() instanceof DeviceProtocol.NextRecords range) {
        forwardRecord(opened.from(), new CoreMessage.RecordsReceived(opened.from(), range));
      } else if (opened.message() instanceof DeviceProtocol message) {
        complete(opened.from(), message, InboundBudget.cost(net.sealed()), now);
      } else if (opened.message() instanceof TransferProtocol transfer) {
        largeContent
            .take(opened.from(), transfer, monotonic())
            .ifPresent(whole -> forward(opened.from(), whole, net.sealed(), now));
      } else {
        unreadable("wire:type", "an agent's message from " + opened.from(), now);
      }
    } catch (WireException e) {
      unreadable(e.check(), String.valueOf(e.getMessage()), now);
      e.sender().filter(sender -> !isDevice(sender)).ifPresent(sender -> failed(sender, now));
    }
    return Behaviors.same();
  }

  private boolean isDevice(String sender) {
    return setup.ring().party(sender).filter(party -> party.role() == Role.DEVICE).isPresent();
  }

  /** A hop without a route is logged, but is no threat: a restart forgets routes. */
  private void fromDevice(EnvelopeOpener.Opened opened, SealedEnvelope sealed, Instant now) {
    String from = opened.from();
    if (!(opened.message() instanceof DeviceProtocol hop) || !HopRelay.isHop(hop, sealed)) {
      unreadable("envelope:from", from + " is a device, and may send only a hop", now);
    } else if (relay.admit(from, hop)) {
      forward(from, hop, InboundBudget.cost(sealed), now);
    } else {
      core.tell(
          new CoreMessage.Happened(
              new Input.Unreadable("hop:route", "no route admits this hop from " + from, now)));
    }
  }

  private void complete(String from, DeviceProtocol message, long bytes, Instant now) {
    lists
        .completed(from, message)
        .ifPresentOrElse(
            whole -> forward(from, whole, bytes - list(message).length(), now),
            () -> send(from, refused(message, BatchListReceiver.lacking(setup.name()))));
  }

  private static Octets list(DeviceProtocol message) {
    return message instanceof DeviceProtocol.PrepareUse entry
        ? entry.use().content()
        : Octets.EMPTY;
  }

  /** Counts a failure towards lock-out. The sender must have been authenticated by its key. */
  private void failed(String sender, Instant now) {
    lockOuts
        .failed(sender, monotonic())
        .ifPresent(lockOut -> {
          setup.gate().threatened(ThreatEvent.LOCKED_OUT);
          core.tell(new CoreMessage.Happened(new Input.SenderLockedOut(lockOut, now)));
        });
  }

  private static boolean isFailure(Refusal refusal) {
    return refusal.code() == Refusal.Code.BAD_REQUEST
        || refusal.code() == Refusal.Code.NOT_AUTHORIZED;
  }

  private Duration monotonic() {
    return NodeClock.monotonic(setup.clock());
  }

  private void noteDropped(Instant now) {
    long dropped = inbound.takeDropped();
    if (dropped > 0) {
      unreadable(
          "front:full",
          dropped
              + " messages were dropped unopened: "
              + setup.limits().octetsInWork()
              + " bytes were already queued",
          now);
    }
  }

  private void forward(
      String from, ContentReceiver.Delivery whole, SealedEnvelope sealed, Instant now) {
    whole.release().run(); // From here on, the sender's quota bounds it.
    if (whole.message() instanceof DeviceProtocol message) {
      forward(from, message, InboundBudget.cost(sealed) + whole.contentBytes(), now);
    } else {
      unreadable("wire:type", "an agent's message from " + from, now);
    }
  }

  /** Queues a message, whose size is given without the list of its batch. */
  private void forward(String from, DeviceProtocol message, long bytes, Instant now) {
    Optional<Refusal> lockedOut =
        message instanceof DeviceProtocol.Probe
            ? Optional.empty()
            : lockOuts.refusal(setup.name(), from, monotonic());
    if (lockedOut.isPresent()) {
      send(from, refused(message, lockedOut.get()));
      return;
    }
    DeviceLimits limits = setup.limits();
    boolean stops =
        message instanceof DeviceProtocol.Veto
            || message instanceof DeviceProtocol.Revoke
            || DeviceProtocol.enclosed(message, PauseMessage.class).isPresent();
    int messages = limits.messagesInWork() + (stops ? KEPT_FOR_STOPS : 0);
    Octets list = list(message);
    long added = bytes + (sharers.containsKey(list) ? 0 : list.length());
    Optional<String> full = places.reasonIfFull(from, added, messages, limits.octetsInWork());
    if (full.isPresent()) {
      send(from, busy(message, full.get()));
      return;
    }
    places.take(from, added);
    sharers.merge(list, 1, Integer::sum);
    CoreMessage.Asked asked = new CoreMessage.Asked(from, message, now, bytes);
    // The label on the wire stays, because a message server does not log probes.
    waiting.add(from, stops ? Urgency.PROBE : Urgency.of(message), asked);
    feedCore();
  }

  /** Feeds the core a few requests at a time, so that an urgent one can overtake the queue. */
  private void feedCore() {
    while (withCore < CORE_MAILBOX_MAX) {
      Optional<CoreMessage.Asked> next = waiting.next();
      if (next.isEmpty()) {
        return;
      }
      withCore++;
      CoreMessage.Asked asked = next.get();
      Octets list = list(asked.message());
      boolean last =
          sharers.computeIfPresent(list, (same, count) -> count > 1 ? count - 1 : null) == null;
      long freed = asked.bytes() + (last ? list.length() : 0);
      core.tell(new CoreMessage.Asked(asked.from(), asked.message(), asked.now(), freed));
    }
  }

  /**
   * Passes configuration records to the core, one message at a time so that no queue builds up.
   * There is no reply: the coordinator sees the current record in the status report and resends if
   * needed.
   */
  private void forwardRecord(String from, CoreMessage received) {
    if (!recordWithCore && lockOuts.left(from, monotonic()).isEmpty()) {
      recordWithCore = true;
      core.tell(received);
    }
  }

  private DeviceProtocol busy(DeviceProtocol message, String reason) {
    return refused(
        message, Refusal.busy(setup.name() + " " + reason, setup.limits().retryAfter().toMillis()));
  }

  private DeviceProtocol refused(DeviceProtocol message, Refusal refusal) {
    Subject subject = Subject.of(message);
    return new DeviceProtocol.Refused(subject.request(), subject.attempt(), setup.name(), refusal);
  }

  private void unreadable(String check, String detail, Instant now) {
    setup.gate().threatened(ThreatEvent.ofMessage(check));
    core.tell(new CoreMessage.Happened(new Input.Unreadable(check, detail, now)));
  }

  private Behavior<Message> onTaken(Taken taken) {
    places.freeBytes(taken.from(), taken.bytes());
    withCore--;
    feedCore();
    return Behaviors.same();
  }

  private Behavior<Message> onAnswer(Answer answer) {
    places.freeSlot(answer.to());
    if (answer.message() instanceof DeviceProtocol.Refused refused
        && !isDevice(answer.to())
        && isFailure(refused.refusal())) {
      setup.gate().threatened(ThreatEvent.ofRefusal(refused.refusal().check()));
      failed(answer.to(), setup.clock().instant());
    }
    send(
        answer.to(),
        answer.message() instanceof DeviceProtocol.DeviceState state
            ? state.lockingOut(lockOuts.list(monotonic()))
            : setup.gate().leaving(setup.name(), answer.message()));
    return Behaviors.same();
  }

  private Behavior<Message> onRecordJudged(RecordJudged judged) {
    recordWithCore = false;
    if (judged.wrong().isPresent()) {
      setup.gate().threatened(ThreatEvent.ofMessage(judged.wrong().get()));
      failed(judged.from(), setup.clock().instant());
    }
    return Behaviors.same();
  }

  private Behavior<Message> onFaulted(Faulted faulted) {
    failed(faulted.sender(), setup.clock().instant());
    return Behaviors.same();
  }

  private void send(String to, DeviceProtocol message) {
    relay.answer(to, message);
  }

  private Behavior<Message> onStop() {
    endpoint.close();
    return Behaviors.same();
  }
}
