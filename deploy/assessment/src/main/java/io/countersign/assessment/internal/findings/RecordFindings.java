package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what is wrong with the coordinator, or unfinished in the ring's records. */
public final class RecordFindings {
  private RecordFindings() {}

  public static List<Finding> of(Facts facts) {
    Ring ring = facts.ring();
    List<Finding> found = new ArrayList<>();
    if (facts.reports().isPresent()) {
      Facts.Reports reports = facts.reports().get();
      coordinator(reports.status(), ring).ifPresent(found::add);
      unread(reports, ring).ifPresent(found::add);
      if (reports.status().record() == ring.sequence()) {
        promised(reports.promised(), ring).ifPresent(found::add);
      }
    }
    interim(ring).ifPresent(found::add);
    fork(ring).ifPresent(found::add);
    found.addAll(rotations(ring.services()));
    return found;
  }

  private static Optional<Finding> coordinator(StatusView status, Ring ring) {
    String name = status.coordinator();
    String subject = "coordinator " + name;
    if (!status.halted().isEmpty()) {
      return Optional.of(
          Finding.of(
              FindingCause.COORDINATOR_HALTED,
              subject,
              State.NEEDS_STEP,
              "is halted: " + status.halted(),
              Cures.at(ring, name, Step.byHand("free space on its disk; it restarts by itself"))));
    }
    if (status.record() > ring.sequence()) {
      return Optional.of(
          Finding.of(
              FindingCause.RECORDS_BEHIND,
              "keys",
              State.UNKNOWN,
              "cannot be assessed, because this machine has record %d of %d"
                  .formatted(ring.sequence(), status.record()),
              Step.run("ring", "record")));
    }
    // The coordinator cannot see this itself if those records gave every device new keys.
    return status.record() == ring.sequence()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                FindingCause.COORDINATOR_BEHIND,
                subject,
                State.NEEDS_STEP,
                "has record %d, and this requester %d, so it was put back from an older copy; it fetches records from the devices that it can reach"
                    .formatted(status.record(), ring.sequence()),
                Step.byHand("copy a device's records/*.jws into its records/, and restart it")
                    .onlyIf("this lasts")));
  }

  private static Optional<Finding> unread(Facts.Reports reports, Ring ring) {
    String name = reports.status().coordinator();
    return reports.unread().isEmpty() || !reports.status().halted().isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                FindingCause.FACTS_UNKNOWN,
                "coordinator " + name,
                State.UNKNOWN,
                "cannot look up its %s, so findings may be missing or out of date"
                    .formatted(Wording.list(reports.unread())),
                Cures.at(ring, name, Step.run("doctor"))));
  }

  /**
   * Returns the finding for a record that devices began to sign, and that was never applied. Those
   * devices sign no other record of that number.
   */
  private static Optional<Finding> promised(List<String> bound, Ring ring) {
    if (bound.isEmpty()) {
      return Optional.empty();
    }
    KeyRecord admin = ring.swa().record();
    long free =
        admin.devices().stream()
            .filter(one -> !ring.revokes(one.name()) && !bound.contains(one.name()))
            .count();
    return Optional.of(
        Finding.of(
            FindingCause.RECORD_UNFINISHED,
            "record " + (ring.sequence() + 1),
            free < admin.threshold() ? State.NEEDS_STEP : State.ADVICE,
            "was signed by %s and never applied, and they sign no other"
                .formatted(Wording.list(bound)),
            Step.run("ring", "take", "--promised").administered()));
  }

  private static Optional<Finding> interim(Ring ring) {
    return ring.interimCoordinator()
        .map(interim -> interim.party().name())
        .map(name ->
            Finding.of(
                FindingCause.INTERIM_COORDINATOR,
                "coordinator " + name,
                State.NEEDS_STEP,
                "is an interim coordinator, so resharings wait and evidence may not verify",
                Rebuilding.listing(ring, name),
                Step.run("member", "revoke", "NAME")
                    .administered()
                    .onlyIf("another coordinator is lost too")));
  }

  /**
   * Returns the advice for an admin key whose threshold is no majority. Two disjoint sets of
   * devices could then sign different records of one number.
   */
  private static Optional<Finding> fork(Ring ring) {
    KeyRecord admin = ring.swa().record();
    long devices = admin.devices().stream().filter(one -> !ring.revokes(one.name())).count();
    if (2L * admin.threshold() > devices
        || ring.policy().custody().reshare(RingRecord.SWA).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            FindingCause.ADMIN_KEY_FORKS,
            "admin key",
            State.ADVICE,
            "needs only %d of %d devices, so a faulty coordinator can have two approved records of one number signed, which splits the ring"
                .formatted(admin.threshold(), devices),
            Step.run("key", "reshare", RingRecord.SWA, "--threshold", "" + (devices / 2 + 1))
                .administered()
                .in(Stage.REFRESH)));
  }

  private static List<Finding> rotations(Services services) {
    return services.domains().stream()
        .filter(one -> DomainRoots.minVersion(services, one) < DomainRoots.version(services, one))
        .map(one ->
            Finding.of(
                FindingCause.ROTATION_UNFINISHED,
                "root key of domain " + one.name(),
                State.ADVICE,
                "its rotation is unfinished, so the earlier key still counts",
                Step.byHand("unseal the domain's services, and back them up"),
                Step.run("service", "key", "rotate-root", "--finish", "--domain", one.name())
                    .administered()))
        .toList();
  }
}
