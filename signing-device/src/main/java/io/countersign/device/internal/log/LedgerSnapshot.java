package io.countersign.device.internal.log;

import io.countersign.device.LockOutMemory;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.ConfigCommitment;
import io.countersign.device.internal.ledger.GrantSlots;
import io.countersign.device.internal.ledger.OpenRequest;
import io.countersign.device.internal.ledger.Pauses;
import io.countersign.device.internal.ledger.Vetoes;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.NodeNotices;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The snapshot of the ledger that starts each log segment, so that a restart need not replay older
 * segments. It takes 16 bytes per unexpired request, enough to know which attempts to refuse. After
 * a restart, an attempt that was in progress at the snapshot counts as retired, and the coordinator
 * plans another.
 *
 * <pre>
 *   device-memory   forgottenUntil
 *   device-memory   finished                                a batch of finished requests
 *   device-memory   signed upTo retired                     a request with a high attempt number
 *   device-memory   record digest until given requests[]    the commitment to a configuration record
 *   device-memory   vetoes[]                                a batch, each REQUEST:NOT_AFTER:PERSON
 *   device-memory   slots mandateEnd page documents         some bound slots of a grant
 *   device-memory   pause ended requests[] cutoff kept[]    a pause, and some requests that its end ended
 *   node-crl        as {@link EventWriter} writes it        some revocations of a CA's key
 * </pre>
 *
 * <p>Threading: the device actor calls {@link #setLedger}; the log's thread calls everything else.
 */
public final class LedgerSnapshot implements LogMemory {
  public static final String KIND = "device-memory";

  private static final String FORGOTTEN_UNTIL = "forgottenUntil";
  private static final String FINISHED = "finished";
  private static final String SIGNED = "signed";
  private static final String RECORD = "record";
  private static final String VETOES = "vetoes";
  private static final String DOCUMENTS = "documents";

  /**
   * Requests per entry, chosen so that their base64 fits a text field even when nested in another
   * entry.
   */
  private static final int REQUESTS = 2_000;

  private static final int IDS = 200;
  private static final int VETOES_PER_ENTRY = 100;

  private final LatestRecords notices;
  private volatile AttemptLedger ledger;

  /**
   * @param ledger the ledger at startup
   * @param notices the latest notice of each {@link #topic}
   */
  public LedgerSnapshot(AttemptLedger ledger, LatestRecords notices) {
    this.ledger = ledger;
    this.notices = notices;
  }

  /** Returns the topic of a notice. A snapshot keeps only the latest notice per topic. */
  public static Optional<String> topic(LogRecord record) {
    return LockOutMemory.sender(record).or(() -> NodeNotices.topic(record));
  }

  /** Sets the ledger for the next snapshot. It covers at least all entries submitted to the log. */
  public void setLedger(AttemptLedger known) {
    ledger = known;
  }

  @Override
  public void accept(LogRecord record) {
    notices.accept(record);
  }

  /**
   * Returns no snapshot while the ledger lacks valid requests, so that older segments are replayed.
   */
  @Override
  public Optional<Stream<LogRecord>> records(Instant now) {
    AttemptLedger known = ledger;
    if (known.lacksValidRequests(now)) {
      return Optional.empty();
    }
    Stream<LogRecord> own = entries(known).map(entry -> LogRecord.of(now, entry));
    return Optional.of(Stream.concat(notices.stream(), own));
  }

  /** Produces the entries lazily: those of a busy device would fill a quarter of its heap. */
  public static Stream<LogEntry> entries(AttemptLedger known) {
    AttemptLedger retired = known.retired();
    List<Supplier<LogEntry>> entries = new ArrayList<>();
    entries.add(() -> LogEntry.of(KIND, Map.of(FORGOTTEN_UNTIL, retired.forgottenUntil())));
    retired.done().pieces(REQUESTS).forEach(piece -> entries.add(() -> finished(piece.get())));
    retired.open().forEach(request -> entries.add(() -> open(request)));
    ConfigCommitment promise = retired.promise();
    List<String> ids = promise.requests().stream().map(Octets::hex).sorted().toList();
    for (int from = 0; promise.sequence() > 0 && from <= ids.size(); from += IDS) {
      List<String> some = ids.subList(from, Math.min(ids.size(), from + IDS));
      entries.add(() -> promised(promise, some));
    }
    List<Vetoes.Veto> vetoes = retired.vetoes().all();
    for (int from = 0; from < vetoes.size(); from += VETOES_PER_ENTRY) {
      List<Vetoes.Veto> some =
          vetoes.subList(from, Math.min(vetoes.size(), from + VETOES_PER_ENTRY));
      entries.add(() -> vetoes(some));
    }
    for (GrantSlots.Held grant : retired.grants().all()) {
      new TreeMap<>(grant.pages())
          .forEach((number, page) -> entries.add(() -> slots(grant, number, page)));
    }
    for (Pauses.Known pause : retired.pauses().known().values()) {
      List<String> ended = pause.requests().stream().sorted().toList();
      for (int from = 0; from <= ended.size(); from += IDS) {
        List<String> some = ended.subList(from, Math.min(ended.size(), from + IDS));
        entries.add(() -> pause(pause, some));
      }
    }
    retired.crls().snapshot().forEach(noted -> entries.add(() -> EventWriter.entry(noted)));
    return entries.stream().map(Supplier::get);
  }

  private static LogEntry pause(Pauses.Known pause, List<String> requests) {
    return LogEntry.of(
        KIND,
        Map.of(
            EventWriter.PAUSE,
            pause.signed().text(),
            "ended",
            pause.ended(),
            EventWriter.CUTOFF,
            pause.cutoff(),
            "kept",
            pause.kept().stream().sorted().toList(),
            "requests",
            requests));
  }

  private static LogEntry slots(GrantSlots.Held grant, int number, Octets page) {
    String text = Base64.getEncoder().encodeToString(page.toByteArray());
    return LogEntry.of(
        KIND,
        grant.id().hex(),
        Map.of(
            "slots",
            grant.count(),
            "mandateEnd",
            grant.notAfter(),
            "page",
            number,
            DOCUMENTS,
            text));
  }

  private static GrantSlots.Held slots(LogRecord record) {
    Octets page = Octets.of(Base64.getDecoder().decode(record.text(DOCUMENTS)));
    return new GrantSlots.Held(
        id(record.request().orElse("")),
        record.number("mandateEnd"),
        Math.toIntExact(record.number("slots")),
        Map.of(Math.toIntExact(record.number("page")), page));
  }

  private static LogEntry vetoes(List<Vetoes.Veto> vetoes) {
    List<String> texts =
        vetoes.stream()
            .map(v -> v.request().hex() + ":" + v.notAfter() + ":" + v.person())
            .toList();
    return LogEntry.of(KIND, Map.of(VETOES, texts));
  }

  private static Vetoes.Veto veto(String text) {
    String[] parts = text.split(":", 3);
    if (parts.length != 3) {
      throw new IllegalArgumentException("a veto lacks its request, expiry or person");
    }
    return new Vetoes.Veto(id(parts[0]), parts[2], Long.parseLong(parts[1]));
  }

  private static Octets id(String hex) {
    if (!Hex.spells(hex, 32)) {
      throw new IllegalArgumentException("an id is not 32 bytes in lower-case hex");
    }
    return Octets.ofHex(hex);
  }

  private static LogEntry finished(Octets piece) {
    String text = Base64.getEncoder().encodeToString(piece.toByteArray());
    return LogEntry.of(KIND, Map.of(FINISHED, text));
  }

  private static LogEntry open(OpenRequest request) {
    String signed = new String(Json.write(request.request()), StandardCharsets.UTF_8);
    return LogEntry.of(
        KIND,
        request.id().hex(),
        Map.of(SIGNED, signed, "upTo", request.upTo(), "retired", request.retired().hex()));
  }

  private static LogEntry promised(ConfigCommitment promise, List<String> requests) {
    return LogEntry.of(
        KIND,
        Map.of(
            RECORD,
            promise.sequence(),
            "digest",
            promise.digest().hex(),
            "until",
            promise.until(),
            "given",
            promise.given(),
            "requests",
            requests));
  }

  /**
   * Applies one snapshot entry to a ledger. Snapshot entries precede all others.
   *
   * @throws IllegalArgumentException if the entry is malformed
   * @throws io.countersign.protocol.evidence.EvidenceException if it contains a malformed request
   */
  public static AttemptLedger restored(AttemptLedger before, LogRecord record) {
    if (record.kind().equals(EventWriter.CRL)) {
      return before.with(EventReader.read(record).orElseThrow());
    }
    if (record.has(FORGOTTEN_UNTIL)) {
      return before.withForgotten(record.number(FORGOTTEN_UNTIL));
    }
    if (record.has(FINISHED)) {
      Octets piece = Octets.of(Base64.getDecoder().decode(record.text(FINISHED)));
      return before.with(before.done().with(piece));
    }
    if (record.has(EventWriter.PAUSE)) {
      SignedPause pause = SignedPause.read(record.text(EventWriter.PAUSE));
      var known =
          new Pauses.Known(
              pause,
              record.flag("ended"),
              Set.copyOf(record.texts("requests")),
              record.number(EventWriter.CUTOFF),
              Set.copyOf(record.texts("kept")));
      return before.with(before.pauses().with(known));
    }
    if (record.has(VETOES)) {
      AttemptLedger ledger = before;
      for (String text : record.texts(VETOES)) {
        ledger = ledger.with(veto(text));
      }
      return ledger;
    }
    if (record.has(DOCUMENTS)) {
      return before.with(slots(record));
    }
    if (record.has(SIGNED)) {
      return before.with(
          new OpenRequest(
              id(record.request().orElse("")),
              Json.read(
                  "request",
                  record.text(SIGNED).getBytes(StandardCharsets.UTF_8),
                  SigningRequest.class),
              Map.of(),
              Math.toIntExact(record.number("upTo")),
              Octets.ofHex(record.text("retired"))));
    }
    Set<Octets> requests = new LinkedHashSet<>(before.promise().requests());
    record.texts("requests").forEach(id -> requests.add(Octets.ofHex(id)));
    return before.with(
        new ConfigCommitment(
            record.number(RECORD),
            Octets.ofHex(record.text("digest")),
            requests,
            record.number("until"),
            record.flag("given")));
  }
}
