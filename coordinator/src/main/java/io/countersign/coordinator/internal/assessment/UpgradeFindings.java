package io.countersign.coordinator.internal.assessment;

import io.countersign.coordinator.internal.assessment.Finding.State;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Advises a ring that lacks the protections of a new one. A trial on one machine is left alone. */
final class UpgradeFindings {
  private static final Pattern LOOPBACK =
      Pattern.compile("(127\\.[0-9.]+|localhost|\\[::1]):[0-9]+");

  private UpgradeFindings() {}

  static Optional<Finding> of(Ring ring) {
    if (Feature.SURVIVAL_PROOFS.in(ring.formatVersion())
        || ring.inForce(Role.DEVICE).stream()
            .allMatch(device -> LOOPBACK.matcher(device.address()).matches())) {
      return Optional.empty();
    }
    String unreported =
        Stream.of(Role.HEARTBEAT, Role.SATELLITE, Role.SERVICE)
            .flatMap(role -> ring.inForce(role).stream())
            .map(Ring.Party::name)
            .collect(Collectors.joining(","));
    Step upgrade =
        unreported.isEmpty()
            ? Step.run("ring", "upgrade")
            : Step.run("ring", "upgrade", "--confirm", unreported);
    return Optional.of(
        Finding.of(
            "ring-outdated",
            "ring " + ring.name(),
            State.ADVICE,
            "no card can replace a lost requester, "
                + (ContinuityKeys.areUsed(ring) ? "" : "a refresh leaves a stolen disk useful, ")
                + "and nothing proves before a removal that those who remain suffice",
            upgrade.administered().onlyIf("all nodes and clients run this release")));
  }
}
