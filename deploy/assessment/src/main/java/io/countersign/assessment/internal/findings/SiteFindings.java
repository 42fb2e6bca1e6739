package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Replacement;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites the findings of {@code status} for nodes that do not answer because their site is
 * joining, leaving or retired, so that the advice fits. A site is one operator's signing device
 * with its companion nodes.
 */
public record SiteFindings(Ring ring, List<CustodyView.Order> orders) {
  private static final List<FindingCause> NOT_ANSWERING_CAUSES =
      List.of(
          FindingCause.DEVICE_DOWN,
          FindingCause.SOURCE_DOWN,
          FindingCause.SOURCE_UNKNOWN,
          FindingCause.COORDINATOR_DOWN,
          FindingCause.COORDINATOR_UNKNOWN,
          FindingCause.APPROVERS_DOWN,
          FindingCause.APPROVERS_UNKNOWN);

  /** Rewrites the findings in place. */
  public void explain(List<Finding> findings) {
    for (Ring.Party device : ring.parties(Role.DEVICE)) {
      String site = device.name();
      if (!RingSites.isSite(ring, site)) {
        continue;
      }
      if (device.revoked()) {
        List<String> unused = unused(site);
        findings.replaceAll(
            finding -> isAboutSilentNode(finding, unused) ? leftOver(finding, site) : finding);
      } else if (ring.policy().custody().leaving().contains(site)) {
        findings.replaceAll(finding ->
            isAboutSilentNode(finding, List.of(site)) ? leaving(finding, site) : finding);
      } else if (isNew(device)
          && findings.stream().anyMatch(finding -> isAboutSilentNode(finding, List.of(site)))) {
        findings.removeIf(finding -> isAboutSilentNode(finding, RingSites.leftBy(ring, site)));
        findings.replaceAll(finding ->
            isAboutSilentNode(finding, List.of(site)) ? joining(finding, site) : finding);
      }
    }
  }

  private static boolean isAboutSilentNode(Finding finding, List<String> nodes) {
    return NOT_ANSWERING_CAUSES.stream().anyMatch(finding::has)
        && nodes.stream().anyMatch(node -> finding.subject().endsWith(" " + node));
  }

  /**
   * Returns true for a device that waits for its first share on a new host, and not on a rebuilt
   * one.
   */
  private boolean isNew(Ring.Party device) {
    return ring.keysOf(device.name()).isEmpty()
        && ring.policy().custody().reshares().stream()
            .anyMatch(order -> order.holder(device.name()).isPresent())
        && ring.parties(Role.DEVICE).stream()
            .noneMatch(old -> old.revoked() && old.address().equals(device.address()));
  }

  /**
   * Returns a retired site's nodes that have no cards. A revoked device that still counts for a key
   * is yet to be replaced.
   */
  private List<String> unused(String site) {
    return !ring.keysOf(site).isEmpty()
        ? List.of()
        : RingSites.leftBy(ring, site).stream()
            .filter(node -> RingSites.cardsAt(ring, node).isEmpty())
            .toList();
  }

  private static Finding leftOver(Finding finding, String site) {
    return with(
        finding,
        "is left over from the retired site " + site,
        List.of(Step.run("device", "remove", site).administered()));
  }

  /** Returns the finding for a leaving device, unchanged if a resharing waits for that device. */
  private Finding leaving(Finding finding, String site) {
    boolean awaited =
        orders.stream()
            .filter(CustodyView.Order::blocked)
            .flatMap(order -> order.waitingFor().stream())
            .anyMatch(wait -> wait.device().equals(site));
    return awaited
        ? finding
        : with(
            finding,
            "is leaving the ring, and " + finding.text(),
            List.of(RingKind.of(ring).start(site).onlyIf("this lasts")));
  }

  private Finding joining(Finding finding, String site) {
    List<Step> cure = new ArrayList<>();
    Replacement.installSite(ring, site)
        .forEach(step -> cure.add(step.onlyIf("it is not installed yet")));
    cure.add(Cures.at(ring, site, Step.run("doctor")).onlyIf("it is installed"));
    List<String> keys =
        ring.policy().custody().reshares().stream()
            .filter(order -> order.holder(site).isPresent())
            .map(Custody.Reshare::key)
            .toList();
    cure.add(
        Cures.run("key reshare", keys, "--cancel")
            .administered()
            .onlyIf(Cures.IF_LOST)
            .in(Stage.CANCEL));
    return with(finding, "is joining the ring, and " + finding.text(), cure);
  }

  private static Finding with(Finding finding, String text, List<Step> cure) {
    return new Finding(finding.cause(), finding.subject(), finding.state(), text, cure);
  }
}
