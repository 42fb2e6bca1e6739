package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.findings.PartyFindings;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.admin.Calls;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.node.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The health of the crypto services of this machine, whose certificates are at hand. */
public final class ServiceHealth {
  private static final Duration POLL = Duration.ofMillis(200);

  private ServiceHealth() {}

  /** Returns the findings of the services of this machine. */
  public static List<Finding> findings(RingFolder ring) throws InterruptedException {
    List<Finding> found = new ArrayList<>();
    for (String node : services(ring)) {
      try {
        OperatorClient service = ServiceLocator.named(node).connect(ring);
        found.addAll(findings(service));
      } catch (AdminException | ConfigException | IOException e) {
        found.add(unanswered(ring, node, e));
      }
    }
    return found;
  }

  static List<Finding> findings(OperatorClient service) throws InterruptedException {
    return service.get("findings", Calls.Findings.class).findings();
  }

  /**
   * Asks a service why the root keys before a version should not be retired yet.
   *
   * @param trust the certificate or CA of a service on another machine
   */
  public static List<Finding> beforeFinish(
      RingFolder ring, String node, @Nullable Path trust, int rootVersion)
      throws InterruptedException {
    String subject = ServiceAssessment.subject(node);
    Calls.Findings answer;
    try {
      OperatorClient service =
          new ServiceLocator(node, null, ring.nodeNames().contains(node) ? null : trust)
              .connect(ring);
      answer = service.get("findings", Calls.Findings.class);
    } catch (AdminException | ConfigException | IOException e) {
      return List.of(unanswered(ring, node, e));
    }
    boolean behind = answer.rootVersion() != 0 && answer.rootVersion() < rootVersion;
    return behind
        ? List.of(
            Finding.of(
                FindingCause.SERVICE_SEALED,
                subject,
                Finding.State.NEEDS_STEP,
                "its store is still under an earlier root key",
                ServiceAssessment.unseal(node)))
        : answer.beforeFinish();
  }

  /**
   * Waits until a service of this machine has loaded a policy, or a later one.
   *
   * @return false if it does not answer, or has not done so by the deadline
   */
  public static boolean awaitPolicy(RingFolder ring, String node, long serial, Deadline deadline)
      throws InterruptedException {
    try {
      OperatorClient service = ServiceLocator.named(node).connect(ring);
      return deadline.await(POLL, () -> service.health().policy() >= serial);
    } catch (AdminException | ConfigException | IOException unanswered) {
      return false;
    }
  }

  private static Finding unanswered(RingFolder ring, String node, Exception failure)
      throws InterruptedException {
    String subject = ServiceAssessment.subject(node);
    if (failure instanceof AdminException refusal
        && refusal.reason() == AdminException.Reason.REMOTE) {
      try (Session session = Session.open(ring)) {
        return PartyFindings.serviceDown(session.ring(), node);
      }
    }
    // Without its audit log, a service answers nothing but its health.
    return health(ring, node)
        .filter(status -> !status.ready())
        .map(status ->
            Finding.of(
                FindingCause.SERVICE_NOT_READY, subject, Finding.State.NEEDS_STEP, status.reason()))
        .orElse(
            Finding.of(
                FindingCause.SERVICE_UNKNOWN,
                subject,
                Finding.State.UNKNOWN,
                "was not checked: " + Causes.of(failure)));
  }

  private static Optional<Status> health(RingFolder ring, String node) throws InterruptedException {
    try {
      return Optional.of(ServiceLocator.named(node).connect(ring).health());
    } catch (AdminException | ConfigException | IOException asBefore) {
      return Optional.empty();
    }
  }

  private static List<String> services(RingFolder ring) {
    List<String> here =
        ring.nodeNames().stream()
            .filter(name -> ring.node(name).role().equals(Optional.of(Role.SERVICE)))
            .toList();
    if (here.isEmpty() || !ring.hasRequester()) {
      return List.of();
    }
    try (Session session = Session.open(ring)) {
      return session.ring().inForce(Role.SERVICE).stream()
          .map(Ring.Party::name)
          .filter(here::contains)
          .toList();
    } catch (RuntimeException reportedForTheRequester) {
      return List.of();
    }
  }
}
