package io.countersign.service.internal.node;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.deploy.node.internal.ServiceRole;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The main thread of a service's process. It does nothing that waits for the network. */
public final class ServiceMain implements ServiceRole {
  private static final Duration TICK = Duration.ofMillis(100);

  @Override
  public void run(NodeConfig config, NodeConfig.ServicePart part, NodeKeys keys, Clock clock)
      throws IOException {
    OwnEntry own = new OwnEntry(keys.ring(), config.node());
    try (ServiceNode node = new ServiceNode(config, part, keys, clock)) {
      Controls controls = node.start();
      while (!Thread.currentThread().isInterrupted()
          && !keys.ring().revokes(config.node())
          && own.change().isEmpty()) {
        controls.watch();
        LockSupport.parkNanos(TICK.toNanos());
      }
    }
  }
}
