package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.admin.AdminException;
import io.countersign.deploy.audit.LogFolder;
import io.countersign.device.internal.log.ExcerptReader;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordTaker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A signing device's audit log in a local directory, read without the coordinator. The log is a
 * hash chain that the device signs at intervals, with a <em>seal</em>. The chain and its seals are
 * verified as each excerpt is read.
 *
 * @param head the last seal in the files
 * @param record the number of the last configuration record that the device accepted
 */
public record StoredLog(String device, Path folder, LogHead head, long record) {
  private static final String GENESIS = "genesis";
  private static final String SEAL = "seal";

  /** Opens a log directory, and refuses it unless it is that of one of the ring's devices. */
  public static StoredLog of(Ring ring, Path given) throws IOException {
    Path folder = LogFolder.of(given).path();
    Map<String, LogRecord> last =
        lastEntries(folder, Set.of(GENESIS, SEAL, RecordTaker.KIND), Integer.MAX_VALUE);
    LogRecord first = last.get(GENESIS);
    LogRecord seal = last.get(SEAL);
    if (first == null || seal == null || !namesDeviceOf(ring, first)) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          given
              + " is not the log of a device of this ring: give an unchanged copy of a device's whole directory 'log'");
    }
    return new StoredLog(
        first.text("node"),
        folder,
        new LogHead(
            seal.n(), Octets.of(seal.line().getBytes(StandardCharsets.ISO_8859_1)).sha256().hex()),
        Optional.ofNullable(last.get(RecordTaker.KIND))
            .map(entry -> entry.number("sequence"))
            .orElse(0L));
  }

  /** Returns true if a log's first entry has the name and serial number of a device of the ring. */
  private static boolean namesDeviceOf(Ring ring, LogRecord genesis) {
    return ring.party(genesis.text("node"))
        .filter(
            party -> party.role() == Role.DEVICE && party.serial().equals(genesis.text("serial")))
        .isPresent();
  }

  /** Returns the last entry of each of these kinds in a log's latest files, unverified. */
  public static Map<String, LogRecord> lastEntries(Path folder, Set<String> kinds, int files)
      throws IOException {
    Map<String, LogRecord> last = new HashMap<>();
    try (LogStore store = FileLogStore.readOnly(folder)) {
      List<Integer> all = store.segments();
      for (int segment : all.subList(Math.max(0, all.size() - files), all.size())) {
        requireBoundedLines(store, segment);
        try (var in =
            new BufferedReader(
                new InputStreamReader(store.read(segment, 0), StandardCharsets.ISO_8859_1))) {
          in.lines()
              .filter(line -> kinds.stream().anyMatch(line::contains))
              .flatMap(line -> parse(line).stream())
              .filter(entry -> kinds.contains(entry.kind()))
              .forEach(entry -> last.put(entry.kind(), entry));
        }
      }
    }
    return last;
  }

  /**
   * Refuses a file with a line too long to hold in memory. The limit is that of a whole batch,
   * because a crash can leave so many bytes without a line feed in an honest log.
   */
  private static void requireBoundedLines(LogStore store, int segment) throws IOException {
    try (InputStream in = store.read(segment, 0)) {
      byte[] buffer = new byte[64 * 1024];
      int length = 0;
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        for (int i = 0; i < count; i++) {
          length = buffer[i] == '\n' ? 0 : length + 1;
          if (length > LogLimits.BATCH_OCTETS) {
            throw new AdminException(
                AdminException.Reason.LOCAL,
                store.name(segment)
                    + " has a longer line than any device writes: give an unchanged copy of the log");
          }
        }
      }
    }
  }

  /** Returns a line's entry, or empty if the line is unfinished or damaged. */
  public static Optional<LogRecord> parse(String line) {
    try {
      return Optional.of(LogRecord.ofLine(line));
    } catch (IllegalArgumentException unfinishedOrDamaged) {
      return Optional.empty();
    }
  }

  /** Returns the verified part of the log that answers a question. */
  LogExcerpt read(Ring ring, LogQuestion question) throws IOException {
    try (LogStore store = FileLogStore.readOnly(folder)) {
      return ExcerptReader.read(store, head, ring, question);
    }
  }
}
