package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.NotableRequests;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.findings.IssuerFindings;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.deploy.client.ApiClient;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects the facts for an assessment through the coordinator's API. */
public final class RingFacts {
  private RingFacts() {}

  /** Brings the ring's records up to the coordinator's. */
  @FunctionalInterface
  public interface CatchUp {
    void run() throws InterruptedException;
  }

  /**
   * @param timeout for the facts about authorities, and again for those about OIDC issuers
   */
  public static Facts read(ApiClient api, Ring ring, Clock clock, Duration timeout, CatchUp catchUp)
      throws InterruptedException {
    StatusView status = api.status();
    if (ring.sequence() < status.record()) {
      catchUp.run();
      status = api.status(); // Further records may have come meanwhile.
    }

    boolean detailed = PolicyDetails.exist(ring);
    CoordinatorSurvey coordinators = CoordinatorSurvey.of(api.connections(), ring);
    List<String> tooOld = coordinators.tooOld(api, ring);
    // A coordinator that is too old lacks some of the routes below, or fields in their answers.
    boolean serves = status.halted().isEmpty() && !tooOld.contains(status.coordinator());
    Facts.Reports reports =
        new Facts.Reports(
            status,
            detailed ? api.locks() : new LocksView(List.of()),
            detailed && serves ? api.custody().orders() : List.of(),
            serves ? promised(api, ring) : List.of(),
            serves ? api.archivingFailure() : "",
            serves ? Optional.of(signs(api, status).with(coordinators.signs())) : Optional.empty(),
            List.of(),
            serves ? api.builds(status.coordinator()::equals) : Map.of(),
            serves ? api.oversight() : NotableRequests.NONE);
    return new Facts(
        ring.snapshot(),
        clock.instant(),
        Optional.of(reports),
        serves ? api.tokens() : List.of(),
        new AuthoritySurvey(api.connections(), ring, timeout).all(),
        IssuerSurvey.of(IssuerFindings.identities(ring), timeout),
        Optional.empty(),
        serves && Feature.PAUSES.in(ring.formatVersion()) ? api.pauses() : List.of(),
        coordinators.report(),
        tooOld);
  }

  /** Returns what is known while no coordinator answers. */
  public static Facts ofRecord(Ring ring, Clock clock) {
    return new Facts(ring.snapshot(), clock.instant(), Optional.empty(), List.of());
  }

  /** Returns the coordinator's signs, with this machine's clock. */
  private static SignsOfLife signs(ApiClient api, StatusView status) throws InterruptedException {
    SignsOfLife signs = api.signs();
    return api.connections().connections().stream()
        .filter(line -> line.coordinator().equals(status.coordinator()))
        .findFirst()
        .map(line -> signs.with(line.clockOffset()))
        .orElse(signs);
  }

  private static List<String> promised(ApiClient api, Ring ring) throws InterruptedException {
    RecordProgress progress = api.progress();
    return progress.record() == ring.sequence() ? progress.bound() : List.of();
  }
}
