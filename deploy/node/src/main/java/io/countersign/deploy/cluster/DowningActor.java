package io.countersign.deploy.cluster;

import akka.actor.AbstractActorWithTimers;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.pattern.Patterns;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@link CoordinatorDowning}. A node that another has quarantined was removed while it
 * was cut off: it downs itself, so that its supervisor starts it afresh.
 *
 * <p>One node that does not reach a member is enough to call it unreachable for everybody, and
 * while one is called so nobody comes back into the cluster. So the coordinator asks before it
 * gives a member up, and who answers stays, unless somebody waits to come back: then whoever has
 * most of the {@link BrokenLinks} has to go. Who does not reach the coordinator is asked, too, for
 * without it a node can do nothing.
 */
final class DowningActor extends AbstractActorWithTimers {
  private static final Logger LOG = LoggerFactory.getLogger(DowningActor.class);
  private static final Duration ANSWER = Duration.ofSeconds(2);

  private final Cluster cluster = Cluster.get(getContext().getSystem());

  private final LostMembers<Member> lost =
      new LostMembers<>(ClusterSettings.STABLE_AFTER, ClusterSettings.STABLE_AFTER_AWAITED);

  /** When a member that answers had to go last: its links count until it is down. */
  private Duration sacrificed = now().minus(ClusterSettings.STABLE_AFTER);

  private final Optional<RingSetup> ring =
      getContext().getSystem().settings().setup().get(RingSetup.class);

  private enum Tick {
    TICK
  }

  /** Whether a member that is said to be unreachable answers this coordinator. */
  private record Asked(Member member, boolean answers) {}

  @Override
  public void preStart() {
    getContext()
        .getSystem()
        .eventStream()
        .subscribe(getSelf(), ThisActorSystemQuarantinedEvent.class);
    if (cluster.selfRoles().contains(Role.COORDINATOR.label())) {
      getTimers().startTimerWithFixedDelay(Tick.TICK, Tick.TICK, Duration.ofSeconds(1));
    }
  }

  @Override
  public void postStop() {
    getContext().getSystem().eventStream().unsubscribe(getSelf());
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Tick.class, m -> onTick())
        .match(Asked.class, this::onAsked)
        .match(
            ThisActorSystemQuarantinedEvent.class, m -> onQuarantined(m.remoteAddress().address()))
        .build();
  }

  private void onTick() {
    lost.lost(suspects(), isAwaited(), now());
    if (ring.filter(r -> !r.mayJudge(Coordinators.seen(cluster, r))).isPresent()) {
      lost.hold(now());
    } else {
      lost.due(now()).forEach(this::ask);
    }
    ring.ifPresent(this::removeRevoked);
  }

  private Set<Member> suspects() {
    return BrokenLinks.seen(cluster).suspects(cluster.selfMember());
  }

  /** Whether a node waits to come back until its former life is removed. */
  private boolean isAwaited() {
    for (Member member : cluster.state().getMembers()) {
      if (member.status() == MemberStatus.down()) {
        return true;
      }
    }
    return false;
  }

  /** Who is revoked is no member, whether it answers or not. */
  private void removeRevoked(RingSetup setup) {
    for (Member member : cluster.state().getMembers()) {
      if (member.status() != MemberStatus.down() && setup.isRevoked(member.address())) {
        LOG.warn("node {} is revoked: it is removed from the cluster", member.address());
        cluster.down(member.address());
      }
    }
  }

  private void ask(Member member) {
    CompletionStage<Asked> answer =
        getContext()
            .actorSelection(member.address() + ClusterSettings.PRESENCE_PATH)
            .resolveOne(ANSWER)
            .handle((found, failure) -> new Asked(member, found != null));
    Patterns.pipe(answer, getContext().dispatcher()).to(getSelf());
  }

  private void onAsked(Asked asked) {
    if (!suspects().contains(asked.member())) {
      return; // It is heard again; or removed, and its next life, which has this address, is not.
    }
    if (!asked.answers()) {
      down(asked.member(), "does not answer");
    } else if (isAwaited()) {
      sacrifice();
    } else {
      LOG.warn("{} answers, though some link of it is broken", asked.member().address());
    }
  }

  private void sacrifice() {
    if (now().minus(sacrificed).compareTo(ClusterSettings.STABLE_AFTER_AWAITED) > 0) {
      sacrificed = now();
      BrokenLinks<Member> links = BrokenLinks.seen(cluster);
      links
          .worst(member -> !member.hasRole(Role.COORDINATOR.label()))
          .or(() -> links.worst(this::isSpare))
          .ifPresent(member -> down(member, "has broken links, for which nobody can come back"));
    }
  }

  /** Whether a majority of coordinators is left without this one, which is another than this. */
  private boolean isSpare(Member coordinator) {
    return !coordinator.equals(cluster.selfMember())
        && ring.map(r -> Coordinators.seen(cluster, r))
            .filter(seen -> 2 * (seen.there().size() - 1) > seen.all())
            .isPresent();
  }

  private void down(Member member, String why) {
    LOG.warn(
        "node {} {}: it is removed from the cluster and may join again", member.address(), why);
    cluster.down(member.address());
  }

  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }

  private void onQuarantined(Address by) {
    LOG.warn("{} has removed this node from the cluster: it restarts to join again", by);
    cluster.down(cluster.selfAddress());
  }
}
