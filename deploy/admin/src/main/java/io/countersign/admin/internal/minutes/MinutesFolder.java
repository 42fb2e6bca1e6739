package io.countersign.admin.internal.minutes;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/**
 * Names the files in a folder of minutes, and finds the folder of a laptop's current meeting.
 *
 * @param path on a laptop, {@code minutes/2031-04-07} in the ring's directory, or {@code
 *     2031-04-07.2} for that day's second meeting. A copy may have any name
 */
public record MinutesFolder(Path path) {
  static final String PUBLISH = "publish";
  static final String INDEX = "minutes.json";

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

  /** Returns the minutes of the meetings that began on one day, oldest first. */
  static List<MinutesFolder> ofDay(RingFolder ring, LocalDate day) {
    List<MinutesFolder> found = new ArrayList<>();
    while (Files.exists(numbered(ring, day, found.size() + 1).path)) {
      found.add(numbered(ring, day, found.size() + 1));
    }
    return found;
  }

  private static MinutesFolder numbered(RingFolder ring, LocalDate day, int number) {
    return new MinutesFolder(
        ring.path().resolve("minutes").resolve(day + (number == 1 ? "" : "." + number)));
  }

  /**
   * Returns the directory of the files to publish. The meeting's end lists every file in it, so it
   * must hold no secret and no working file.
   */
  public Path publish() {
    return path.resolve(PUBLISH);
  }

  /** Returns true once the index is there, which is written last. */
  public boolean isFinished() {
    return Files.exists(path.resolve(INDEX));
  }
}
