package io.countersign.deploy.cluster;

import akka.actor.AbstractActorWithTimers;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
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
 * The actor behind {@link CoordinatorDowning}. It also ends its actor system when peers have
 * quarantined it ({@link RemovalNotices}), so that a new one can join.
 *
 * <p>One node's report marks a member unreachable for the whole cluster, and no restarted node can
 * rejoin while any member is so marked. The coordinator therefore probes a member before downing
 * it. A member that answers stays, unless a node is waiting to rejoin: then the member with the
 * most {@link BrokenLinks} is downed. Members that cannot reach the coordinator are probed too,
 * because a node can do no work without it.
 */
final class DowningActor extends AbstractActorWithTimers {
  private static final Logger LOG = LoggerFactory.getLogger(DowningActor.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final Cluster cluster = Cluster.get(getContext().getSystem());

  private final DowningDeadlines<Member> lost =
      new DowningDeadlines<>(ClusterSettings.STABLE_AFTER, ClusterSettings.STABLE_AFTER_AWAITED);

  /**
   * The last time a responsive member was downed. Its links still count until that takes effect.
   */
  private Duration lastResponsiveDowned = now().minus(ClusterSettings.STABLE_AFTER);

  private final Optional<RingSetup> ring =
      getContext().getSystem().settings().setup().get(RingSetup.class);

  private final RemovalNotices notices =
      ring.map(RemovalNotices::new)
          .orElseGet(() -> new RemovalNotices(sender -> true, Address::toString));

  private enum Tick {
    TICK
  }

  /** The result of probing a member that is reported unreachable. */
  private record Probed(Member member, boolean answers) {}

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
        .match(Probed.class, this::onProbed)
        .match(
            ThisActorSystemQuarantinedEvent.class, m -> onQuarantined(m.remoteAddress().address()))
        .build();
  }

  private void onTick() {
    lost.lost(suspects(), isAwaited(), now());
    if (ring.filter(r -> !r.mayDown(Coordinators.seen(cluster, r))).isPresent()) {
      lost.hold(now());
    } else {
      lost.due(now()).forEach(this::probe);
    }
    ring.ifPresent(this::removeRevoked);
    ring.ifPresent(this::removeMoved);
  }

  private Set<Member> suspects() {
    return BrokenLinks.seen(cluster).suspects(cluster.selfMember());
  }

  /** Returns true if a restarted node is waiting for the removal of its previous incarnation. */
  private boolean isAwaited() {
    for (Member member : cluster.state().getMembers()) {
      if (member.status().equals(MemberStatus.down())) {
        return true;
      }
    }
    return false;
  }

  /** Downs revoked members, reachable or not. */
  private void removeRevoked(RingSetup setup) {
    for (Member member : cluster.state().getMembers()) {
      if (!member.status().equals(MemberStatus.down()) && setup.isRevoked(member.address())) {
        LOG.warn("node {} is revoked: it is removed from the cluster", member.address());
        cluster.down(member.address());
      }
    }
  }

  /** Downs what is left of moved nodes at their former addresses, where it would block joins. */
  private void removeMoved(RingSetup setup) {
    for (Member member : cluster.state().getMembers()) {
      if (!member.status().equals(MemberStatus.down())
          && !member.address().equals(cluster.selfAddress())
          && setup.isVacated(member.address())) {
        down(member, "has another address now");
      }
    }
  }

  private void probe(Member member) {
    CompletionStage<Probed> answer =
        getContext()
            .actorSelection(member.address() + ClusterSettings.PRESENCE_PATH)
            .resolveOne(PROBE_TIMEOUT)
            .handle((found, failure) -> new Probed(member, found != null));
    Patterns.pipe(answer, getContext().dispatcher()).to(getSelf());
  }

  private void onProbed(Probed probed) {
    if (!suspects().contains(probed.member())) {
      return; // Reachable again, or removed. Downing the address would hit its next incarnation.
    }
    if (!probed.answers()) {
      down(probed.member(), "does not answer");
    } else if (isAwaited()) {
      downWorstConnected();
    } else {
      LOG.warn(
          "{} responds, but has a broken link to another node; check the network",
          probed.member().address());
    }
  }

  private void downWorstConnected() {
    if (now().minus(lastResponsiveDowned).compareTo(ClusterSettings.STABLE_AFTER_AWAITED) > 0) {
      lastResponsiveDowned = now();
      BrokenLinks<Member> links = BrokenLinks.seen(cluster);
      links
          .worst(member -> !member.hasRole(Role.COORDINATOR.label()))
          .or(() -> links.worst(this::isSpare))
          .ifPresent(
              member -> down(member, "has broken links that keep restarted nodes from rejoining"));
    }
  }

  /** Returns true for another coordinator whose removal would still leave a majority. */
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
    RemovalNotices.Verdict verdict = notices.from(by);
    if (verdict == RemovalNotices.Verdict.BELIEVE) {
      LOG.warn("{} has removed this node from the cluster: it joins again", by);
      // Downing itself would do nothing if the cluster's welcome never arrived.
      var _ =
          CoordinatedShutdown.get(getContext().getSystem())
              .runAll(CoordinatedShutdown.clusterDowningReason());
    } else if (verdict == RemovalNotices.Verdict.WARN) {
      LOG.warn("{} says that this node was removed. If no other node agrees, inspect that one", by);
    }
  }
}
