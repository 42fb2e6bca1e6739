package io.countersign.admin.internal.hosts.ring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.changes.UnfinishedChange;
import io.countersign.admin.internal.changes.software.RunningBuilds;
import io.countersign.admin.internal.hosts.survey.LateLocks;
import io.countersign.admin.internal.hosts.survey.RingFacts;
import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.assessment.internal.protections.Protections;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.history.UsedFormats;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/**
 * The state of a running ring, as its coordinator reports it.
 *
 * @param orders the pending resharings
 */
public record RingStatus(
    Ring ring,
    StatusView status,
    LocksView locks,
    List<CustodyView.Order> orders,
    List<DelegationView> delegations,
    List<LiveGrant> grants,
    List<CopyState> copies,
    List<CopyTrust> copyTrusts,
    RunningBuilds running,
    List<PauseView> pauses,
    List<DeviceToken> deviceTokens,
    Assessment assessment,
    Protections protections) {
  /** What takes longer is shown as unknown, and left to {@code doctor}. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  public static RingStatus read(Session session, RingFolder folder, Listener listener)
      throws InterruptedException {
    Facts facts =
        RingFacts.read(
                session.api(),
                session.ring(),
                Clock.systemUTC(),
                TIMEOUT,
                () -> fetchRecords(session, listener))
            .with(new ReceiptExchange(folder, session.ring()).exchange(session.api()));
    Facts.Reports reports = facts.reports().orElseThrow();
    StatusView status = reports.status();
    List<DelegationView> delegations =
        PolicyDetails.exist(session.ring()) && status.halted().isEmpty()
            ? session.api().delegations()
            : List.of();
    Software software = session.ring().software();
    // A standby that hangs would delay the status, so only a ring that names builds asks them.
    RunningBuilds running =
        RunningBuilds.survey(
            session,
            folder,
            name -> name.equals(status.coordinator()) || !software.builds().isEmpty());
    UsedFormats used = MixedFormats.used(session.api());
    return new RingStatus(
        session.ring(),
        status,
        reports.locks(),
        reports.orders(),
        delegations,
        reports.oversight().grants(),
        facts.copies().stream().map(copy -> StandbyReport.judge(folder, copy)).toList(),
        CopyTrust.of(facts),
        running,
        PauseFindings.inForce(facts.pauses()),
        facts.deviceTokens(),
        UnfinishedChange.addTo(
                Assessment.of(
                    facts, new LastKnownTokensAndBackups(folder, session.ring()).tokens(facts)),
                folder,
                session.api())
            .with(LocalFindings.of(folder, session.ring()))
            .with(AddressFindings.of(session))
            .with(new SeenTokens(folder).findings(facts))
            .with(new LateLocks(folder).findings(session.ring()))
            .with(MixedFormats.of(session.ring(), used)),
        Protections.of(facts, used.keys()));
  }

  public ObjectNode json() {
    ObjectNode tree =
        withMargins()
            .putPOJO("software", running.json(ring.software()))
            .putPOJO("grants", grants)
            .putPOJO("deviceTokens", deviceTokens)
            .putPOJO("parties", assessment.parties())
            .putPOJO("sites", assessment.sites())
            .putPOJO("findings", assessment.findings())
            .putPOJO("plan", assessment.plan())
            .putPOJO("lackingProtections", protections.lacking());
    return PolicyDetails.exist(ring)
        ? tree.putPOJO("locks", locks.shares())
            .putPOJO("delegations", delegations)
            .putPOJO("pauses", pauses)
            .putPOJO("copies", copies)
            .putPOJO("copyTrusts", copyTrusts)
        : tree;
  }

  /** Returns the status with each key's epoch and margin, and the pending resharings. */
  private ObjectNode withMargins() {
    ObjectNode tree =
        Json.read("status", Json.write(PolicyDetails.json(status, ring)), ObjectNode.class);
    for (Margin margin : assessment.margins()) {
      for (JsonNode key : tree.path("keys")) {
        if (key.path("name").asText().equals(margin.key())) {
          ((ObjectNode) key)
              .put("epoch", margin.epoch())
              .put("margin", margin.spare())
              .put("marginText", margin.text());
        }
      }
    }
    return tree.putPOJO("resharings", orders);
  }

  /**
   * Fetches newer configuration records, since another requester may have changed quorums or
   * erasing.
   */
  private static void fetchRecords(Session session, Listener listener) throws InterruptedException {
    try {
      RecordSync.fetch(session);
    } catch (ApiException | EvidenceException | IOException e) {
      listener.progress(
          "cannot tell whether erasing was changed after record %d (%s): run countersign ring record"
              .formatted(session.ring().sequence(), Causes.of(e)));
    }
  }
}
