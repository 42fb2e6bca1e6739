package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;

/**
 * Adapts the findings to a ring of laptops, which runs only while its holders meet. Each laptop has
 * a device and a coordinator, and it is normal that some are absent. One finding about the absent
 * laptops replaces those that call their nodes down.
 */
public final class LaptopFindings {

  private LaptopFindings() {}

  /**
   * Returns the adapted findings. They are unchanged if no laptop is absent, or the ring has none.
   */
  public static List<Finding> explain(Ring ring, List<Finding> findings) {
    List<Laptop> all = Laptop.in(ring);
    List<Laptop> absent = all.stream().filter(laptop -> isAbsent(laptop, findings)).toList();
    if (absent.isEmpty()) {
      return findings;
    }
    List<Finding> result = new ArrayList<>(findings);
    result.removeIf(finding ->
        finding.has(FindingCause.NO_SPARE_COORDINATOR)
            || absent.stream()
                .anyMatch(
                    laptop -> isDeviceDown(laptop, finding) || isCoordinatorDown(laptop, finding)));
    int present = all.size() - absent.size();
    boolean hasMajority = 2 * present > all.size();
    boolean isServed =
        findings.stream().noneMatch(finding -> finding.has(FindingCause.NO_COORDINATOR_SERVES));
    String effect;
    if (!hasMajority) {
      effect = "a meeting needs %d of the %d laptops".formatted(all.size() / 2 + 1, all.size());
    } else if (isServed) {
      effect = "the meeting can sign, but cannot make new shares";
    } else {
      effect = "one more is needed if a present laptop's coordinator has no vote";
    }
    Step join = RingKind.of(ring).start(absent.get(0).name()).onlyIf("its holder is here");
    Finding absence =
        Finding.of(
            FindingCause.LAPTOP_ABSENT,
            Wording.of("laptop", absent.stream().map(Laptop::name).toList()),
            hasMajority && isServed ? Finding.State.ADVICE : Finding.State.NEEDS_STEP,
            "absent; " + effect,
            isServed ? join : join.in(Stage.REPAIR));
    // An absent laptop may bring the missing vote, which is better than starting a new group.
    result.add(isServed ? result.size() : 0, absence);
    return result;
  }

  /**
   * Returns true if the laptop's coordinator is silent, and its device too, if anything is known of
   * devices. One node that is down beside a running one is a fault, and keeps its own finding.
   */
  private static boolean isAbsent(Laptop laptop, List<Finding> findings) {
    boolean isCoordinatorDown =
        findings.stream().anyMatch(finding -> isCoordinatorDown(laptop, finding));
    boolean isDeviceDown = findings.stream().anyMatch(finding -> isDeviceDown(laptop, finding));
    boolean areDevicesUnknown =
        findings.stream().anyMatch(finding -> finding.has(FindingCause.NO_COORDINATOR_SERVES));
    return isCoordinatorDown && (isDeviceDown || areDevicesUnknown);
  }

  private static boolean isDeviceDown(Laptop laptop, Finding finding) {
    return finding.has(FindingCause.DEVICE_DOWN)
        && finding.subject().equals("device " + laptop.name());
  }

  private static boolean isCoordinatorDown(Laptop laptop, Finding finding) {
    return finding.has(FindingCause.COORDINATOR_DOWN)
        && finding.subject().equals("coordinator " + laptop.coordinator());
  }
}
