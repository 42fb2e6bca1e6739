package io.countersign.deploy.cluster;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.DowningProvider;
import java.util.concurrent.TimeUnit;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * The cluster's downing provider (split-brain policy). Only a coordinator that sees a majority of
 * the ring's coordinators removes unreachable members; all other nodes wait. So at most one side of
 * a partition continues, and a coordinator's death removes no other node.
 */
public final class CoordinatorDowning extends DowningProvider {
  /** Called by Akka. */
  public CoordinatorDowning(ActorSystem system) {}

  @Override
  public FiniteDuration downRemovalMargin() {
    return FiniteDuration.create(0, TimeUnit.SECONDS);
  }

  @Override
  public Option<Props> downingActorProps() {
    return Option.apply(
        Props.create(DowningActor.class, DowningActor::new)
            .withDispatcher("akka.actor.internal-dispatcher"));
  }
}
