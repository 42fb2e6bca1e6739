package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.time.internal.Durations;
import io.countersign.protocol.wire.EnvelopeSealer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reports the clocks that are too far from the others', in place of the findings that say only that
 * those nodes do not answer. The coordinator's clock counts as right, unless most devices agree on
 * another time.
 */
public final class ClockFindings {
  private static final Set<FindingCause> NODE_DOWN_CAUSES =
      Set.of(FindingCause.DEVICE_DOWN, FindingCause.APPROVERS_DOWN);
  private static final Step SET_TIME =
      Step.byHand(
          "set the right time, as with 'sudo timedatectl set-ntp true' or 'sudo date --set TIME'");

  private final Ring ring;
  private final StatusView status;
  private final List<ClockOffset> wrongClocks;

  public ClockFindings(Ring ring, StatusView status, List<ClockOffset> clocks) {
    this.ring = ring;
    this.status = status;
    this.wrongClocks = clocks.stream().filter(ClockOffset::exceedsLimit).toList();
  }

  /** Adds a finding for each wrong clock, and removes those that call its node down. */
  public void explain(List<Finding> findings) {
    List<String> cutOff = wrongClocks.stream().map(this::nodeCutOffBy).toList();
    findings.removeIf(finding ->
        NODE_DOWN_CAUSES.stream().anyMatch(finding::has)
            && cutOff.stream().anyMatch(node -> finding.subject().endsWith(" " + node)));
    List<ClockOffset> dissentingMajority = dissentingMajority();
    if (dissentingMajority.isEmpty()) {
      wrongClocks.forEach(
          clock -> findings.add(of(ring, clock, "coordinator " + status.coordinator())));
      return;
    }
    ClockOffset rightClock = dissentingMajority.get(0);
    String reference = Wording.list(dissentingMajority.stream().map(ClockOffset::name).toList());
    // Whatever agrees with the coordinator is as wrong as it is.
    Stream.concat(
            Stream.concat(Stream.of(status.coordinator()), devicesInStep().stream())
                .map(name -> new ClockOffset(name, 0)),
            wrongClocks.stream())
        .map(clock -> clock.relativeTo(rightClock))
        .filter(ClockOffset::exceedsLimit)
        .forEach(clock -> findings.add(of(ring, clock, reference)));
  }

  /** Returns the finding for a clock that differs from that of {@code reference}. */
  public static Finding of(Ring ring, ClockOffset clock, String reference) {
    Optional<Ring.Party> node = ring.party(clock.name());
    return Finding.of(
        FindingCause.CLOCK_WRONG,
        node.map(Wording::subject).orElse(clock.name()),
        Finding.State.NEEDS_STEP,
        "its clock is %s that of %s, and the ring allows %s"
            .formatted(clock.amount(), reference, Durations.text(EnvelopeSealer.LIFETIME)),
        node.isPresent() ? SET_TIME.at(clock.name()) : SET_TIME);
  }

  /** Returns the finding for a machine whose own certificate is not valid yet by its clock. */
  public static Finding beforeCertificate(String problem) {
    return Finding.of(
        FindingCause.CLOCK_WRONG,
        ClockOffset.THIS_MACHINE,
        Finding.State.NEEDS_STEP,
        "its clock is behind (" + problem + ")",
        SET_TIME);
  }

  /** Returns the node that a clock cuts off: for a message server's, its device. */
  private String nodeCutOffBy(ClockOffset clock) {
    return ring.party(clock.name())
        .filter(party -> party.role() == Role.MESSAGE_SERVER)
        .map(server -> ring.servedBy(server).name())
        .orElse(clock.name());
  }

  /** Returns the devices that accept the coordinator's time. */
  private List<String> devicesInStep() {
    return status.devices().stream()
        .filter(device -> !List.of(SignOfLife.DOWN, "revoked").contains(device.state()))
        .map(StatusView.DeviceView::name)
        .toList();
  }

  /**
   * Returns the clocks of two or more devices that agree against the coordinator, if they are most
   * of those that are heard. Only devices vote, because other nodes share hosts with them or with
   * the coordinator. A message server votes for its device.
   */
  private List<ClockOffset> dissentingMajority() {
    List<ClockOffset> votes =
        wrongClocks.stream()
            .filter(clock ->
                status.devices().stream()
                    .anyMatch(device -> device.name().equals(nodeCutOffBy(clock))))
            .toList();
    int voters = votes.size() + devicesInStep().size();
    return votes.stream()
        .map(clock ->
            votes.stream().filter(other -> !other.relativeTo(clock).exceedsLimit()).toList())
        .filter(agreeing -> agreeing.size() > 1 && 2 * agreeing.size() > voters)
        .findFirst()
        .orElse(List.of());
  }
}
