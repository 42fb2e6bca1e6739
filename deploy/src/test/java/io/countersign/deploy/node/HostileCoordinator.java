package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.deploy.byzantine.Arrivals;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.ServerProtocol;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A malicious coordinator for tests. It uses the real node, keys, transport and envelopes, but runs
 * {@link HostileScript} in place of the coordinator actor.
 */
final class HostileCoordinator {
  private HostileCoordinator() {}

  static Behavior<SealedEnvelope> create(
      String name, NodeKeys keys, Outbox outbox, Clock clock, Path folder) {
    return Behaviors.setup(context -> {
      BlockingQueue<EnvelopeOpener.Opened> answers = new LinkedBlockingQueue<>();
      EnvelopeOpener opener =
          new EnvelopeOpener(
              name,
              keys.ring(),
              Set.of(Role.DEVICE, Role.AGENTS, Role.MESSAGE_SERVER),
              keys.agreement(),
              clock);
      WholeCluster cluster = new WholeCluster(context.getSystem(), keys.ring());
      HostileScript script = new HostileScript(name, keys, outbox, cluster, clock, folder, answers);
      Thread thread = new Thread(script, "hostile");
      thread.setDaemon(true);
      thread.start();
      return Behaviors.receive(SealedEnvelope.class)
          .onAnyMessage(message -> {
            // A message server's status is not a reply from its device.
            Arrivals.open(opener, message)
                .filter(one -> !(one.message() instanceof ServerProtocol.ServerState))
                .ifPresent(answers::add);
            return Behaviors.same();
          })
          .build();
    });
  }
}
