package io.countersign.deploy.cli.internal.admin;

import io.countersign.coordinator.StatusView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.session.RecordSync;
import io.countersign.deploy.cli.internal.session.RequestProgress;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.Signing;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.ProposedRecord;
import io.countersign.protocol.evidence.internal.Renewal;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Applies a change to a ring: drafts the next configuration record, has the admin key sign it like
 * any document, submits it to the coordinator, and waits until the nodes apply it (I3).
 */
final class RingUpdater {
  /** The usual reason for records of version 2. */
  static final String TOO_LARGE = "a record of version 1 would be longer than 1 MiB";

  private static final SignatureAlgorithm ALGORITHM = AdminDocument.ALGORITHM;
  private static final Duration SHORTEST = Duration.ofHours(1);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  private final Session session;
  private final RingFolder folder;
  private final Clock clock;
  private List<String> behind = List.of();
  private int earliestVersion = RingRecord.VERSION;

  /** A change to the current configuration record. */
  @FunctionalInterface
  interface Change {
    RingChange of(Ring ring);
  }

  /**
   * The result of signing and submitting a record.
   *
   * @param sentence the error message, or empty on success
   */
  record Result(ExitCode exit, String sentence) {}

  RingUpdater(Session session, RingFolder folder, Clock clock) {
    this.session = session;
    this.folder = folder;
    this.clock = clock;
  }

  /** Returns the names of all revoked parties and approvers. */
  static List<String> revoked(Ring ring) {
    List<String> names = new ArrayList<>();
    ring.parties().stream().filter(Ring.Party::revoked).map(Ring.Party::name).forEach(names::add);
    ring.record().agents().stream()
        .filter(RingRecord.AgentEntry::revoked)
        .map(RingRecord.AgentEntry::name)
        .forEach(names::add);
    return names;
  }

  /** Fetches and applies the configuration records that this requester lacks. */
  void fetch() throws IOException, InterruptedException {
    RecordSync.fetch(session);
    copyRecordsToNodes();
  }

  /**
   * Verifies, stores and applies a configuration record. The admin key's signature makes its source
   * irrelevant.
   */
  void accept(String text) throws IOException {
    RecordFolder kept = session.keys().records();
    if (kept.text(session.ring().sequence()).filter(text::equals).isPresent()) {
      copyRecordsToNodes(); // This exact record is already current.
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
  void copyRecordsToNodes() throws IOException {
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
   * Refuses unless every node reads a version of records, and writes at least that version from now
   * on. A change that earlier builds would not accept calls this before {@link #apply}.
   *
   * @param reason why the version is needed, as a clause
   * @throws CommandFailure naming the nodes that are older or unknown, and the next step
   */
  void requireVersion(int version, String reason) throws IOException, InterruptedException {
    requireReaders(session.ring().record(), version, reason);
    earliestVersion = Math.max(earliestVersion, version);
  }

  /**
   * Checks that all nodes read a format version. A version that the ring already uses passes, even
   * if nodes are down.
   */
  private void requireReaders(RingRecord record, int version, String reason)
      throws IOException, InterruptedException {
    if (version > Math.max(earliestVersion, session.ring().formatVersion())) {
      RecordReaders.of(session, folder).require(record, version, reason);
      Console.say(
          "this needs records of version %s, because %s; requesters and approvers have to upgrade too"
              .formatted(version, reason));
    }
  }

  /** Has the changes signed and submits them, split over as many records as they need. */
  private Result signAndSubmit(RingRecord wanted, Duration timeout)
      throws IOException, InterruptedException {
    Ring ring = session.ring();
    RingRecord record = wanted;
    while (true) {
      record = begun(RecordDraft.following(ring, record));
      RecordDraft draft = RecordDraft.of(ring, record, earliestVersion, Wire.MAX_CONTENT);
      requireReaders(record, draft.version(), whyNotVersion1(record));
      if (draft.remaining() > 0) {
        Console.say(
            "this change is too large for one record: record %s and %s more have to be approved"
                .formatted(record.sequence(), draft.remaining()));
      }
      Result result = sign(record, draft.unsigned(), timeout);
      if (result.exit() != ExitCode.DONE) {
        return result;
      }
      if (draft.remaining() == 0) {
        Files.deleteIfExists(draftFile());
        return result;
      }
      awaitApplied();
    }
  }

  private String whyNotVersion1(RingRecord record) {
    return RingChange.unsigned(session.ring(), record).input().length() > Wire.MAX_CONTENT
        ? TOO_LARGE
        : "one of its keys is of that version";
  }

  private Result sign(RingRecord record, Jws.Unsigned unsigned, Duration timeout)
      throws IOException, InterruptedException {
    Document document =
        Document.read(
            new ByteArrayInputStream(unsigned.octets()), List.of(ALGORITHM.hashAlgorithm()));
    String name = Renewal.requestName(session.ring(), record);
    Requests.Wish wish =
        new Requests.Wish(
            document, name, session.key(RingRecord.SWA), ALGORITHM, "parallel", validity(timeout));
    Requests requests = session.requests();
    SigningOutcome outcome =
        new Signing(session.api(), requests, clock, new RequestProgress(Console::say))
            .run(wish, timeout);
    if (!(outcome instanceof SigningOutcome.Signed signed)) {
      ExitCode exit = Outcomes.exit(outcome);
      return new Result(exit, Outcomes.sentence(outcome.view(), exit, name));
    }
    String text = unsigned.with(signed.signature().toByteArray()).text();
    submit(text);
    requests.ended(wish);
    return new Result(ExitCode.DONE, "");
  }

  /**
   * Returns the request's validity: the timeout, within limits. It is kept short because a device
   * that voted for this record votes for no other until it expires (I3).
   */
  private static Duration validity(Duration timeout) {
    Duration most = Duration.ofSeconds(AdminDocument.MAX_VALIDITY_SECONDS);
    Duration wanted = timeout.compareTo(SHORTEST) < 0 ? SHORTEST : timeout;
    return wanted.compareTo(most) > 0 ? most : wanted;
  }

  /** Returns the changed configuration record, or empty if nothing would change. */
  private Optional<RingRecord> wanted(Change change) {
    try {
      RingChange made = change.of(session.ring());
      return made.changesNothing() ? Optional.empty() : Optional.of(made.record(clock.instant()));
    } catch (EvidenceException e) {
      throw new CommandFailure(ExitCode.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the stored draft if it is an unfinished attempt at the same change, and otherwise
   * stores the new one. Repeating a command thus never asks the admin key to sign two different
   * records with one number.
   */
  private RingRecord begun(RingRecord wanted) throws IOException {
    Path file = draftFile();
    if (Files.exists(file)) {
      RingRecord before = Json.read("ring-record", Files.readAllBytes(file), RingRecord.class);
      if (before.sequence() == wanted.sequence()
          && before.previous().equals(wanted.previous())
          && before.parties().equals(wanted.parties())
          && isSameCardChange(session.ring().record(), before, wanted)
          && before.keys().equals(wanted.keys())
          && before.guards().equals(wanted.guards())
          && hasAcceptableDates(before)) {
        return before;
      }
      if (before.sequence() == wanted.sequence()) {
        // Keep the old draft: devices that voted for it sign no other record with that number.
        Files.move(
            file,
            file.resolveSibling("begun-" + before.sequence() + "-" + before.issued() + ".json"),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
    PrivateFiles.folder(session.keys().records().path());
    PrivateFiles.replace(file, new String(Json.write(wanted), StandardCharsets.UTF_8));
    return wanted;
  }

  /**
   * Returns false for a record that devices now refuse, such as one made while the clock was ahead.
   */
  private boolean hasAcceptableDates(RingRecord begun) {
    try {
      ProposedRecord.check(begun, session.ring(), clock.instant(), /* asIssued= */ true);
      return true;
    } catch (EvidenceException e) {
      return !e.check().equals(ProposedRecord.DATE);
    }
  }

  /**
   * Returns true if two drafts make the same change to approvers' cards. Validity counts from the
   * day of the command, so a later draft may extend a card by correspondingly more.
   *
   * @param current the record that both drafts follow, with the same approvers in the same order
   */
  static boolean isSameCardChange(RingRecord current, RingRecord begun, RingRecord wanted) {
    long since = wanted.issued() - begun.issued();
    boolean same =
        begun.agents().size() == wanted.agents().size()
            && begun.agents().size() == current.agents().size();
    for (int i = 0; same && i < begun.agents().size(); i++) {
      RingRecord.AgentEntry was = begun.agents().get(i);
      RingRecord.AgentEntry is = wanted.agents().get(i);
      long later = is.notAfter() - was.notAfter();
      boolean extended = was.notAfter() > current.agents().get(i).notAfter();
      same =
          is.until(was.notAfter()).equals(was)
              && (later == 0 || extended && Math.abs(later - since) < DAY_SECONDS);
    }
    return same;
  }

  private Path draftFile() {
    return session.keys().records().path().resolve("begun.json");
  }

  /**
   * Submits the signed record to the coordinator and applies it locally. If the answer is lost,
   * retries alternate between the old TLS keys and those of the new record, because which ones are
   * valid depends on whether the record arrived.
   */
  private void submit(String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SUBMIT_TIMEOUT.toNanos();
    boolean accepted = false;
    ApiClient api = session.api();
    while (true) {
      try {
        api.take(text);
        if (!accepted) {
          accept(text);
        }
        return;
      } catch (ApiException e) {
        if (!e.transientFailure() || System.nanoTime() - deadline > 0) {
          throw e;
        }
        if (!accepted) {
          accept(text);
          accepted = true;
        }
        api = api == session.api() ? session.newConnection() : session.api();
        TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
      }
    }
  }

  /**
   * Has a change signed, waits until the nodes apply it, and prints the result. An empty change, as
   * when a command is repeated, succeeds.
   *
   * @param done the message to print on success
   * @return the exit code
   */
  int apply(Change change, Duration timeout, boolean json, String done)
      throws IOException, InterruptedException {
    Optional<RingRecord> wanted = wanted(change);
    Result result =
        wanted.isEmpty() ? new Result(ExitCode.DONE, "") : signAndSubmit(wanted.get(), timeout);
    Ring ring = session.ring();
    if (wanted.isEmpty()) {
      Console.say(
          "nothing was changed, because record %s of ring %s already has this: %s"
              .formatted(ring.sequence(), ring.name(), done));
    } else if (result.exit() == ExitCode.DONE) {
      awaitApplied();
      Console.say(
          "record %d of ring %s is active: %s".formatted(ring.sequence(), ring.name(), done));
    } else {
      Console.say(result.sentence());
    }
    if (json) {
      Map<String, Object> view = new LinkedHashMap<>();
      view.put("exit", result.exit().code());
      view.put("record", ring.sequence());
      view.put("hash", ring.hash().hex());
      view.put("behind", behind);
      Console.json(view);
    }
    return result.exit().code();
  }

  /**
   * Waits until every running device has applied the current record. Devices that are down fetch it
   * later.
   */
  void awaitApplied() throws InterruptedException {
    long deadline = System.nanoTime() + APPLY_TIMEOUT.toNanos();
    ApiClient api = session.newConnection();
    do {
      TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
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
    } while (!behind.isEmpty() && System.nanoTime() - deadline < 0);
    if (!behind.isEmpty()) {
      Console.say("these nodes have not applied it yet: " + String.join(", ", behind));
    }
  }
}
