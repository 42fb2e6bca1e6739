package io.countersign.admin.internal.minutes;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.incidents.audit.RequestSearch;
import io.countersign.admin.internal.incidents.devicelog.Coverage;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.devicelog.Scope;
import io.countersign.admin.internal.incidents.devicelog.StoredLog;
import io.countersign.client.ClientException;
import io.countersign.coordinator.ArchivedRequest;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Fills a folder of {@link Minutes}, for {@link MeetingMinutes} and {@link AuditMinutes}. Add the
 * devices' logs first and the evidence (each request with its approvals and signature) second, so
 * that the evidence has all that was logged, and then call {@link #finish}.
 */
final class MinutesWriter {
  /** Evidence is taken from this far around the period, because clocks differ. */
  private static final long MARGIN = SignedRequest.CLOCK_SKEW_SECONDS;

  private final MinutesFolder folder;
  private final Scope scope;
  private final Listener listener;
  private final KeptEvidence evidence;
  private final String nonce;

  /** Fetches the unverified evidence of a signed request. */
  @FunctionalInterface
  interface EvidenceSource {
    SplitEvidence of(String id) throws InterruptedException;
  }

  /**
   * Opens a folder for writing, and deletes what an interrupted {@link #finish} has left in it. Its
   * logs and its files to publish stay.
   *
   * @param nonce for the questions to the devices, the same for all excerpts in the folder
   */
  MinutesWriter(MinutesFolder folder, Scope scope, String nonce, Listener listener)
      throws IOException {
    this.folder = folder;
    this.scope = scope;
    this.nonce = nonce;
    this.listener = listener;
    this.evidence = new KeptEvidence(folder);
    folder.deleteLeftovers();
  }

  /**
   * Keeps the excerpts of the devices' logs that a coordinator passes on. If the folder has
   * excerpts already, the new ones replace them only if they prove the minutes complete.
   */
  Coverage addExcerpts(RingHistory rings, DeviceLogs.Source coordinator)
      throws IOException, InterruptedException {
    Path fresh = PrivateFiles.folder(folder.freshLogs());
    try {
      Coverage coverage = logs(fresh, rings).keeping(coordinator).cover(scope, (_, _) -> {});
      if (coverage.reasons().isEmpty() || !Files.exists(folder.logs())) {
        PrivateFiles.deleteTree(folder.logs());
        PrivateFiles.move(fresh, folder.logs());
      }
      return coverage;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } finally {
      PrivateFiles.deleteTree(fresh);
    }
  }

  void addCopy(RingHistory rings, StoredLog log) throws IOException {
    if (!logs(folder.logs(), rings).copy(log)) {
      listener.progress(
          "warning: the log of %s is left out, because a revocation certificate or a JWS could be rebuilt from it. A running ring gives excerpts in its place"
              .formatted(log.device()));
    }
  }

  private KeptLogs logs(Path directory, RingHistory rings) {
    return new KeptLogs(directory, rings.latest(), rings.records(), nonce);
  }

  /** Returns the archives in a coordinator's journal directory, and then the journal itself. */
  static List<Path> journalsIn(Path directory) throws IOException {
    List<Path> files = new ArrayList<>(ArchiveBatch.archivesIn(directory));
    Optional.of(directory.resolve(FileJournalStore.NAME))
        .filter(Files::exists)
        .ifPresent(files::add);
    return files;
  }

  /** Takes the period's evidence from journals and their archives. */
  void addEvidence(RingHistory rings, List<Path> journals) throws IOException {
    // An archive is named after the end of its last request.
    String earliest = ArchiveBatch.stem(since());
    List<Path> recent =
        journals.stream()
            .filter(file -> {
              String name = String.valueOf(file.getFileName());
              return !name.matches("archive-\\d{8}T\\d{6}Z-\\p{XDigit}{16}\\.journal")
                  || name.compareTo(earliest) > 0;
            })
            .toList();
    if (!recent.isEmpty()) {
      ArchivedRequest.forEachSigned(
          recent,
          rings.latest(),
          scope.keys(),
          since(),
          until(),
          (found, list) ->
              add(rings, new SplitEvidence(found.file(), list), found.ringRecord() + 1));
    }
  }

  /** Takes the evidence that is still lacking from a coordinator. */
  void addEvidence(RingHistory rings, RequestSearch.History history, EvidenceSource source)
      throws IOException, InterruptedException {
    HistoryQuery query =
        new HistoryQuery(
            Map.of(
                "key",
                scope.keys().size() == 1 ? scope.keys().getFirst() : "",
                "state",
                RequestView.SIGNED,
                "since",
                Long.toString(since()),
                "until",
                Long.toString(until())));
    List<String> ids = new ArrayList<>();
    String _ =
        new RequestSearch(query, Long.MAX_VALUE, "", listener)
            .run(
                history,
                page -> {
                  page.stream()
                      .filter(one -> scope.keys().contains(one.key()))
                      .map(HistoryEntry::id)
                      .forEach(ids::add);
                  return true;
                });
    List<String> failures = new ArrayList<>();
    for (String id : ids) {
      if (Hex.spells(id, 32) && !evidence.has(id)) {
        try {
          SplitEvidence found = source.of(id);
          add(rings, found, found.file().records().size());
        } catch (ClientException e) {
          failures.add(lasting(ApiException.of(e)));
        } catch (ApiException e) {
          failures.add(lasting(e));
        }
      }
    }
    if (!failures.isEmpty()) {
      listener.progress(
          "the coordinator gave no evidence for %s, such as: %s"
              .formatted(
                  Plural.count(failures.size(), "signature"),
                  SafeText.line(failures.getFirst(), 500)));
    }
  }

  /** Returns the cause of a failure that a later run would meet too, and throws any other. */
  private static String lasting(ApiException failure) {
    if (failure.transientFailure()) {
      throw failure;
    }
    return String.valueOf(failure.getMessage());
  }

  /**
   * Adds one request's evidence, unless a coordinator made the request, the scope excludes its
   * requester, or it needs a record that the minutes lack. The logs' excerpts omit a coordinator's
   * own requests too.
   *
   * @param records the number of configuration records that the ring had at the time
   */
  private void add(RingHistory rings, SplitEvidence found, long records) throws IOException {
    SigningRequest request = found.request();
    boolean isAutomatic =
        rings
            .latest()
            .party(request.requester())
            .filter(party -> party.role() == Role.COORDINATOR)
            .isPresent();
    if (!isAutomatic
        && records <= rings.records().size()
        && (scope.requester().isEmpty() || scope.requester().equals(request.requester()))) {
      evidence.add(
          found.requestId().hex(),
          new SplitEvidence(
              found.file().withRecords(rings.records().subList(0, (int) records)), found.list()));
    }
  }

  private long since() {
    return Math.max(0, scope.since() - MARGIN);
  }

  private long until() {
    return Math.min(SigningRequest.LAST_SECOND, scope.until() + MARGIN);
  }

  /** The laptop that vouches for a meeting's minutes. */
  record Witness(MinutesIndex.Attendance attendance, IdentitySigner requester) {}

  /** Checks what was collected, and writes the records, the text, and last of all the index. */
  Minutes finish(RingHistory rings, Optional<Witness> laptop)
      throws IOException, InterruptedException {
    evidence.flush();
    RecordFiles records = new RecordFiles(folder.firstRecord());
    PrivateFiles.folder(records.directory());
    for (int sequence = 0; sequence < rings.records().size(); sequence++) {
      PrivateFiles.create(records.file(sequence), rings.records().get(sequence) + "\n");
    }
    Map<String, String> files = new TreeMap<>(folder.hashes());
    MinutesIndex index =
        new MinutesIndex(
            MinutesIndex.VERSION,
            scope.keys(),
            scope.requester(),
            scope.since(),
            scope.until(),
            Instant.now().getEpochSecond(),
            nonce,
            laptop.map(Witness::attendance).orElse(null),
            files);
    Minutes minutes = new MinutesCheck(folder, index, rings).run();
    byte[] text =
        (String.join("\n", MinutesText.ofFile(minutes)) + "\n").getBytes(StandardCharsets.UTF_8);
    PrivateFiles.create(folder.path().resolve(MinutesFolder.TEXT), text);
    files.put(MinutesFolder.TEXT, Octets.of(text).sha256().hex());
    String json = new String(Json.write(index.withFiles(files)), StandardCharsets.UTF_8) + "\n";
    if (laptop.isPresent()) {
      PrivateFiles.create(
          folder.path().resolve(MinutesFolder.SIGNATURE),
          IndexSignature.sign(json.getBytes(StandardCharsets.UTF_8), laptop.get().requester())
              + "\n");
    }
    PrivateFiles.replace(folder.path().resolve(MinutesFolder.INDEX), json);
    return minutes;
  }
}
