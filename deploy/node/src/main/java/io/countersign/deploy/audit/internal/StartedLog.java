package io.countersign.deploy.audit.internal;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.NodeNotices;
import io.countersign.protocol.wire.RecordMark;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/** The audit log of a node that rebuilds no state from it. */
public final class StartedLog {
  private StartedLog() {}

  /**
   * Opens the log, checks the node's records against it, and logs the start.
   *
   * @throws IllegalArgumentException if the records were rolled back
   */
  public static NodeLog open(NodeConfig config, NodeKeys keys, Clock clock) throws IOException {
    RecordMark records = new RecordMark();
    LatestRecords latest = new LatestRecords(NodeNotices::topic);
    NodeLog log =
        NodeLog.open(
            config.log(),
            LogSigners.of(config.node(), keys.identity()),
            clock,
            record -> {
              records.accept(record);
              latest.accept(record);
            });
    log.remember(latest);
    boolean begun = false;
    try {
      records.agree(keys.ring(), log);
      log.commit(List.of(LogEntry.of("node-started", Map.of("record", keys.ring().sequence()))));
      begun = true;
      return log;
    } finally {
      if (!begun) {
        log.close();
      }
    }
  }
}
