package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.pattern.Patterns;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a node can ask another whether both are in the same cluster. */
class MembershipResponderIT {
  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              akka {
                loglevel = WARNING
                actor.provider = cluster
                remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = 0 } }
                cluster { jmx.enabled = off, downing-provider-class = "akka.cluster.NoDowning" }
              }
              """)
          .withFallback(ConfigFactory.defaultReferenceUnresolved())
          .resolve();

  private final ActorSystem coordinator = ActorSystem.create("ring", CONFIG);
  private final ActorSystem device = ActorSystem.create("ring", CONFIG);

  @AfterEach
  void stop() {
    for (ActorSystem system : new ActorSystem[] {device, coordinator}) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }
  }

  @Test
  void knowsAMemberByItsPresentLife() throws InterruptedException {
    join(coordinator, coordinator);
    ActorRef membership =
        coordinator.actorOf(
            Props.create(MembershipResponder.class, MembershipResponder::new), "membership");
    String path = membership.path().toStringWithAddress(Cluster.get(coordinator).selfAddress());
    long life = Cluster.get(device).selfUniqueAddress().longUid();

    assertThat(ask(path, life)).isFalse();

    join(device, coordinator);

    assertThat(ask(path, life)).isTrue();
    assertThat(ask(path, life + 1)).isFalse();
  }

  private static void join(ActorSystem who, ActorSystem whom) throws InterruptedException {
    CountDownLatch up = new CountDownLatch(1);
    Cluster.get(who).registerOnMemberUp(up::countDown);
    Cluster.get(who).join(Cluster.get(whom).selfAddress());
    assertThat(up.await(30, TimeUnit.SECONDS)).isTrue();
  }

  private boolean ask(String path, long life) {
    return (Boolean)
        Patterns.ask(device.actorSelection(path), life, Duration.ofSeconds(20))
            .toCompletableFuture()
            .join();
  }
}
