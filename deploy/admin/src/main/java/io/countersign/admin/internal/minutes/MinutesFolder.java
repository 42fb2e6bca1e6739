package io.countersign.admin.internal.minutes;

import io.countersign.admin.internal.file.VerificationException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the files in a folder of minutes, which proves offline what some keys signed in a period.
 * It also finds the folder that a laptop writes during the current meeting of the keys' holders.
 *
 * @param path on a laptop, {@code minutes/2031-04-07} in the ring's directory, or {@code
 *     2031-04-07.2} for that day's second meeting. A copy may have any name
 */
public record MinutesFolder(Path path) {
  static final String PUBLISH = "publish";
  static final String INDEX = "minutes.json";
  static final String SIGNATURE = "minutes.jws";
  static final String TEXT = "minutes.txt";

  private static final String DRAFT = "unfinished.json";
  private static final String FRESH_LOGS = "logs.new";
  private static final int MOST_FILES = 200_000;

  /** The files that macOS and Windows leave on a USB stick. */
  private static final Pattern LITTER =
      Pattern.compile("\\._.*|\\.DS_Store|Thumbs\\.db|desktop\\.ini");

  /** Returns the folder of the meeting that is under way, and creates it if it is new. */
  public static MinutesFolder ofMeeting(RingFolder ring) throws IOException {
    return ofMeeting(ring, LocalDate.now(ZoneId.systemDefault()));
  }

  /**
   * Continues unfinished minutes of today or yesterday, because a meeting may be interrupted or
   * pass midnight. Finished minutes are never written again.
   */
  static MinutesFolder ofMeeting(RingFolder ring, LocalDate today) throws IOException {
    List<MinutesFolder> todays = ofDay(ring, today);
    List<MinutesFolder> recent = todays.isEmpty() ? ofDay(ring, today.minusDays(1)) : todays;
    MinutesFolder folder =
        recent.isEmpty() || recent.getLast().isFinished()
            ? numbered(ring, today, todays.size() + 1)
            : recent.getLast();
    PrivateFiles.folder(folder.publish());
    return folder;
  }

  /** Returns the minutes of the latest meeting that has opened, but not ended, on this laptop. */
  static Optional<MinutesFolder> interrupted(RingFolder ring) throws IOException {
    if (!Files.isDirectory(all(ring))) {
      return Optional.empty();
    }
    try (Stream<Path> folders = Files.list(all(ring))) {
      return folders
          .map(MinutesFolder::new)
          .filter(one -> Files.exists(one.draft()) && !one.isFinished())
          .max(Comparator.comparing(MinutesFolder::path));
    }
  }

  private static Path all(RingFolder ring) {
    return ring.path().resolve("minutes");
  }

  /** Returns the minutes of the meetings that began on one day, oldest first. */
  static List<MinutesFolder> ofDay(RingFolder ring, LocalDate day) {
    List<MinutesFolder> found = new ArrayList<>();
    while (Files.exists(numbered(ring, day, found.size() + 1).path)) {
      found.add(numbered(ring, day, found.size() + 1));
    }
    return found;
  }

  /**
   * Returns the Unix second from which these minutes of a meeting count: the start of its day, so
   * that a laptop that came late covers all of it, or else the end of the meeting before.
   */
  long startOfMeeting(RingFolder ring) throws IOException {
    LocalDate day =
        LocalDate.parse(String.valueOf(path.getFileName()).replaceFirst("\\.\\d+$", ""));
    long start = day.atStartOfDay(ZoneId.systemDefault()).toEpochSecond();
    long now = Instant.now().getEpochSecond();
    for (MinutesFolder earlier :
        Stream.of(day.minusDays(1), day).flatMap(one -> ofDay(ring, one).stream()).toList()) {
      try {
        long written =
            MinutesIndex.parse(Files.readAllBytes(earlier.path.resolve(INDEX))).written();
        start = written <= now ? Math.max(start, written) : start;
      } catch (NoSuchFileException | EvidenceException unfinishedOrDamaged) {
        // These minutes then cover that meeting too.
      }
    }
    return start;
  }

  private static MinutesFolder numbered(RingFolder ring, LocalDate day, int number) {
    return new MinutesFolder(all(ring).resolve(day + (number == 1 ? "" : "." + number)));
  }

  /**
   * Returns the directory of the files to publish. The meeting's end lists every file in it, so it
   * must hold no secret and no working file.
   */
  public Path publish() {
    return path.resolve(PUBLISH);
  }

  Path firstRecord() {
    return path.resolve("ring.jws");
  }

  Path evidence() {
    return path.resolve("evidence");
  }

  /** Returns a file of evidence, by its number from 1. */
  Path evidence(int number) {
    return evidence().resolve(number + ".evidence");
  }

  Path logs() {
    return path.resolve("logs");
  }

  /** Returns the directory for excerpts while they are fetched. */
  Path freshLogs() {
    return path.resolve(FRESH_LOGS);
  }

  /** Returns the file of a meeting's {@link MeetingDraft}. */
  Path draft() {
    return path.resolve(DRAFT);
  }

  /**
   * Deletes what an interrupted attempt to fetch the logs or to complete the minutes has written.
   */
  void deleteLeftovers() throws IOException {
    for (String name : List.of(FRESH_LOGS, "evidence", "records", "ring.jws", TEXT, SIGNATURE)) {
      PrivateFiles.deleteTree(path.resolve(name));
    }
  }

  /**
   * Returns the SHA-256 of each file that the index lists, by its path with {@code /}.
   *
   * @throws VerificationException if the folder holds a link, which is never followed
   */
  Map<String, String> hashes() throws IOException {
    Path root = path.toRealPath();
    List<Path> files;
    try (Stream<Path> all = Files.walk(root)) {
      files =
          all.filter(file -> !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
              .limit(MOST_FILES + 1)
              .toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (files.size() > MOST_FILES) {
      throw new IOException(
          "%s has over %d files, too many for minutes".formatted(path, MOST_FILES));
    }
    Map<String, String> hashes = new TreeMap<>();
    for (Path file : files) {
      String name =
          root.relativize(file).toString().replace(root.getFileSystem().getSeparator(), "/");
      boolean isRegular = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
      boolean isUnlisted =
          List.of(INDEX, SIGNATURE, DRAFT).contains(name)
              || (!name.startsWith(PUBLISH + "/")
                  && LITTER.matcher(String.valueOf(file.getFileName())).matches());
      if (!isRegular) {
        throw new VerificationException(
            VerificationException.Kind.ALTERED,
            SafeText.line(name)
                + " in the minutes is a link or a device: copy the files themselves");
      }
      if (!isUnlisted) {
        hashes.put(name, DocumentDigests.hash("SHA-256", file).hex());
      }
    }
    return hashes;
  }

  /** Returns true once the index is there, which is written last. */
  public boolean isFinished() {
    return Files.exists(path.resolve(INDEX));
  }
}
