package io.countersign.service.internal.node;

import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.node.NodeExit;
import io.countersign.deploy.node.NodeStopException;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.OwnHead;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The exchange by which the ring witnesses a service's log, and shows the service a head that its
 * log has lost. Exchanges must not overlap.
 */
final class LogWitness {

  private final Ring.Party self;
  private final NodeLog log;
  private final HeadSpeaker speaker;
  private final RingAccess access;
  private final Supplier<String> state;
  private String told = "";
  private boolean compared;
  private volatile OwnHead.@Nullable RolledBack rolledBack;

  private record Shown(List<HeadStatement> heads) {}

  LogWitness(
      Ring.Party self,
      NodeLog log,
      IdentitySigner identity,
      RingAccess access,
      Supplier<String> state) {
    this.state = state;
    this.self = self;
    this.log = log;
    this.speaker = HeadSpeaker.of(self.name(), identity);
    this.access = access;
  }

  /** Only asks at first, so that a new head cannot replace the one that shows a loss. */
  synchronized void exchange() throws InterruptedException {
    HeadStatement head =
        compared
            ? speaker.state(log.head(), Duration.ofNanos(System.nanoTime()))
            : HeadStatement.NONE;
    compared = false;
    try {
      byte[] answer =
          access.coordinators().post("/v1/log-head?state=" + state.get(), Duration.ZERO, head);
      OwnHead.require(
          "the coordinator",
          Json.readIgnoringUnknown("api", answer, Shown.class).heads(),
          self,
          log);
      compared = true;
    } catch (OwnHead.RolledBack e) {
      rolledBack = e;
    }
  }

  /** Stops the node if its log has lost entries. Thread-safe. */
  void requireWhole() {
    OwnHead.RolledBack found = rolledBack;
    if (found != null) {
      throw new NodeStopException(NodeExit.INTEGRITY, String.valueOf(found.getMessage()), found);
    }
  }

  /**
   * Returns true once after each change of the service's state, which the ring should learn at
   * once. For one thread only.
   */
  boolean hasNews() {
    String before = told;
    told = state.get();
    return !told.equals(before);
  }
}
