package io.countersign.deploy.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Delivers sealed messages to parties by name: to where the receptionist lists them; and as long as
 * it does not know a node that has just joined, which takes it some seconds, to the address that
 * the ring's record gives. A party that is not there gets nothing, now or later, and the sender's
 * deadline notices. Messages travel in {@link Parcel}s, when {@link Batching} says.
 *
 * <p>Thread: an actor; {@link #outbox} may be used by any.
 */
public final class Post {
  /** Name of the party's actor below its node's guardian. */
  public static final String PARTY = "party";

  private final ActorContext<Message> context;
  private final TimerScheduler<Message> timers;
  private final String name;
  private final Cluster cluster;
  private final Map<String, Address> addresses;
  private final ActorRef<Receptionist.Listing> listings;
  private final Map<String, Line> lines = new HashMap<>();
  private final Map<String, Batching> batches = new HashMap<>();

  /** Parties for whom a {@link Flush} is in the mailbox. */
  private final Set<String> flushing = new HashSet<>();

  /** What the post is told. */
  public sealed interface Message {}

  private record Arrived(String from, int messages) implements Message {}

  private record Flush(String to) implements Message {}

  private record Deliver(String to, SealedEnvelope message) implements Message {}

  private record Listed(Receptionist.Listing listing) implements Message {}

  /**
   * What is known of one party.
   *
   * @param usual where it is by the record; whoever lives there would get it, also later
   * @param listed its present lives, and no other
   */
  private record Line(Optional<ActorRef<Parcel>> usual, Set<ActorRef<Parcel>> listed) {}

  private Post(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      String name,
      Map<String, Address> addresses) {
    this.context = context;
    this.timers = timers;
    this.name = name;
    this.cluster = Cluster.get(context.getSystem());
    this.addresses = addresses;
    this.listings = context.messageAdapter(Receptionist.Listing.class, Listed::new);
  }

  /**
   * The post office of a node.
   *
   * @param name of its party
   * @param addresses of the cluster's nodes, by the name of their party
   */
  public static Behavior<Message> create(String name, Map<String, Address> addresses) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new Post(context, timers, name, Map.copyOf(addresses)).open()));
  }

  /** The port by which parties send. */
  public static Outbox outbox(ActorRef<Message> post) {
    return (to, message) -> post.tell(new Deliver(to, message));
  }

  /** A party as the post offices of other nodes reach it; to be spawned as {@link #PARTY}. */
  public static Behavior<Parcel> addressee(ActorRef<Message> post, Behavior<SealedEnvelope> party) {
    return Behaviors.intercept(
        () ->
            new Unpacking(
                parcel -> post.tell(new Arrived(parcel.from(), parcel.envelopes().size()))),
        party);
  }

  /** Under which a party is found. */
  public static ServiceKey<Parcel> key(String party) {
    return ServiceKey.create(Parcel.class, "party-" + party);
  }

  private Behavior<Message> open() {
    return Behaviors.receive(Message.class)
        .onMessage(Deliver.class, this::onDeliver)
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Flush.class, this::onFlush)
        .onMessage(Listed.class, this::onListed)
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

  /** Anybody can name any sender; only those count to whom something was sent. */
  private Behavior<Message> onArrived(Arrived arrived) {
    if (!batches.containsKey(arrived.from())) {
      return Behaviors.same();
    }
    batchOf(arrived.from()).arrived(arrived.messages(), System.nanoTime());
    return plan(arrived.from());
  }

  private Batching batchOf(String party) {
    return batches.computeIfAbsent(
        party, unused -> new Batching(cluster.selfMember().hasRole(Role.COORDINATOR.label())));
  }

  /** What is due leaves together with whatever is in the mailbox already. */
  private Behavior<Message> plan(String to) {
    Optional<Duration> patience = batchOf(to).patience(System.nanoTime());
    if (patience.isEmpty() || flushing.contains(to)) {
      return Behaviors.same();
    }
    if (patience.get().isZero()) {
      flushing.add(to);
      context.getSelf().tell(new Flush(to));
    } else if (!timers.isTimerActive(to)) {
      timers.startSingleTimer(to, new Flush(to), patience.get());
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
    if (parcel.envelopes().isEmpty()) {
      return;
    }
    Line line = lines.computeIfAbsent(to, this::subscribe);
    Optional<ActorRef<Parcel>> joining =
        line.usual().filter(party -> isJoining(party.path().address(), line));
    if (joining.isPresent()) {
      joining.get().tell(parcel);
    } else {
      line.listed().forEach(party -> party.tell(parcel));
    }
  }

  /**
   * Whether a node is there that the receptionist does not know yet. Nothing is sent to an address
   * where nobody may be: it would be kept for whoever comes, who would take it for a replay.
   */
  private boolean isJoining(Address address, Line line) {
    ClusterEvent.CurrentClusterState seen = cluster.state();
    for (Member member : seen.getMembers()) {
      if (member.address().equals(address)) {
        // A member is down as soon as its next life asks to join, which waits for its removal.
        return line.listed().isEmpty() || member.status() == MemberStatus.down();
      }
    }
    // Before it has joined, a node answers, and does not ask, unless it is a coordinator.
    return !seen.getMembers().iterator().hasNext()
        && !cluster.selfMember().hasRole(Role.COORDINATOR.label());
  }

  private Line subscribe(String party) {
    context.getSystem().receptionist().tell(Receptionist.subscribe(key(party), listings));
    ActorRefResolver resolver = ActorRefResolver.get(context.getSystem());
    return new Line(
        Optional.ofNullable(addresses.get(party))
            .map(address -> resolver.resolveActorRef(address + "/user/" + PARTY)),
        Set.of());
  }

  private Behavior<Message> onListed(Listed message) {
    String party = message.listing().getKey().id().substring("party-".length());
    Set<ActorRef<Parcel>> listed = message.listing().getAllServiceInstances(key(party));
    lines.computeIfPresent(party, (unused, line) -> new Line(line.usual(), listed));
    return Behaviors.same();
  }
}
