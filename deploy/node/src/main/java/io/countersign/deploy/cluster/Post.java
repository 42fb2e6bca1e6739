package io.countersign.deploy.cluster;

import akka.actor.ActorIdentity;
import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.pattern.Patterns;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import scala.Option;

/**
 * The actor that routes encrypted messages to parties by name, at their configured addresses. It
 * resolves each member's party actor and sends to that incarnation only, so queued messages do not
 * reach a restarted node. Messages for an absent party are dropped, and the sender times out.
 * Messages travel in {@link Parcel}s, timed by {@link Batching}.
 *
 * <p>{@link #outbox} may be used from any thread.
 */
public final class Post {
  /** Name of the party's actor below its node's guardian. */
  public static final String PARTY = "party";

  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(3);

  private final ActorContext<Message> context;
  private final TimerScheduler<Message> timers;
  private final String name;
  private final Cluster cluster;
  private final Function<String, Optional<Address>> addresses;
  private final Map<Address, ActorRef<Parcel>> anyIncarnation = new HashMap<>();
  private final Map<String, Incarnation> incarnations = new HashMap<>();
  private final Map<String, Batching> batches = new HashMap<>();

  /** Parties for which a {@link Flush} is in the mailbox. */
  private final Set<String> flushing = new HashSet<>();

  /** The router's message protocol. */
  public sealed interface Message {}

  private record Arrived(String from, int messages) implements Message {}

  private record Flush(String to) implements Message {}

  private record Deliver(String to, SealedEnvelope message) implements Message {}

  /** The result of resolving a member's party actor, which is absent after a timeout. */
  private record Identified(String party, Incarnation incarnation) implements Message {}

  /**
   * One run of a party's node.
   *
   * @param actor empty while it is being resolved
   */
  private record Incarnation(UniqueAddress member, Optional<ActorRef<Parcel>> actor) {}

  private Post(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      String name,
      Function<String, Optional<Address>> addresses) {
    this.context = context;
    this.timers = timers;
    this.name = name;
    this.cluster = Cluster.get(context.getSystem());
    this.addresses = addresses;
  }

  /**
   * Creates a node's router.
   *
   * @param name the local party's name
   * @param addresses cluster addresses by party name
   */
  public static Behavior<Message> create(String name, Map<String, Address> addresses) {
    Map<String, Address> fixed = Map.copyOf(addresses);
    return routing(name, party -> Optional.ofNullable(fixed.get(party)));
  }

  /** Creates a router that uses the addresses of the ring's current configuration record. */
  public static Behavior<Message> create(String name, ClusterSettings settings, Ring ring) {
    return Behaviors.setup(context -> routing(name, new AddressBook(settings, ring)::of));
  }

  private static Behavior<Message> routing(
      String name, Function<String, Optional<Address>> addresses) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new Post(context, timers, name, addresses).open()));
  }

  /** Returns an outbox that sends through the router. */
  public static Outbox outbox(ActorRef<Message> post) {
    return (to, message) -> post.tell(new Deliver(to, message));
  }

  /**
   * Wraps a party's actor so that it accepts batches from other nodes. Spawn it as {@link #PARTY}.
   */
  public static Behavior<Parcel> addressee(ActorRef<Message> post, Behavior<SealedEnvelope> party) {
    return Behaviors.intercept(
        () ->
            new ParcelUnpacker(
                parcel -> post.tell(new Arrived(parcel.from(), parcel.envelopes().size()))),
        party);
  }

  private Behavior<Message> open() {
    return Behaviors.receive(Message.class)
        .onMessage(Deliver.class, this::onDeliver)
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Flush.class, this::onFlush)
        .onMessage(Identified.class, this::onIdentified)
        .build();
  }

  private Behavior<Message> onDeliver(Deliver deliver) {
    Batching batch = batchOf(deliver.to());
    if (!batch.hasRoomFor(deliver.message())) {
      send(deliver.to());
    }
    batch.keep(deliver.message(), System.nanoTime());
    return plan(deliver.to());
  }

  /** Ignores senders that this node has never sent to, because the name is unauthenticated. */
  private Behavior<Message> onArrived(Arrived arrived) {
    // Hops between message servers are never answered, so they must not count as requests.
    boolean isHop =
        arrived.from().endsWith(Ring.MESSAGE_SERVER_SUFFIX)
            && cluster.selfMember().hasRole(Role.MESSAGE_SERVER.label());
    if (isHop || !batches.containsKey(arrived.from())) {
      return Behaviors.same();
    }
    batchOf(arrived.from()).arrived(arrived.messages(), System.nanoTime());
    return plan(arrived.from());
  }

  private Batching batchOf(String party) {
    return batches.computeIfAbsent(
        party, _ -> new Batching(cluster.selfMember().hasRole(Role.COORDINATOR.label())));
  }

  /**
   * Schedules a flush. A due flush queues behind the mailbox, so waiting messages join the batch.
   */
  private Behavior<Message> plan(String to) {
    Optional<Duration> remainingDelay = batchOf(to).remainingDelay(System.nanoTime());
    if (remainingDelay.isEmpty() || flushing.contains(to)) {
      return Behaviors.same();
    }
    if (remainingDelay.get().isZero()) {
      flushing.add(to);
      context.getSelf().tell(new Flush(to));
    } else if (!timers.isTimerActive(to)) {
      timers.startSingleTimer(to, new Flush(to), remainingDelay.get());
    }
    return Behaviors.same();
  }

  private Behavior<Message> onFlush(Flush flush) {
    flushing.remove(flush.to());
    timers.cancel(flush.to());
    send(flush.to());
    return Behaviors.same();
  }

  private void send(String to) {
    Parcel parcel = new Parcel(name, batchOf(to).take(System.nanoTime()));
    Address address = addresses.apply(to).orElse(null);
    if (address != null && !parcel.envelopes().isEmpty()) {
      recipient(to, address).ifPresent(party -> party.tell(parcel));
    }
  }

  /**
   * Returns the party's actor, or empty if its node may be absent. Akka would queue the message for
   * the next incarnation, which would treat it as a replay.
   */
  private Optional<ActorRef<Parcel>> recipient(String party, Address address) {
    ActorRef<Parcel> any =
        anyIncarnation.computeIfAbsent(
            address,
            _ ->
                ActorRefResolver.get(context.getSystem())
                    .resolveActorRef(address + "/user/" + PARTY));
    ClusterEvent.CurrentClusterState seen = cluster.state();
    for (Member member : seen.getMembers()) {
      if (member.address().equals(address)) {
        // A member is downed as soon as its next incarnation asks to join, so send to that one.
        return member.status().equals(MemberStatus.down())
            ? Optional.of(any)
            : identified(party, member.uniqueAddress(), any).or(() -> Optional.of(any));
      }
    }
    // Before joining, a node other than a coordinator only sends replies, so the recipient exists.
    boolean joining =
        !seen.getMembers().iterator().hasNext()
            && !cluster.selfMember().hasRole(Role.COORDINATOR.label());
    return joining ? Optional.of(any) : Optional.empty();
  }

  /**
   * Returns the party's actor in this incarnation if it is known; otherwise starts resolving it.
   */
  private Optional<ActorRef<Parcel>> identified(
      String party, UniqueAddress member, ActorRef<Parcel> any) {
    Incarnation known = incarnations.get(party);
    if (known != null && known.member().equals(member)) {
      return known.actor();
    }
    incarnations.put(party, new Incarnation(member, Optional.empty()));
    context.pipeToSelf(
        Patterns.ask(Adapter.toClassic(any), new Identify(Option.empty()), IDENTIFY_TIMEOUT),
        (answer, failure) ->
            new Identified(
                party,
                new Incarnation(
                    member,
                    answer instanceof ActorIdentity identity
                        ? identity.getActorRef().map(Adapter::toTyped)
                        : Optional.empty())));
    return Optional.empty();
  }

  private Behavior<Message> onIdentified(Identified message) {
    Incarnation answer = message.incarnation();
    Incarnation asked = incarnations.get(message.party());
    if (asked != null && asked.member().equals(answer.member())) {
      if (answer.actor().isPresent()) {
        incarnations.put(message.party(), answer);
      } else {
        incarnations.remove(message.party());
      }
    }
    return Behaviors.same();
  }
}
