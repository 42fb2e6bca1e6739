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
import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The watch over this node's membership. It asks the coordinators whether they are alive and count
 * this node as a member, and restarts the node when {@link RejoinPolicy} says that it is in another
 * cluster than they are. A coordinator that answers as a fellow member is here, whoever calls it
 * unreachable: that is another's broken link.
 *
 * <p>A node that reaches a coordinator and is not let in asks two companions, too ({@link Seeds}),
 * and in the end all; one that does not reach it would only call it unreachable. On every node this
 * actor stands at {@link ClusterSettings#PRESENCE_PATH}, and {@link Membership} at {@link
 * ClusterSettings#MEMBER_PATH} once the node is a member, so that the questions find somebody.
 */
public final class Presence extends AbstractBehavior<Presence.Message> {
  static final String MEMBER = "member";

  private static final Duration EVERY = Duration.ofSeconds(3);
  private static final Duration ANSWER = EVERY.minusMillis(500);

  /** While all seems well, the coordinators are asked at every so many looks. */
  private static final int LOOKS_PER_CHECK = 5;

  private static final int FEW_COMPANIONS = 2;
  private static final int LOOKS_BEFORE_ALL = 4;

  private final Cluster cluster;
  private final RingSetup setup;
  private final List<Address> coordinators;
  private final List<Address> companions;
  private final Runnable restart;

  private final RejoinPolicy policy = new RejoinPolicy();
  private long looks;

  /** Looks that found a coordinator alive before this node was let in. */
  private int outside;

  /** Whether a coordinator is alive; this and the following are since the last look. */
  private boolean answered;

  /** Whether a coordinator is a member of another cluster. */
  private boolean elsewhere;

  /** Coordinators that are members of this node's cluster. */
  private final Set<Address> fellows = new HashSet<>();

  private boolean joined;

  /** What it is told. */
  public sealed interface Message permits Look, Alive, Member, Silent {}

  private record Look() implements Message {}

  private record Alive() implements Message {}

  /**
   * @param fellow whether this node is a member of the same cluster
   */
  private record Member(Address coordinator, boolean fellow) implements Message {}

  private record Silent() implements Message {}

  private Presence(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      List<Address> coordinators,
      List<Address> companions,
      Runnable restart,
      Duration every) {
    super(context);
    this.setup = RingSetup.of(context.getSystem());
    this.cluster = Cluster.get(context.getSystem());
    this.coordinators = coordinators;
    this.companions = companions;
    this.restart = restart;
    timers.startTimerWithFixedDelay(new Look(), every);
  }

  /**
   * @param self name of this node
   * @param coordinators addresses of the ring's coordinators other than this node
   * @param restart ends this process so that its supervisor starts it again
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
   * @param every time between two looks
   */
  static Behavior<Message> create(
      ClusterSettings settings,
      Ring ring,
      String self,
      List<Endpoint> coordinators,
      Runnable restart,
      Duration every) {
    List<Address> others = addresses(settings, coordinators);
    List<Address> companions = addresses(settings, Seeds.companions(ring, self));
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new Presence(context, timers, others, companions, restart, every)));
  }

  private static List<Address> addresses(ClusterSettings settings, List<Endpoint> endpoints) {
    return endpoints.stream().map(settings::address).map(AddressFromURIString::parse).toList();
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Look.class, message -> look())
        .onMessage(Alive.class, message -> onAlive())
        .onMessage(Member.class, this::onMember)
        .onMessage(Silent.class, message -> this)
        .build();
  }

  private Behavior<Message> look() {
    setup.setFellows(fellows);
    Coordinators seen = Coordinators.seen(cluster, setup);
    if (seen.joined() && !joined) {
      joined = true;
      ActorRef unused =
          Adapter.actorOf(getContext(), Props.create(Membership.class, Membership::new), MEMBER);
    }
    RejoinPolicy.View view = view(seen);
    if (view == RejoinPolicy.View.OUTSIDE && answered && !companions.isEmpty()) {
      askCompanions(++outside);
    }
    boolean mustRestart =
        policy.mustRestart(
            new RejoinPolicy.Round(view, answered, elsewhere, !fellows.isEmpty(), seen.all()));
    answered = false;
    elsewhere = false;
    fellows.clear();
    if (mustRestart) {
      getContext()
          .getLog()
          .warn(
              "the coordinator lives in another cluster than this node ({}), which restarts to join",
              cluster.selfMember().status());
      restart.run();
    } else if (seen.joined() && policy.isCoordinatorWaiting() && isInTheWay()) {
      getContext()
          .getLog()
          .warn("the coordinator comes back only without this node, which does not reach another");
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
    return cluster.selfMember().status() == MemberStatus.removed()
        ? RejoinPolicy.View.OUTSIDE
        : RejoinPolicy.View.ACCEPTED;
  }

  /**
   * Whether nobody comes into the cluster for what this node says. Who would decide about it waits
   * outside.
   */
  private boolean isInTheWay() {
    return !companions.isEmpty()
        && BrokenLinks.seen(cluster).links().stream()
            .anyMatch(link -> link.from().equals(cluster.selfMember()));
  }

  /** Asks all coordinators unless a majority seems reachable; then it checks those now and then. */
  private void askCoordinators() {
    Coordinators reachable = Coordinators.seen(cluster, setup.ring(), Set.of());
    if (!reachable.isMajority() || policy.isInDoubt()) {
      coordinators.forEach(this::ask);
    } else if (++looks % LOOKS_PER_CHECK == 0) {
      coordinators.stream().filter(reachable.there()::contains).forEach(this::ask);
    }
  }

  private void askCompanions(int look) {
    int many = look == 1 ? FEW_COMPANIONS : look == LOOKS_BEFORE_ALL ? companions.size() : 0;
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
            (fellow, failure) ->
                fellow instanceof Boolean is ? new Member(coordinator, is) : new Silent());
  }

  private Behavior<Message> onAlive() {
    answered = true;
    return this;
  }

  private Behavior<Message> onMember(Member message) {
    if (message.fellow()) {
      fellows.add(message.coordinator());
    } else {
      elsewhere = true;
    }
    return this;
  }
}
