package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.ring.LastKnownTokensAndBackups;
import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@code doctor} that asks this host's coordinator about the health of the Raft group,
 * in which the coordinators replicate their journal. It uses that coordinator's own keys, because a
 * site's host has no requester that could ask the ring.
 */
final class GroupCheck {
  private GroupCheck() {}

  /** Returns the findings about the group; none if no Raft member on this host answers. */
  static List<Finding> of(RingFolder folder, VerifiedRecords records, Clock clock)
      throws InterruptedException {
    for (String node : folder.nodeNames()) {
      try {
        NodeConfig config = NodeConfigReader.read(folder.node(node).config());
        if (config.part() instanceof NodeConfig.CoordinatorPart part && part.database().isEmpty()) {
          try (NodeKeys keys = NodeKeys.open(config, records, clock)) {
            return ask(folder, config, keys, clock);
          }
        }
      } catch (ConfigException | TlsException reportedByNodeCheck) {
        // The check of that node names the problem.
      }
    }
    return List.of();
  }

  private static List<Finding> ask(RingFolder folder, NodeConfig config, NodeKeys keys, Clock clock)
      throws InterruptedException {
    Ring ring = keys.ring();
    if (ring.inForce(Role.COORDINATOR).size() == 1) {
      return List.of();
    }
    var part = (NodeConfig.CoordinatorPart) Moves.applied(config, ring).part();
    var connection =
        new CoordinatorConnection(
            config.node(),
            part.api().toString(),
            ring,
            keys.tls(),
            new RecordFiles(keys.records().file(0)),
            clock);
    Optional<CoordinatorReport> report = CoordinatorSurvey.reportOf(connection);
    TokensAndBackups tokensAndBackups = new LastKnownTokensAndBackups(folder, ring).offline();
    return report
        .filter(CoordinatorReport::isGroup)
        .map(group ->
            Assessment.ofCoordinators(tokensAndBackups, SignsOfLife.NONE, group).findings())
        .orElse(List.of());
  }
}
