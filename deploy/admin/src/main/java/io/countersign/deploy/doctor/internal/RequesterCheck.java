package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.changes.UnfinishedChange;
import io.countersign.admin.internal.hosts.ring.LastKnownTokensAndBackups;
import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.admin.internal.hosts.survey.RingFacts;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.SiteLoss;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.protections.Protections;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.config.internal.VerifiedChain;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The checks of this machine's requester, and the assessment that it gives access to. Both are
 * empty if there is none.
 */
record RequesterCheck(
    List<Diagnosis> parts, Assessment assessment, List<String> lackingProtections) {
  /** Longer than the coordinator waits for a device or a validator. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private RequesterCheck(List<Diagnosis> parts, Assessment assessment) {
    this(parts, assessment, List.of());
  }

  /** Spares the checks from verifying copies of the records that the requester has verified. */
  static VerifiedRecords knownRecords(RingFolder folder) {
    try {
      NodeKeys.Sources own = NodeConfigReader.readClient(folder.clientConfig()).sources();
      Optional<VerifiedChain> cached =
          new StateCache(folder.clientConfig(), own.recordFile(), own.recordPin(), Optional.empty())
              .read();
      return cached.isPresent() ? new VerifiedRecords(cached) : VerifiedRecords.OWN;
    } catch (ConfigException noRequester) {
      return VerifiedRecords.OWN;
    }
  }

  static RequesterCheck of(RingFolder folder, VerifiedRecords records, Clock clock)
      throws InterruptedException {
    RequesterCheck found = ask(folder, records, clock);
    boolean answered = !found.assessment().margins().isEmpty();
    Optional<Finding> lost = answered ? Optional.empty() : RequesterFiles.finding(folder);
    if (lost.isEmpty()) {
      return found;
    }
    List<Diagnosis> own =
        found.parts().stream().filter(part -> part.verdict() == Verdict.WRONG).toList();
    return new RequesterCheck(
        own.isEmpty() ? List.of(Diagnoses.wrong("requester", "it cannot ask the ring")) : own,
        new Assessment(List.of(), List.of(lost.get())));
  }

  private static RequesterCheck ask(RingFolder folder, VerifiedRecords records, Clock clock)
      throws InterruptedException {
    List<Diagnosis> parts = new ArrayList<>();
    try {
      if (folder.hasRequester()) {
        ClientConfig config = NodeConfigReader.readClient(folder.clientConfig());
        try (NodeKeys keys = NodeKeys.open(config.sources(), records, clock)) {
          parts.add(
              Diagnoses.good(
                  "requester", config.requester() + "'s keys match the configuration record"));
          ApiClient api = new ApiClient(config, keys, clock);
          Facts facts = facts(api, keys.ring(), clock, parts);
          if (facts.reports().isPresent()) {
            facts = facts.with(new ReceiptExchange(folder, keys.ring()).read(api));
          }
          parts.addAll(HeldKeysCheck.of(keys.ring()));
          Assessment found =
              Assessment.of(
                  facts, new LastKnownTokensAndBackups(folder, keys.ring()).tokens(facts));
          if (facts.reports().isEmpty()) {
            return new RequesterCheck(parts, found.with(whyNoneServes(folder, api, keys.ring())));
          }
          parts.addAll(siteLosses(found.sites(), keys.ring()));
          return new RequesterCheck(
              parts,
              UnfinishedChange.addTo(found, folder, api),
              Protections.of(facts, Map.of()).lacking());
        }
      }
    } catch (ConfigException e) {
      e.problems().forEach(problem -> parts.add(Diagnoses.wrong("requester", problem)));
    } catch (TlsException e) {
      parts.add(Diagnoses.wrong("requester", String.valueOf(e.getMessage())));
    }
    return new RequesterCheck(parts, new Assessment(List.of(), List.of()));
  }

  private static List<Finding> whyNoneServes(RingFolder folder, ApiClient api, Ring ring)
      throws InterruptedException {
    return ring.inForce(Role.COORDINATOR).size() == 1
        ? List.of()
        : CoordinatorSurvey.of(api.connections(), ring)
            .assess(new LastKnownTokensAndBackups(folder, ring).offline())
            .findings();
  }

  /** A ring with one coordinator gets only the pointer to {@code ring protections}. */
  private static List<Diagnosis> siteLosses(List<SiteLoss> sites, Ring ring) {
    Verdict verdict =
        sites.stream().allMatch(one -> one.is(SiteLoss.SURVIVES)) ? Verdict.GOOD : Verdict.NOTE;
    return ring.inForce(Role.COORDINATOR).size() == 1
        ? List.of()
        : SiteLoss.lines(sites).stream().map(line -> Diagnoses.of("sites", verdict, line)).toList();
  }

  private static Facts facts(ApiClient api, Ring ring, Clock clock, List<Diagnosis> parts)
      throws InterruptedException {
    try {
      Facts facts = RingFacts.read(api, ring, clock, TIMEOUT, () -> catchUp(api, ring));
      parts.add(
          Diagnoses.good(
              "coordinator", facts.reports().orElseThrow().status().coordinator() + " answers"));
      return facts;
    } catch (ApiException e) {
      parts.add(Diagnoses.of("coordinator", Verdict.AWAY, String.valueOf(e.getMessage())));
    } catch (EvidenceException e) {
      parts.add(
          Diagnoses.of(
              "coordinator", Verdict.AWAY, "has a record that is not valid: " + e.getMessage()));
    }
    return RingFacts.ofRecord(ring, clock);
  }

  /** Takes later records, such as that of a scheduled refresh, without storing them. */
  private static void catchUp(ApiClient api, Ring ring) throws InterruptedException {
    for (long wanted = ring.sequence() + 1, last = api.status().record();
        wanted <= last;
        wanted++) {
      Optional<String> text = api.record(wanted);
      if (text.isEmpty()) {
        return;
      }
      if (ring.sequence() < wanted) { // The connection may have fetched it by itself.
        ring.take(ring.next(text.get()));
      }
    }
  }
}
