package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reports for {@code status} the devices that stay disarmed (unable to sign) because they run
 * another build of Countersign. While the configuration lists no allowed build, a heartbeat source
 * expects its own. A device with another build would otherwise only seem to lack heartbeats.
 *
 * @param builds the start of the software hash that each node reports
 */
public record BuildFindings(
    Shares shares, Map<String, String> builds, List<CustodyView.Order> orders) {
  /**
   * Replaces the findings that only say that such a device is disarmed with one that names its
   * build.
   */
  public void explain(List<Finding> findings) {
    Ring ring = shares.ring();
    List<String> armed =
        shares.status().devices().stream()
            .filter(one -> one.state().equals(SignOfLife.UP) && !one.keys().isEmpty())
            .map(StatusView.DeviceView::name)
            .filter(one -> !build(one).isEmpty())
            .toList();
    if (armed.isEmpty() || !ring.software().builds().isEmpty()) {
      return;
    }
    for (StatusView.DeviceView device : shares.status().devices()) {
      String name = device.name();
      boolean differs =
          ring.guard(name).isPresent()
              && !device.state().equals(SignOfLife.DOWN)
              && !build(name).isEmpty()
              && armed.stream().map(this::build).noneMatch(build(name)::equals);
      if (differs && findings.removeIf(one -> isSymptom(one, device))) {
        findings.add(finding(name, armed.get(0)));
      }
    }
  }

  private String build(String node) {
    return builds.getOrDefault(node, "");
  }

  private boolean isSymptom(Finding finding, StatusView.DeviceView device) {
    if (finding.has(FindingCause.DEVICE_DISARMED)) {
      return finding.subject().equals("device " + device.name());
    }
    return (finding.has(FindingCause.RESHARING) || finding.has(FindingCause.RESHARING_BLOCKED))
        && device.keys().isEmpty()
        && orders.stream()
            .filter(order -> KeyFindings.subject(order).equals(finding.subject()))
            .flatMap(order -> order.waitingFor().stream())
            .anyMatch(
                wait -> wait.device().equals(device.name()) && wait.reason().equals("refused"));
  }

  private Finding finding(String device, String model) {
    Ring ring = shares.ring();
    List<Step> cure = new ArrayList<>();
    cure.add(
        Cures.at(
            ring,
            device,
            Step.byHand(
                "install the package that %s has, for which 'countersign node software' begins with %s"
                    .formatted(model, build(model)))));
    cure.addAll(RingKind.of(ring).restart(device));
    return new Finding(
        FindingCause.BUILD_DIFFERS,
        "device " + device,
        Finding.State.NEEDS_STEP,
        "is disarmed, and runs build %s where %s runs %s; heartbeat sources arm only the builds that they expect"
                .formatted(build(device), model, build(model))
            + shares.effect(shares.livingAt(device)),
        cure);
  }
}
