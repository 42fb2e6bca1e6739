package io.countersign.deploy.cluster;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.DowningProvider;
import java.util.concurrent.TimeUnit;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Who downs whom (DESIGN.md "Decided now" 6): coordinators alone down members that stayed
 * unreachable, and only those that see a majority of the ring's coordinators; everybody else downs
 * nobody and waits. So no two parts of a cut ring can both go on, and a dead coordinator takes
 * nobody with it.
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
