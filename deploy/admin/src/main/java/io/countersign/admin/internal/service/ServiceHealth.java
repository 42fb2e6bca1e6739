package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.internal.assessment.Finding;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.admin.Calls;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.node.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** The health of the crypto services of this machine, whose certificates are at hand. */
public final class ServiceHealth {
  private ServiceHealth() {}

  /** Returns a ring's diagnosis with a further part for each such service. */
  public static Diagnosis addedTo(Diagnosis found, RingFolder ring) throws InterruptedException {
    List<Diagnosis> parts = new ArrayList<>(found.parts());
    for (String node : services(ring)) {
      parts.add(of(ring, node));
      parts.addAll(dualControl(ring, node));
    }
    Verdict worst =
        parts.stream().map(Diagnosis::verdict).max(Comparator.naturalOrder()).orElseThrow();
    return new Diagnosis(found.subject(), worst, found.text(), parts);
  }

  /** Returns the findings of the services of this machine. */
  public static List<Finding> findings(RingFolder ring) throws InterruptedException {
    List<Finding> found = new ArrayList<>();
    for (String node : services(ring)) {
      Diagnosis health = of(ring, node);
      if (health.verdict() != Verdict.GOOD) {
        Finding.State state =
            health.verdict() == Verdict.NOTE ? Finding.State.ADVICE : Finding.State.NEEDS_STEP;
        found.add(Finding.of("service-not-ready", health.subject(), state, health.text()));
      }
    }
    return found;
  }

  private static List<String> services(RingFolder ring) {
    if (!ring.hasRequester()) {
      return List.of();
    }
    try (Session session = Session.uncached(ring, Listener.SILENT)) {
      return session.ring().inForce(Role.SERVICE).stream()
          .map(Ring.Party::name)
          .filter(ring.nodeNames()::contains)
          .toList();
    } catch (RuntimeException reportedForTheRequester) {
      return List.of();
    }
  }

  private static Diagnosis of(RingFolder ring, String node) throws InterruptedException {
    try {
      Status status = ServiceLocator.named(node).connect(ring).health();
      return status.reason().isEmpty()
          ? finding(node, Verdict.GOOD, "serves applications")
          : finding(node, status.ready() ? Verdict.NOTE : Verdict.WRONG, status.reason());
    } catch (AdminException | ConfigException | IOException e) {
      return finding(node, Verdict.AWAY, Causes.of(e));
    }
  }

  private static List<Diagnosis> dualControl(RingFolder ring, String node)
      throws InterruptedException {
    String subject = node + ", dual control";
    CriticalSettings.Report report;
    try {
      OperatorClient service = ServiceLocator.named(node).connect(ring);
      report = ServiceControl.dualControl(service, service.get("state", Calls.State.class));
    } catch (AdminException | ConfigException | IOException e) {
      return List.of(finding(subject, Verdict.NOTE, "not checked: " + Causes.of(e)));
    }
    List<Diagnosis> found = new ArrayList<>();
    report.problems().forEach(problem -> found.add(finding(subject, Verdict.WRONG, problem)));
    if (!report.uncontrolled().isEmpty()) {
      String names =
          report.uncontrolled().stream()
              .map(line -> line.split(" = ", 2)[0])
              .collect(Collectors.joining(", "));
      found.add(
          finding(
              subject,
              Verdict.NOTE,
              "not yet for " + names + ": see 'countersign service status'"));
    }
    if (!report.singleFactor().isEmpty()) {
      found.add(
          finding(
              subject,
              Verdict.NOTE,
              "no second factor for " + String.join(", ", report.singleFactor())));
    }
    return found;
  }

  private static Diagnosis finding(String node, Verdict verdict, String text) {
    return new Diagnosis("crypto service " + node, verdict, text, List.of());
  }
}
