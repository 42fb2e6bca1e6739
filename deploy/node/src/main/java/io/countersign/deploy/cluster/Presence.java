package io.countersign.deploy.cluster;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.Props;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.pattern.Patterns;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The membership monitor of a node. It asks the coordinators whether they are alive and count this
 * node as a member, and restarts the node when {@link RejoinPolicy} finds it in a different
 * cluster. A coordinator that confirms the membership counts as reachable, even if another node
 * reports otherwise.
 *
 * <p>A node that reaches a coordinator but is not admitted tries to join through two other nodes
 * too ({@link Seeds}), and later through all. A node that reaches no coordinator does not, because
 * it would only mark the coordinator unreachable. To answer these queries, every node runs this
 * actor at {@link ClusterSettings#PRESENCE_PATH} and, once it has joined, {@link
 * MembershipResponder} at {@link ClusterSettings#MEMBER_PATH}.
 */
public final class Presence extends AbstractBehavior<Presence.Message> {
  static final String MEMBER = "member";

  private static final Duration EVERY = Duration.ofSeconds(3);
  private static final Duration ANSWER = EVERY.minusMillis(500);

  /** While the membership looks healthy, coordinators are queried once in this many rounds. */
  private static final int ROUNDS_PER_CHECK = 5;

  private static final int FEW_COMPANIONS = 2;
  private static final int ROUNDS_BEFORE_ALL = 4;

  private final Cluster cluster;
  private final RingSetup setup;
  private final Supplier<Contacts> currentContacts;
  private List<Address> coordinators = List.of();
  private List<Address> companions = List.of();
  private final Runnable restart;

  private final RejoinPolicy policy = new RejoinPolicy();
  private long rounds;

  /** Rounds in which a coordinator was alive but this node was not yet admitted. */
  private int outside;

  /** True if a coordinator answered. This and the next two fields are reset each round. */
  private boolean answered;

  /** True if a coordinator is a member of another cluster. */
  private boolean elsewhere;

  /** Coordinators that are members of this node's cluster. */
  private final Set<Address> confirmers = new HashSet<>();

  private boolean joined;
  private String reported = "";

  /** The monitor's message protocol. */
  public sealed interface Message permits Tick, Alive, Member, Silent {}

  /** The other coordinators, and the nodes through which this one may also join. */
  private record Contacts(List<Address> coordinators, List<Address> companions) {}

  private record Tick() implements Message {}

  private record Alive() implements Message {}

  /** A coordinator's answer; {@code confirmed} is true if this node is a member of its cluster. */
  private record Member(Address coordinator, boolean confirmed) implements Message {}

  private record Silent() implements Message {}

  private Presence(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      Supplier<Contacts> currentContacts,
      Runnable restart,
      Duration every) {
    super(context);
    context.setLoggerName(Presence.class);
    this.setup = RingSetup.of(context.getSystem());
    this.cluster = Cluster.get(context.getSystem());
    this.currentContacts = currentContacts;
    this.restart = restart;
    timers.startTimerWithFixedDelay(new Tick(), every);
  }

  /**
   * @param self this node's name
   * @param coordinators addresses of the ring's coordinators other than this node
   * @param restart stops this actor system, so that a new one joins
   */
  public static Behavior<Message> create(
      ClusterSettings settings,
      Ring ring,
      String self,
      List<Endpoint> coordinators,
      Runnable restart) {
    return create(settings, ring, self, coordinators, restart, EVERY);
  }

  /**
   * @param every the interval between rounds
   */
  static Behavior<Message> create(
      ClusterSettings settings,
      Ring ring,
      String self,
      List<Endpoint> coordinators,
      Runnable restart,
      Duration every) {
    long first = ring.sequence();
    Supplier<Contacts> contacts =
        () ->
            new Contacts(
                addresses(
                    settings,
                    ring.sequence() == first ? coordinators : Seeds.otherCoordinators(ring, self)),
                addresses(settings, Seeds.companions(ring, self)));
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new Presence(context, timers, contacts, restart, every)));
  }

  private static List<Address> addresses(ClusterSettings settings, List<Endpoint> endpoints) {
    return endpoints.stream().map(settings::address).map(AddressFromURIString::parse).toList();
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, message -> round())
        .onMessage(Alive.class, message -> onAlive())
        .onMessage(Member.class, this::onMember)
        .onMessage(Silent.class, message -> this)
        .build();
  }

  private Behavior<Message> round() {
    Contacts contacts = currentContacts.get();
    coordinators = contacts.coordinators();
    companions = contacts.companions();
    setup.setConfirmers(confirmers);
    Coordinators seen = Coordinators.seen(cluster, setup);
    if (seen.joined() && !joined) {
      joined = true;
      ActorRef _ =
          Adapter.actorOf(
              getContext(),
              Props.create(MembershipResponder.class, MembershipResponder::new),
              MEMBER);
    }
    String status = seen.isMajority() ? Readiness.INSIDE : Readiness.OUTSIDE;
    if (!status.equals(reported)) {
      reported = status;
      Readiness.status(status);
    }
    RejoinPolicy.View view = view(seen);
    if (view == RejoinPolicy.View.OUTSIDE && answered && !companions.isEmpty()) {
      askCompanions(++outside);
    }
    boolean mustRestart =
        policy.mustRestart(
            new RejoinPolicy.Round(view, answered, elsewhere, !confirmers.isEmpty(), seen.all()));
    String why = answered ? "the coordinator is in another cluster" : "no coordinator answers";
    // A coordinator that waits for the others to start has lost nobody.
    mustRestart &=
        answered
            || !seen.there().contains(cluster.selfAddress())
            || !cluster.state().getUnreachable().isEmpty();
    answered = false;
    elsewhere = false;
    confirmers.clear();
    if (mustRestart) {
      getContext()
          .getLog()
          .warn(
              "{}; this node ({}) leaves its cluster to join again",
              why,
              cluster.selfMember().status());
      restart.run();
    } else if (seen.joined() && policy.isCoordinatorWaiting() && blocksJoins()) {
      getContext()
          .getLog()
          .warn(
              "leaving the cluster: this node cannot reach a member, which keeps the coordinator"
                  + " from rejoining");
      cluster.down(cluster.selfAddress());
    } else {
      askCoordinators();
    }
    return this;
  }

  private RejoinPolicy.View view(Coordinators seen) {
    if (seen.joined()) {
      return seen.isMajority() ? RejoinPolicy.View.MAJORITY : RejoinPolicy.View.MINORITY;
    }
    // Akka reports a node as removed until it has been accepted.
    return cluster.selfMember().status().equals(MemberStatus.removed())
        ? RejoinPolicy.View.OUTSIDE
        : RejoinPolicy.View.ACCEPTED;
  }

  /**
   * Returns true if this node's own unreachability reports block joins. The coordinator that would
   * resolve them is itself waiting to join.
   */
  private boolean blocksJoins() {
    return !companions.isEmpty()
        && BrokenLinks.seen(cluster).links().stream()
            .anyMatch(link -> link.from().equals(cluster.selfMember()));
  }

  /** Queries all coordinators when in doubt; otherwise only the reachable ones, occasionally. */
  private void askCoordinators() {
    Coordinators reachable = Coordinators.seen(cluster, setup.ring(), Set.of());
    if (!reachable.isMajority() || policy.isInDoubt()) {
      coordinators.forEach(this::ask);
    } else if (++rounds % ROUNDS_PER_CHECK == 0) {
      coordinators.stream().filter(reachable.there()::contains).forEach(this::ask);
    }
  }

  private void askCompanions(int round) {
    int many = round == 1 ? FEW_COMPANIONS : round == ROUNDS_BEFORE_ALL ? companions.size() : 0;
    if (many > 0) {
      cluster.joinSeedNodes(
          Stream.concat(coordinators.stream(), companions.stream().limit(many)).toList());
    }
  }

  private void ask(Address coordinator) {
    ActorSystem system = Adapter.toClassic(getContext().getSystem());
    getContext()
        .pipeToSelf(
            system.actorSelection(coordinator + ClusterSettings.PRESENCE_PATH).resolveOne(ANSWER),
            (found, failure) -> found == null ? new Silent() : new Alive());
    getContext()
        .pipeToSelf(
            Patterns.ask(
                system.actorSelection(coordinator + ClusterSettings.MEMBER_PATH),
                cluster.selfUniqueAddress().longUid(),
                ANSWER),
            (confirmed, failure) ->
                confirmed instanceof Boolean is ? new Member(coordinator, is) : new Silent());
  }

  private Behavior<Message> onAlive() {
    answered = true;
    return this;
  }

  private Behavior<Message> onMember(Member message) {
    if (message.confirmed()) {
      confirmers.add(message.coordinator());
    } else {
      elsewhere = true;
    }
    return this;
  }
}
