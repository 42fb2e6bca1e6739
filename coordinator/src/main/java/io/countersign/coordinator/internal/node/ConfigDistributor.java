package io.countersign.coordinator.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Applies the ring's next configuration record and distributes it (I3): to all nodes when it is
 * applied, and again to any node that reports an older one. Anyone may offer a record; only the
 * admin key's signature authorizes it.
 *
 * <pre>
 *   Offer   the next record, signed     saved, logged, sent to all nodes, then applied
 *   Offer   the current record          the same reply, nothing else
 *   Offer   another is being applied    Busy
 *   Offer   anything else               NotTaken with the failed check
 *   Behind  a node has an older record  it is sent those that follow: see CatchUpWindow
 *   Ahead   a device has a later one    it is asked for those that follow ours: see DeviceAhead
 *   Fetched the answer of such a device each record as Offer, without a reply
 *   the disk or audit log fails         not applied; a log failure halts the coordinator
 * </pre>
 */
public final class ConfigDistributor extends AbstractBehavior<ConfigDistributor.Message> {
  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * Delay between sending a record and applying it here. A node that the record revokes or gives a
   * new certificate must receive it before its old connection is closed.
   */
  private static final Duration HEAD_START = Duration.ofMillis(250);

  /** Minimum interval between messages sent to one node that is behind. */
  private static final Duration TELL_AGAIN = Duration.ofMillis(400);

  public sealed interface Message {}

  /** Offers a configuration record that is not yet verified. */
  public record Offer(String record, ActorRef<CoordinatorCommand.RecordReply> replyTo)
      implements Message {}

  /**
   * A node reported an older configuration record.
   *
   * @param sequence that record's number
   */
  public record Behind(String party, Role role, long sequence) implements Message {}

  /**
   * A device reported a later configuration record, as it does after this coordinator was put back
   * from an old copy.
   *
   * @param sequence that record's number, which is only the device's claim
   */
  public record Ahead(String device, long sequence) implements Message {}

  /** A device sent a configuration record, which is not yet verified. */
  public record Fetched(String device, String record) implements Message {}

  /** Like {@link Fetched}, for several records. */
  public record FetchedRange(String device, DeviceProtocol.NextRecords range) implements Message {}

  /** An outcome that the parent must act on. */
  public sealed interface Notice {}

  /** A new configuration record is now active. */
  public record Applied() implements Notice {}

  /** The audit log could not be written. */
  public record LogFailed(Throwable cause) implements Notice {}

  private record Saved(
      Ring.@Nullable Next next,
      @Nullable Throwable failure,
      ActorRef<CoordinatorCommand.RecordReply> replyTo)
      implements Message {}

  private record Logged(
      Ring.Next next, boolean durable, ActorRef<CoordinatorCommand.RecordReply> replyTo)
      implements Message {}

  private record Announced(Ring.Next next, ActorRef<CoordinatorCommand.RecordReply> replyTo)
      implements Message {}

  private record Read(Behind whom, List<String> records, @Nullable Throwable failure)
      implements Message {}

  private final TimerScheduler<Message> timers;
  private final CoordinatorSetup setup;
  private final Ring ring;
  private final GroupCommitter log;
  private final RecordTaker taker;
  private final Executor disk;
  private final ActorRef<SecureChannel.Message> channel;
  private final ActorRef<Notice> parent;
  private final Map<String, Long> toldAt = new HashMap<>();
  private final Map<String, CatchUpWindow> windows = new HashMap<>();

  private final Map<String, DeviceAhead> devicesAhead = new TreeMap<>();

  /** The sources whose invalid record is in the process log. */
  private final Set<String> reported = new HashSet<>();

  /** The device whose record was taken last, until it is asked for more. */
  private @Nullable DeviceAhead supplier;

  private ConfigDistributor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      GroupCommitter log,
      ActorRef<SecureChannel.Message> channel,
      ActorRef<Notice> parent) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.ring = setup.ring();
    this.log = log;
    this.channel = channel;
    this.parent = parent;
    this.disk = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    this.taker = new RecordTaker(ring, setup.records(), disk);
  }

  public static Behavior<Message> create(
      CoordinatorSetup setup,
      GroupCommitter log,
      ActorRef<SecureChannel.Message> channel,
      ActorRef<Notice> parent) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new ConfigDistributor(context, timers, setup, log, channel, parent)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Offer.class, this::onOffer)
        .onMessage(Behind.class, this::onBehind)
        .onMessage(Ahead.class, this::onAhead)
        .onMessage(Fetched.class, this::onFetched)
        .onMessage(FetchedRange.class, this::onFetchedRange)
        .onMessage(Saved.class, this::onSaved)
        .onMessage(Logged.class, this::onLogged)
        .onMessage(Announced.class, this::onAnnounced)
        .onMessage(Read.class, this::onRead)
        .build();
  }

  private Behavior<Message> onOffer(Offer offer) {
    if (ring.isInForce(offer.record())) {
      offer.replyTo().tell(taken());
      return this;
    }
    try {
      if (taker.isBusy()) {
        offer
            .replyTo()
            .tell(
                new CoordinatorCommand.Busy(
                    "another configuration record is being applied: try again", RETRY));
        return this;
      }
      getContext()
          .pipeToSelf(
              taker.begin(ring.next(offer.record())),
              (next, failure) -> new Saved(next, failure, offer.replyTo()));
    } catch (EvidenceException e) {
      offer.replyTo().tell(new CoordinatorCommand.NotTaken(e));
    }
    return this;
  }

  private CoordinatorCommand.RecordTaken taken() {
    return new CoordinatorCommand.RecordTaken(ring.sequence(), ring.hash());
  }

  private Behavior<Message> onSaved(Saved kept) {
    taker
        .kept(kept.next(), kept.failure())
        .ifPresentOrElse(
            next -> log(next, kept.replyTo()),
            () ->
                kept.replyTo()
                    .tell(
                        new CoordinatorCommand.Unwritable(
                            "the record cannot be saved: free space or repair the disk and send it"
                                + " again",
                            RETRY)));
    return this;
  }

  private void log(Ring.Next next, ActorRef<CoordinatorCommand.RecordReply> replyTo) {
    getContext()
        .pipeToSelf(
            log.submit(List.of(RecordTaker.entry(next.sequence(), next.hash()))),
            (written, failure) -> {
              if (failure != null) {
                parent.tell(new LogFailed(failure));
              }
              return new Logged(next, failure == null, replyTo);
            });
  }

  private Behavior<Message> onLogged(Logged logged) {
    if (!logged.durable()) {
      taker.giveUp();
      logged
          .replyTo()
          .tell(
              new CoordinatorCommand.Unwritable(
                  "the coordinator's log cannot be written: the record is not applied. Free space"
                      + " or repair the disk",
                  RETRY));
      return this;
    }
    if (isSuperseded(logged.next())) {
      return onAnnounced(new Announced(logged.next(), logged.replyTo()));
    }
    for (Ring.Party party : ring.parties()) {
      // Under a later admin key, an old record looks forged, which a guard counts as a threat.
      DeviceAhead ahead = devicesAhead.get(party.name());
      if (!party.revoked() && (ahead == null || !ahead.isPast(logged.next().sequence()))) {
        tell(party.name(), party.role(), logged.next().text(), logged.next().formatVersion());
      }
    }
    timers.startSingleTimer(new Announced(logged.next(), logged.replyTo()), HEAD_START);
    return this;
  }

  /**
   * Returns true if the ring has moved past a record, which therefore had its {@link #HEAD_START}.
   * Fewer devices than the admin key's threshold could lie, to keep a new record from a node.
   */
  private boolean isSuperseded(Ring.Next next) {
    long sequence = next.sequence();
    long past = devicesAhead.values().stream().filter(device -> device.isPast(sequence)).count();
    return past >= ring.swa().record().threshold()
        || (setup.records().waiting(sequence).equals(Optional.of(next.text()))
            && setup.records().waiting(sequence + 1).isPresent());
  }

  private Behavior<Message> onAnnounced(Announced announced) {
    taker.obey(announced.next());
    parent.tell(new Applied());
    announced.replyTo().tell(taken());
    takeNext();
    return this;
  }

  private void tell(String party, Role role, String record, int formatVersion) {
    single(role, record).ifPresent(message -> channel.tell(send(party, message, formatVersion)));
  }

  private static SecureChannel.SendRecord send(String party, WireMessage message, int version) {
    return new SecureChannel.SendRecord(new SecureChannel.Send(party, message), version);
  }

  private static Optional<WireMessage> single(Role role, String record) {
    return switch (role) {
      case DEVICE -> Optional.of(new DeviceProtocol.NextRecord(record));
      case AGENTS -> Optional.of(new AgentProtocol.AgentNextRecord(record));
      case MESSAGE_SERVER -> Optional.of(new ServerProtocol.ServerNextRecord(record));
      case COORDINATOR, REQUESTER, HEARTBEAT, SATELLITE, SERVICE -> Optional.empty();
    };
  }

  private static Optional<WireMessage> range(Role role, long first, List<String> records) {
    return switch (role) {
      case DEVICE -> Optional.of(new DeviceProtocol.NextRecords(first, records));
      case AGENTS -> Optional.of(new AgentProtocol.AgentNextRecords(first, records));
      case MESSAGE_SERVER -> Optional.of(new ServerProtocol.ServerNextRecords(first, records));
      case COORDINATOR, REQUESTER, HEARTBEAT, SATELLITE, SERVICE -> Optional.empty();
    };
  }

  private Behavior<Message> onBehind(Behind behind) {
    long reported = behind.sequence();
    if (reported >= 0 && reported < ring.sequence() && takeTurn(behind.party())) {
      Duration now = NodeClock.monotonic(setup.clock());
      CatchUpWindow last = windows.get(behind.party());
      CatchUpWindow window =
          last == null ? CatchUpWindow.first(reported, now) : last.next(reported, now);
      windows.put(behind.party(), window);
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(() -> read(window), disk),
              (records, failure) ->
                  new Read(behind, failure == null ? records : List.of(), failure));
    }
    return this;
  }

  /** Returns true at most once in {@link #TELL_AGAIN} for each party. */
  private boolean takeTurn(String party) {
    long now = NodeClock.nanosOf(setup.clock());
    Long last = toldAt.get(party);
    if (last != null && now - last < TELL_AGAIN.toNanos()) {
      return false;
    }
    toldAt.put(party, now);
    return true;
  }

  /** Asks every device that is ahead, so that one which lies or is silent delays nothing. */
  private Behavior<Message> onAhead(Ahead ahead) {
    if (ring.party(ahead.device()).filter(party -> party.role() == Role.DEVICE).isEmpty()) {
      return this;
    }
    DeviceAhead device =
        devicesAhead.computeIfAbsent(ahead.device(), name -> new DeviceAhead(name, ring));
    device.claims(ahead.sequence());
    if (device.isPast(ring.sequence()) && !taker.isBusy() && takeTurn(device.name())) {
      channel.tell(device.ask());
    }
    return this;
  }

  private Behavior<Message> onFetched(Fetched fetched) {
    DeviceAhead device = devicesAhead.get(fetched.device());
    if (device != null && device.answered(fetched.record())) {
      takeNext();
    }
    return this;
  }

  private Behavior<Message> onFetchedRange(FetchedRange fetched) {
    DeviceAhead device = devicesAhead.get(fetched.device());
    if (device != null && device.answered(fetched.range())) {
      takeNext();
    }
    return this;
  }

  /** Starts applying the next record if it is here. Otherwise asks the last supplier for more. */
  private void takeNext() {
    Optional<String> shared = setup.records().waiting(ring.sequence() + 1);
    if (taker.isBusy() || (shared.isPresent() && take("the database", shared.get()))) {
      return;
    }
    for (DeviceAhead device : devicesAhead.values()) {
      Optional<String> record = device.next();
      if (record.isPresent() && take(device.name(), record.get())) {
        supplier = device;
        return;
      }
      device.discardAnswer();
    }
    if (supplier != null && supplier.isPast(ring.sequence())) {
      channel.tell(supplier.ask());
    }
    supplier = null;
  }

  /** Starts applying a record. Returns false if it is invalid, or not the next one. */
  private boolean take(String source, String record) {
    long wanted = ring.sequence() + 1;
    try {
      ActorRef<CoordinatorCommand.RecordReply> nobody = getContext().getSystem().ignoreRef();
      taker
          .begin(record)
          .ifPresent(saving -> {
            getContext()
                .getLog()
                .warn("this coordinator lacked record {}, and has it from {}", wanted, source);
            getContext().pipeToSelf(saving, (next, failure) -> new Saved(next, failure, nobody));
          });
    } catch (EvidenceException e) {
      if (reported.add(source)) {
        getContext()
            .getLog()
            .warn("record {} of {} is refused: {}", wanted, source, e.getMessage());
      }
    }
    return taker.isBusy();
  }

  private List<String> read(CatchUpWindow window) {
    try {
      return window.read(setup.records(), ring.sequence());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Behavior<Message> onRead(Read read) {
    Behind node = read.whom();
    List<String> records = read.records();
    int version = ring.formatVersion();
    if (records.isEmpty()) {
      getContext()
          .getLog()
          .error(
              "cannot update {}, which is at configuration record {}: the next record is missing or"
                  + " unreadable here",
              node.party(),
              node.sequence(),
              read.failure());
    } else if (records.size() == 1) {
      tell(node.party(), node.role(), records.get(0), version);
    } else {
      WireMessage all = range(node.role(), node.sequence() + 1, records).orElseThrow();
      channel.tell(send(node.party(), all, version));
    }
    return this;
  }
}
