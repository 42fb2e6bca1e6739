package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Patience;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.evidence.internal.key.RecordTexts;
import io.countersign.protocol.reshare.internal.AppliedStatement;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Carries signed configuration records between a requester, the coordinator and local nodes. */
public final class RecordDelivery {
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Session session;
  private final RingFolder folder;
  private final Withdrawals withdrawals;

  public RecordDelivery(Session session, RingFolder folder) {
    this.session = session;
    this.folder = folder;
    this.withdrawals = new Withdrawals(session.keys().records().path());
  }

  /** Fetches and applies the configuration records that this requester lacks. */
  public void fetch() throws IOException, InterruptedException {
    RecordSync.fetch(session);
    copyRecordsToNodes();
  }

  /** Fetches the records, and returns true if this one is among them. */
  boolean isApplied(long sequence, Jws.Unsigned record) throws IOException, InterruptedException {
    fetch();
    return session.ring().hash(sequence).equals(Optional.of(record.payload().sha256()));
  }

  /** Waits for a signed record that the coordinator completes with its consents, and applies it. */
  void awaitRecord(long sequence, Jws.Unsigned record) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(APPLY_TIMEOUT);
    while (!isApplied(sequence, record)) {
      if (deadline.hasPassed()) {
        throw new AdminException(
            AdminException.Reason.REMOTE,
            "record %d is signed, but the coordinator has not stored it: see its log for the cause, then run 'countersign ring take --promised'"
                .formatted(sequence));
      }
      deadline.pause(POLL);
    }
  }

  /** Returns the configuration that a record has changed. */
  Configuration before(long sequence) throws IOException, InterruptedException {
    List<String> texts = RecordSync.texts(session);
    Ring earlier = Ring.pinned(texts.get(0), session.ring().genesis());
    for (String text : texts.subList(1, Math.toIntExact(sequence))) {
      earlier.take(earlier.next(text));
    }
    return earlier.configuration();
  }

  /**
   * Verifies, stores and applies a configuration record. The admin key's signature makes its source
   * irrelevant.
   */
  public void accept(String text) throws IOException {
    RecordFolder kept = session.keys().records();
    if (kept.text(session.ring().sequence())
        .filter(current -> RecordTexts.same(session.ring(), current, text))
        .isPresent()) {
      copyRecordsToNodes(); // This record is already current.
      return;
    }
    Ring.Next next = session.ring().next(text);
    kept.keep(next);
    session.ring().take(next);
    copyRecordsToNodes();
  }

  /**
   * Copies all configuration records to local heartbeat sources and satellites, which read them
   * only from files.
   */
  private void copyRecordsToNodes() throws IOException {
    for (String name : folder.nodeNames()) {
      boolean readsFiles =
          session
              .ring()
              .party(name)
              .filter(p -> p.role() == Role.HEARTBEAT || p.role() == Role.SATELLITE)
              .isPresent();
      if (readsFiles) {
        session
            .keys()
            .records()
            .copyTo(
                RecordFolder.beside(
                    NodeConfigReader.read(folder.node(name).config()).recordFile()));
      }
    }
  }

  /**
   * Submits the signed record to the coordinator and applies it locally. If the answer is lost,
   * retries alternate between the old TLS keys and those of the new record, because which ones are
   * valid depends on whether the record arrived.
   */
  void submit(String text) throws IOException, InterruptedException {
    Coordinators connections = session.api().connections();
    Duration left = connections.patience().map(Patience::remaining).orElse(Duration.ZERO);
    Deadline deadline = Deadline.after(Collections.max(List.of(left, SUBMIT_TIMEOUT)));
    boolean accepted = false;
    ApiClient old = new ApiClient(connections.optional());
    ApiClient api = old;
    while (true) {
      try {
        api.take(text);
        if (!accepted) {
          accept(text);
        }
        return;
      } catch (ApiException e) {
        if (!e.transientFailure() || deadline.hasPassed()) {
          throw e;
        }
        if (!accepted) {
          accept(text);
          accepted = true;
        }
        api = api == old ? session.newConnection() : old;
        deadline.pause(POLL);
      }
    }
  }

  /**
   * Waits until every running device has applied the current record. Devices that are down fetch it
   * later.
   *
   * @return the nodes that still lack it when the time is up
   */
  List<String> awaitApplied() throws InterruptedException {
    List<String> behind;
    Deadline deadline = Deadline.after(APPLY_TIMEOUT);
    ApiClient api = session.newConnection();
    do {
      deadline.pause(POLL);
      try {
        behind =
            api.status().devices().stream()
                .filter(d -> d.state().equals("record-differs"))
                .map(StatusView.DeviceView::name)
                .toList();
      } catch (ApiException e) {
        if (!e.transientFailure()) {
          throw e;
        }
        behind = List.of("coordinator");
      }
    } while (!behind.isEmpty() && !deadline.hasPassed());
    if (!behind.isEmpty()) {
      session
          .listener()
          .progress("these nodes have not applied it yet: " + String.join(", ", behind));
    }
    return behind;
  }

  /**
   * Waits until so many devices have signed that they applied the current record that no key could
   * sign under an earlier one. The coordinator's own word does not count.
   *
   * @return false, and says what is missing, if the time is up first
   */
  boolean awaitStatements() throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(APPLY_TIMEOUT);
    ApiClient api = session.newConnection();
    Map<String, List<String>> awaited;
    while (true) {
      List<AppliedStatement> statements = List.of();
      try {
        RecordProgress progress = api.progress();
        if (progress.record() > session.ring().sequence()) {
          fetch();
        }
        statements = progress.applied();
      } catch (ApiException e) {
        if (!e.transientFailure()) {
          throw e;
        }
      }
      Ring ring = session.ring().snapshot();
      awaited = awaited(ring, withdrawals.keysThatCouldSign(ring), statements);
      if (awaited.isEmpty() || deadline.hasPassed()) {
        break;
      }
      deadline.pause(POLL);
    }
    awaited.forEach((key, devices) ->
        session
            .listener()
            .progress(
                "key %s could still sign without this change, because %s have not confirmed it: start or upgrade them, or revoke those that are gone, then repeat this command"
                    .formatted(key, String.join(", ", devices))));
    if (awaited.isEmpty()) {
      withdrawals.confirmed(session.ring());
    }
    return awaited.isEmpty();
  }

  /** A repeated command cannot tell which record made its change, so all of them count. */
  boolean hasUnconfirmedWithdrawal() throws IOException, InterruptedException {
    return withdrawals.areUnconfirmed(session.ring(), RecordSync.texts(session));
  }

  /** Returns, for each key that could sign under an earlier record, the devices that are silent. */
  static Map<String, List<String>> awaited(
      Ring ring, Collection<Ring.KeySet> keys, List<AppliedStatement> statements) {
    List<AppliedStatement> valid = statements.stream().filter(one -> one.isValid(ring)).toList();
    Map<String, List<String>> byKey = new TreeMap<>();
    for (Ring.KeySet key : keys) {
      List<String> silent = AppliedStatement.awaited(ring, key, valid);
      if (!silent.isEmpty()) {
        byKey.put(key.name(), silent);
      }
    }
    return byKey;
  }

  /** A record's signing input, and the suffix of its {@link AttachedConsents}. */
  record Promised(Octets document, String consents) {}

  /** Returns the valid next record that most devices are bound to. */
  Optional<Promised> promised() throws InterruptedException {
    for (RecordProgress.Promise promise : session.api().progress().promised()) {
      String input = AttachedConsents.strip(promise.document());
      byte[] document = input.getBytes(StandardCharsets.US_ASCII);
      try {
        AttachedConsents.require(
            session.ring(),
            AdminDocument.attachedConsents(document, session.ring()),
            promise.document());
        return Optional.of(
            new Promised(Octets.of(document), promise.document().substring(input.length())));
      } catch (EvidenceException e) {
        session
            .listener()
            .progress(
                "the record that %s named is not the next one: %s"
                    .formatted(String.join(", ", promise.devices()), e.getMessage()));
      }
    }
    return Optional.empty();
  }
}
