package io.countersign.admin.internal.hosts.node;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.coordinator.internal.replication.OpenRequestCloser;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogDamaged;
import io.countersign.protocol.log.LogInUse;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.Rollback;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/** The decision to let a node run again whose directory is an older copy. */
public final class RollbackAcceptance {
  private RollbackAcceptance() {}

  /**
   * Writes the decision to the node's audit log. Returns false if that has no rollback to accept.
   */
  public static boolean accept(NodeConfig config, String reason, Clock clock, Listener listener)
      throws IOException {
    try (NodeKeys keys = NodeKeys.open(config, clock)) {
      LogOwner owner = LogOwners.of(config.node(), keys.identity());
      Optional<Rollback> pending = Rollback.pending(FileLogStore.open(config.log()), owner, clock);
      if (pending.isEmpty()) {
        return false;
      }
      List<String> consequences =
          List.of(
              pending.get().cause(config.node()) + ".",
              "The node has forgotten what it did in the lost entries, and may answer a request"
                  + " from that time differently. Make sure that no other copy of it runs.");
      if (!listener.confirm(consequences)) {
        throw new AdminException(Reason.LOCAL, RingUpdater.NOT_CONFIRMED);
      }
      if (config.part() instanceof NodeConfig.CoordinatorPart coordinator
          && coordinator.database().isEmpty()) {
        OpenRequestCloser.markRestored(coordinator.journal());
      }
      String user = System.getProperty("user.name");
      return Rollback.accept(FileLogStore.open(config.log()), owner, clock, user, reason)
          .isPresent();
    } catch (LogInUse e) {
      throw new AdminException(
          Reason.LOCAL,
          config.node() + " is running, so it has not halted: see countersign status");
    } catch (LogDamaged e) {
      throw new AdminException(Reason.INTEGRITY, String.valueOf(e.getMessage()));
    }
  }
}
