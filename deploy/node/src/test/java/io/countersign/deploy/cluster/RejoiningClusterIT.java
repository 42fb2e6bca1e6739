package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.deploy.node.internal.RejoiningCluster;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RejoiningClusterIT {
  private static final SealedEnvelope MESSAGE =
      new SealedEnvelope(
          Octets.of(new byte[100]), Octets.of(new byte[64]), 1, 1, 2, Octets.of(new byte[100]));

  private final AtomicInteger starts = new AtomicInteger();
  private final List<ActorSystem<Void>> members = new CopyOnWriteArrayList<>();
  private final List<Integer> answeredThrough = new CopyOnWriteArrayList<>();

  @Test
  void oneRoleAnswersThroughEachIncarnationAlthoughAStartFails() throws IOException {
    try (RejoiningCluster cluster = new RejoiningCluster(secondStartFails())) {
      ActorSystem<SealedEnvelope> role =
          ActorSystem.create(
              Behaviors.receiveMessage(message -> {
                cluster.send(DEVICE, message);
                return Behaviors.same();
              }),
              "role");
      cluster.deliverTo(role);
      CompletableFuture<Void> running =
          CompletableFuture.runAsync(
              () -> cluster.rejoinUntil(role.getWhenTerminated().toCompletableFuture()));
      try {
        members.get(0).<SealedEnvelope>unsafeUpcast().tell(MESSAGE);
        await("the first answer", () -> answeredThrough.size() == 1);
        members.get(0).terminate();
        await("another incarnation", () -> members.size() == 2);
        members.get(1).<SealedEnvelope>unsafeUpcast().tell(MESSAGE);
        await("the second answer", () -> answeredThrough.size() == 2);
      } finally {
        role.terminate();
        running.join();
      }
    }

    assertThat(answeredThrough).containsExactly(1, 3);
    assertThat(members).hasSize(2).allMatch(member -> member.whenTerminated().isCompleted());
  }

  private RejoiningCluster.Starter secondStartFails() {
    return party -> {
      int start = starts.incrementAndGet();
      if (start == 2) {
        throw new IOException("no address");
      }
      ActorSystem<Void> member =
          ActorSystem.create(
              party.apply((to, message) -> answeredThrough.add(start)).unsafeCast(), "member");
      members.add(member);
      return member;
    };
  }
}
