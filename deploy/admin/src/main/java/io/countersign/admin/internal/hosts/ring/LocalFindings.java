package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.backup.renewing.Renewal;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.incidents.pause.SitePause;
import io.countersign.admin.internal.service.ServiceHealth;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The findings that only this machine can make: of its rolled-back nodes, paused devices, renewing
 * backups, hot standbys and crypto services.
 */
public final class LocalFindings {
  private LocalFindings() {}

  public static List<Finding> of(RingFolder folder) throws InterruptedException {
    return of(folder, Renewal.finding(folder));
  }

  /** Like {@link #of(RingFolder)}, but spares verifying the nodes' records, given the newest. */
  static List<Finding> of(RingFolder folder, Ring ring) throws InterruptedException {
    return of(folder, Renewal.finding(folder, ring));
  }

  private static List<Finding> of(RingFolder folder, Optional<Finding> renewal)
      throws InterruptedException {
    List<NodeConfig> nodes = RingHome.nodes(folder, Listener.SILENT);
    List<Finding> found = new ArrayList<>(ServiceHealth.findings(folder));
    found.addAll(SitePause.findings(folder, nodes));
    for (Finding halted : RolledBackNodes.of(nodes)) {
      found.removeIf(
          one -> one.has(FindingCause.SERVICE_DOWN) && one.subject().equals(halted.subject()));
      found.add(halted);
    }
    renewal.ifPresent(found::add);
    try {
      for (CopyState copy : StandbyReport.failing(folder)) {
        String subject = "hot standby of " + copy.party();
        found.add(Finding.of(FindingCause.STANDBY_STALE, subject, State.NEEDS_STEP, copy.reason()));
      }
    } catch (IOException | EvidenceException e) {
      String text = "cannot be checked: " + Causes.of(e);
      found.add(Finding.of(FindingCause.STANDBY_STALE, "hot standbys", State.NEEDS_STEP, text));
    }
    return found;
  }
}
