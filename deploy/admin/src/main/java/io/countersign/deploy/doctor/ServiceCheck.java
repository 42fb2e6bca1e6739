package io.countersign.deploy.doctor;

import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.doctor.internal.ExpiryWarnings;
import io.countersign.deploy.doctor.internal.InterimWarning;
import io.countersign.deploy.doctor.internal.MissingRecords;
import io.countersign.deploy.doctor.internal.Publication;
import io.countersign.deploy.doctor.internal.RotationWarnings;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the ring as a requester sees it: the requester's configuration and keys, whether the
 * coordinator answers, and its report on devices, agents and keys, including remote ones.
 */
final class ServiceCheck {
  private static final Duration SOON = Duration.ofDays(14);

  /** Agent states that get no note of their own. Expiry is reported once for the whole ring. */
  private static final Set<String> SETTLED = Set.of("up", "revoked", "expired");

  private ServiceCheck() {}

  static Diagnosis of(RingFolder ring, Clock clock) throws InterruptedException {
    List<Diagnosis> parts = new ArrayList<>();
    try {
      ClientConfig config = NodeConfigReader.readClient(ring.clientConfig());
      try (NodeKeys keys = NodeKeys.open(config.sources(), clock)) {
        parts.add(
            Diagnosis.good(
                "requester", config.requester() + "'s keys match the configuration record"));
        parts.addAll(answers(config, keys, clock));
        InterimWarning.of(keys.ring())
            .ifPresent(text -> parts.add(Diagnosis.of("coordinator", Verdict.AWAY, text)));
        for (String warning : RotationWarnings.of(keys.ring().services())) {
          parts.add(Diagnosis.of("root key", Verdict.NOTE, warning));
        }
        parts.addAll(HeldKeysCheck.of(keys.ring()));
        for (String warning : ExpiryWarnings.of(keys.ring(), clock.instant())) {
          parts.add(Diagnosis.of("expiry", Verdict.NOTE, warning));
        }
      }
    } catch (ConfigException e) {
      e.problems().forEach(problem -> parts.add(Diagnosis.wrong("requester", problem)));
    } catch (TlsException e) {
      parts.add(Diagnosis.wrong("requester", String.valueOf(e.getMessage())));
    }
    return Diagnosis.group("service", parts);
  }

  private static List<Diagnosis> answers(ClientConfig config, NodeKeys keys, Clock clock)
      throws InterruptedException {
    try {
      ApiClient api = new ApiClient(config, keys, clock);
      StatusView status = api.status();
      List<Diagnosis> parts = new ArrayList<>(of(status));
      parts.addAll(custody(api, status, keys.ring()));
      parts.addAll(servers(status, keys.ring()));
      parts.addAll(CaCheck.of(api, keys.ring()));
      Publication.of(api, keys.ring(), /* fetch= */ true, clock.instant())
          .forEach(
              one ->
                  parts.add(
                      Diagnosis.of(
                          one.subject(), one.works() ? Verdict.GOOD : Verdict.AWAY, one.text())));
      parts.addAll(IssuerCheck.of(keys.ring()));
      Instant soon = clock.instant().plus(SOON);
      for (TokenView token : api.tokens()) {
        Instant end = Instant.ofEpochSecond(token.until());
        if (end.isBefore(soon)) {
          parts.add(
              Diagnosis.of(
                  "token " + token.name(),
                  Verdict.NOTE,
                  "expires at "
                      + end
                      + ": issue a new one in time with countersign member token create"));
        }
      }
      return parts;
    } catch (ApiException e) {
      return List.of(Diagnosis.of("coordinator", Verdict.AWAY, String.valueOf(e.getMessage())));
    }
  }

  private static List<Diagnosis> custody(ApiClient api, StatusView status, Ring ring)
      throws InterruptedException {
    try {
      catchUp(api, ring, status.record());
    } catch (EvidenceException e) {
      return List.of(
          Diagnosis.of(
              "coordinator", Verdict.AWAY, "has a record that is not valid: " + e.getMessage()));
    }
    List<Diagnosis> parts = new ArrayList<>();
    if (ring.sequence() == status.record()) { // Another record would count the wrong shares.
      parts.addAll(CustodyCheck.margins(status, ring));
    }
    MissingRecords.of(status, ring)
        .ifPresent(text -> parts.add(Diagnosis.of("records", Verdict.AWAY, text)));
    parts.addAll(CustodyCheck.forks(ring));
    if (status.halted().isEmpty()) {
      RecordProgress progress = api.progress();
      if (progress.record() == ring.sequence()) {
        parts.addAll(CustodyCheck.promises(progress.bound(), ring));
      }
    }
    if (PolicyDetails.exist(ring)) {
      LocksView locks = api.locks();
      parts.addAll(of(locks));
      parts.addAll(CustodyCheck.arming(locks, ring));
      if (status.halted().isEmpty()) {
        parts.addAll(CustodyCheck.resharings(api.custody().orders()));
      }
      parts.addAll(CustodyCheck.copies(ring));
    }
    return parts;
  }

  /** Names the message servers of silent devices, because either of the two may be down. */
  private static List<Diagnosis> servers(StatusView status, Ring ring) {
    return status.devices().stream()
        .filter(device -> device.state().equals("down"))
        .flatMap(device -> ring.messageServerOf(device.name()).stream())
        .filter(server -> !server.revoked())
        .map(
            server ->
                Diagnosis.of(
                    "message server " + server.name(),
                    Verdict.NOTE,
                    "its device answers only through it: check that it runs at %s. If it is new, run countersign node install with the welcome file on both machines, and restart both nodes"
                        .formatted(server.address())))
        .toList();
  }

  /** Takes later records, such as that of a scheduled refresh, without storing them. */
  private static void catchUp(ApiClient api, Ring ring, long last) throws InterruptedException {
    for (long wanted = ring.sequence() + 1; wanted <= last; wanted++) {
      Optional<String> text = api.record(wanted);
      if (text.isEmpty()) {
        return;
      }
      if (ring.sequence() < wanted) { // The connection may have fetched it by itself.
        ring.take(ring.next(text.get()));
      }
    }
  }

  static List<Diagnosis> of(LocksView locks) {
    return locks.shares().stream()
        .filter(share -> !share.problem().isEmpty())
        .map(
            share ->
                Diagnosis.of(
                    "lock of key " + share.key() + " at " + share.device(),
                    Verdict.NOTE,
                    share.problem().replaceAll("\\p{C}", "?")))
        .toList();
  }

  static List<Diagnosis> of(StatusView status) {
    List<Diagnosis> parts = new ArrayList<>();
    parts.add(
        status.halted().isEmpty()
            ? Diagnosis.good("coordinator", status.coordinator() + " answers")
            : Diagnosis.of("coordinator", Verdict.AWAY, "is halted: " + status.halted()));
    for (StatusView.DeviceView device : status.devices()) {
      if (!device.state().equals("up") && !device.state().equals("revoked")) {
        parts.add(Diagnosis.of("device " + device.name(), Verdict.AWAY, device(device)));
      }
    }
    for (StatusView.AgentView agent : status.agents()) {
      if (!SETTLED.contains(agent.state())) {
        parts.add(
            Diagnosis.of(
                "agent " + agent.name(),
                Verdict.NOTE,
                "is " + agent.state() + (agent.reason().isEmpty() ? "" : ": " + agent.reason())));
      }
    }
    for (StatusView.KeyView key : status.keys()) {
      boolean enough = key.usable() >= key.threshold() || key.text().equals("deleted");
      parts.add(
          Diagnosis.of(
              "key " + key.name(),
              enough ? Verdict.GOOD : Verdict.AWAY,
              key.text() + (enough ? "" : ", needs " + key.threshold() + " to sign")));
    }
    return parts;
  }

  private static String device(StatusView.DeviceView device) {
    return switch (device.state()) {
      case "down" -> "does not answer: run countersign doctor on its machine";
      case "no-shares" ->
          "has no usable shares: its guard has disarmed it (are its heartbeat sources up?), or they"
              + " are damaged; its log says which";
      case "record-differs" ->
          "is at a different configuration record than the coordinator"
              + (device.reason().isEmpty() ? "" : ": " + device.reason());
      default -> "is " + device.state() + (device.reason().isEmpty() ? "" : ": " + device.reason());
    };
  }
}
