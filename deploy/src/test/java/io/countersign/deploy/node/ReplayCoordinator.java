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
 * A coordinator for tests that records its traffic and replays it. It uses the real node, keys and
 * transport, but runs {@link ReplayScript} in place of the coordinator actor.
 */
final class ReplayCoordinator {
  private ReplayCoordinator() {}

  /** A received envelope, both opened and as it was on the wire. */
  record Heard(EnvelopeOpener.Opened opened, SealedEnvelope raw) {}

  /**
   * @param tries the number of invalid envelopes to send
   */
  static Behavior<SealedEnvelope> create(
      String name, NodeKeys keys, Outbox outbox, Clock clock, Path folder, int tries, long seed) {
    return Behaviors.setup(context -> {
      BlockingQueue<Heard> heard = new LinkedBlockingQueue<>();
      EnvelopeOpener opener =
          new EnvelopeOpener(
              name,
              keys.ring(),
              Set.of(Role.DEVICE, Role.AGENTS, Role.MESSAGE_SERVER),
              keys.agreement(),
              clock);
      WholeCluster cluster = new WholeCluster(context.getSystem(), keys.ring());
      ReplayScript script =
          new ReplayScript(name, keys, outbox, cluster, clock, folder, heard, tries, seed);
      Thread thread = new Thread(script, "replay");
      thread.setDaemon(true);
      thread.start();
      return Behaviors.receive(SealedEnvelope.class)
          .onAnyMessage(message -> {
            // A message server's status is not a reply from its device.
            Arrivals.open(opener, message)
                .filter(one -> !(one.message() instanceof ServerProtocol.ServerState))
                .ifPresent(one -> heard.add(new Heard(one, message)));
            return Behaviors.same();
          })
          .build();
    });
  }
}
