package io.countersign.admin.internal.minutes;

import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.devicelog.StoredLog;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the signing devices' audit logs in minutes, and reads them again. Minutes are a folder that
 * proves offline what some keys signed in a period, and who approved; the logs, in {@code
 * logs/DEVICE}, show that no signature is left out. They are either the signed excerpts that came
 * through a coordinator, or copies of the log files, since only a running device can sign an
 * excerpt.
 *
 * @param directory has a subdirectory for each device
 * @param records the ring's configuration records, from record 0
 * @param nonce goes into every query for an excerpt. It is fixed, so that a verifier can repeat the
 *     queries and check the kept answers against them
 */
record KeptLogs(Path directory, Ring ring, List<String> records, String nonce) {
  private static final int MAX_EXCERPT_BYTES = 16 << 20;

  /** Names the file of each excerpt, by its device and by the order of the queries. */
  private abstract class Excerpts implements DeviceLogs.Source {
    private final Map<String, Integer> counts = new HashMap<>();

    Path next(LogQuestion question) {
      int number = counts.merge(question.device(), 1, Integer::sum);
      return directory
          .resolve(question.device())
          .resolve(String.format(Locale.ROOT, "excerpt-%06d.json", number));
    }

    @Override
    public String nonce() {
      return nonce;
    }
  }

  /** Returns the logs behind a coordinator. Reading them keeps each excerpt. */
  DeviceLogs keeping(DeviceLogs.Source coordinator) {
    return logs(
        Map.of(),
        new Excerpts() {
          @Override
          public LogExcerpt.Signed read(LogQuestion question) throws InterruptedException {
            LogExcerpt.Signed answer = coordinator.read(question);
            if (answer.problem().isEmpty()) {
              try {
                PrivateFiles.folder(directory.resolve(question.device()));
                PrivateFiles.create(next(question), Json.write(answer));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }
            return answer;
          }
        });
  }

  /** Returns the logs that the minutes have. */
  DeviceLogs kept() throws IOException {
    Map<String, StoredLog> copies = new TreeMap<>();
    for (Ring.Party party : ring.parties()) {
      if (FileLogStore.exists(directory.resolve(party.name()))) {
        StoredLog copy = StoredLog.of(ring, directory.resolve(party.name()));
        copies.put(copy.device(), copy);
      }
    }
    return logs(
        copies,
        new Excerpts() {
          @Override
          public LogExcerpt.Signed read(LogQuestion question) {
            Path file = next(question);
            try {
              return Files.exists(file)
                  ? Json.read(
                      MinutesIndex.CHECK,
                      TextFile.bytes(file, MAX_EXCERPT_BYTES),
                      LogExcerpt.Signed.class)
                  : LogExcerpt.Signed.none("the minutes lack it");
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }

          @Override
          public String explain(String problem) {
            return problem;
          }
        });
  }

  private DeviceLogs logs(Map<String, StoredLog> copies, DeviceLogs.Source source) {
    return new DeviceLogs(
        ring,
        () -> records,
        source,
        (_, _, _) -> new HistoryPage(List.of(), ""),
        List.of(),
        "",
        Clock.systemUTC(),
        Set.of(),
        copies);
  }

  /**
   * Copies a log with its archived files, unless it could give away a secret signature. Such a log
   * is left out whole, because a hash chain does not verify without one of its lines. After an
   * exception, the caller must delete the directory, which may hold unchecked files.
   *
   * @return false if it was not copied
   */
  boolean copy(StoredLog log) throws IOException {
    try (LogStore store = FileLogStore.readOnly(log.folder())) {
      Path copy = PrivateFiles.folder(directory.resolve(log.device()));
      List<Path> files = new ArrayList<>();
      for (int segment : store.segments()) {
        files.add(copy.resolve(String.format(Locale.ROOT, "log-%06d.jsonl", segment)));
        try (InputStream in = store.read(segment, 0)) {
          Files.copy(in, files.getLast());
        }
      }
      if (revealsSecret(files)) {
        PrivateFiles.deleteTree(copy);
        return false;
      }
      return true;
    }
  }

  /**
   * Returns true if a log may hold one of the {@link SecretSignatures}. In serial signing, each
   * device logs the value that it passes on (a hop), and the last such value is the signature. No
   * other kind of entry holds a device's value.
   */
  private static boolean revealsSecret(List<Path> files) throws IOException {
    Set<String> harmless = new HashSet<>();
    for (Path file : files) {
      try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          boolean isHop = line.contains("\"kind\":\"hop-answer\"");
          Optional<LogRecord> entry =
              isHop || line.contains("\"mode\":\"serial\"")
                  ? StoredLog.parse(line)
                  : Optional.empty();
          String request = entry.flatMap(LogRecord::request).orElse("");
          String kind = entry.map(LogRecord::kind).orElse("");
          if (kind.equals("vote")
              && !SecretSignatures.includes(
                  SignedRequest.again(entry.orElseThrow().text("signed")))) {
            harmless.add(request);
          } else if (kind.equals("hop-answer") && !harmless.contains(request)) {
            return true;
          } else if (isHop && entry.isEmpty() && harmless.stream().noneMatch(line::contains)) {
            return true; // A damaged or unfinished line may still have the whole value.
          }
        }
      }
    }
    return false;
  }
}
