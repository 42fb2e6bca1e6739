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
 * Carries a change of the ring out: writes the next record, has the swa key sign it by the ordinary
 * flow, brings it to the coordinator, and waits until the nodes obey it (I3).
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

  /** What is to be changed of the record in force. */
  @FunctionalInterface
  interface Change {
    RingChange of(Ring ring);
  }

  /**
   * @param sentence to people, where it is not done
   */
  record Result(ExitCode exit, String sentence) {}

  RingUpdater(Session session, RingFolder folder, Clock clock) {
    this.session = session;
    this.folder = folder;
    this.clock = clock;
  }

  /** Names of all parties and agents that are revoked. */
  static List<String> revoked(Ring ring) {
    List<String> names = new ArrayList<>();
    ring.parties().stream().filter(Ring.Party::revoked).map(Ring.Party::name).forEach(names::add);
    ring.record().agents().stream()
        .filter(RingRecord.AgentEntry::revoked)
        .map(RingRecord.AgentEntry::name)
        .forEach(names::add);
    return names;
  }

  /** Takes the records that the coordinator has and this requester has not. */
  void fetch() throws IOException, InterruptedException {
    RecordSync.fetch(session);
    copyRecordsToNodes();
  }

  /** Takes a record that the swa key signed, whoever brings it. */
  void accept(String text) throws IOException {
    RecordFolder kept = session.keys().records();
    if (kept.text(session.ring().sequence()).filter(text::equals).isPresent()) {
      copyRecordsToNodes(); // It is in force, with this signature.
      return;
    }
    Ring.Next next = session.ring().next(text);
    kept.keep(next);
    session.ring().take(next);
    copyRecordsToNodes();
  }

  /** Nodes that listen to nobody find all records in their folders. */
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

  /** A version that the ring has written before is never in question, whoever is down now. */
  private void requireReaders(RingRecord record, int version, String reason)
      throws IOException, InterruptedException {
    if (version > Math.max(earliestVersion, session.ring().formatVersion())) {
      RecordReaders.of(session, folder).require(record, version, reason);
      Console.say(
          "this needs records of version %s, because %s; requesters and approvers have to upgrade too"
              .formatted(version, reason));
    }
  }

  /** Has a record's changes signed and brings them, in as many records as they need. */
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

  /** As long as he waits, for devices that voted for it vote for no other meanwhile (I3). */
  private static Duration validity(Duration timeout) {
    Duration most = Duration.ofSeconds(AdminDocument.MAX_VALIDITY_SECONDS);
    Duration wanted = timeout.compareTo(SHORTEST) < 0 ? SHORTEST : timeout;
    return wanted.compareTo(most) > 0 ? most : wanted;
  }

  /** The ring as it shall be; empty if it is so already. */
  private Optional<RingRecord> wanted(Change change) {
    try {
      RingChange made = change.of(session.ring());
      return made.changesNothing() ? Optional.empty() : Optional.of(made.record(clock.instant()));
    } catch (EvidenceException e) {
      throw new CommandFailure(ExitCode.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  /**
   * The same octets again, if this change was begun before and its end was not seen: the swa key is
   * never asked to sign two records of one number for one wish.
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
        // Devices may be bound to it, and then sign no other record of that number.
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

  /** False for a record that devices now refuse, such as one made while the clock was ahead. */
  private boolean hasAcceptableDates(RingRecord begun) {
    try {
      ProposedRecord.check(begun, session.ring(), clock.instant(), /* asIssued= */ true);
      return true;
    } catch (EvidenceException e) {
      return !e.check().equals(ProposedRecord.DATE);
    }
  }

  /**
   * Whether the same is wished for people's cards. How long they are to last is counted from the
   * day of the command, so that a later one wishes as much more.
   *
   * @param current the record before both, with the same agents in the same order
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
   * Brings the record and obeys it. Where the answer is lost it is brought again, with the keys
   * that this requester had and with those that the record gives him in turn: which of them count
   * depends on whether it came through.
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
   * Has a change signed, waits until it is obeyed, and says what came of it. A change that changes
   * nothing, as when a command is repeated, is done.
   *
   * @param done to people, once it is in force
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
          "this is already so in record %s of ring %s, nothing was changed: %s"
              .formatted(ring.sequence(), ring.name(), done));
    } else if (result.exit() == ExitCode.DONE) {
      awaitApplied();
      Console.say(
          "record %d of ring %s is in force: %s".formatted(ring.sequence(), ring.name(), done));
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

  /** Waits until no device that is up obeys an earlier record; who is down takes it later. */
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
      Console.say("these do not obey it yet: " + String.join(", ", behind));
    }
  }
}
