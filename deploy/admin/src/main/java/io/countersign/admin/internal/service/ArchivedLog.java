package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogDamaged;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.audit.AuditSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.OptionalInt;

/**
 * The result of archiving a service's audit log.
 *
 * @param moved the number of files
 * @param unforwarded true if files had to stay until they are forwarded
 */
public record ArchivedLog(int moved, boolean unforwarded) {
  /** Moves the older files of the log of the service with this node.conf. */
  public static ArchivedLog move(Path config, Path archive) throws IOException {
    NodeConfig node = NodeConfigReader.read(config);
    NodeConfig.ServicePart part = ServiceNodes.part(node);
    OptionalInt waiting =
        Audit.firstUnforwarded(node.log(), part.folder(), part.block("audit", AuditSettings::read));
    Clock clock = Clock.systemUTC();
    int moved;
    try (NodeKeys keys = NodeKeys.open(NodeKeys.Sources.of(node), clock)) {
      moved =
          LogArchive.move(
              node.log(),
              LogOwners.of(node.node(), keys.identity()),
              clock.instant(),
              waiting.orElse(Integer.MAX_VALUE),
              archive.toAbsolutePath());
    } catch (LogDamaged e) {
      throw new AdminException(Reason.INTEGRITY, "nothing was moved: " + e.getMessage());
    }
    return new ArchivedLog(moved, waiting.isPresent());
  }
}
