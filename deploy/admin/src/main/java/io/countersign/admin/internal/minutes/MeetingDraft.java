package io.countersign.admin.internal.minutes;

import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The content of {@code unfinished.json}, with which {@link MeetingMinutes} continues or completes
 * its folder after an interruption.
 *
 * @param since the Unix second at which the period of the minutes begins
 * @param nonce goes into every query for an excerpt of a device's log
 * @param present the laptops that have taken part
 */
record MeetingDraft(int v, long since, String nonce, List<String> present) {
  /**
   * Reads a folder's draft. If that is missing or damaged, it starts a new one and deletes the
   * folder's logs, because they cannot be verified without the old draft's nonce. The devices keep
   * the originals, and minutes say which logs they lack.
   */
  static MeetingDraft of(MinutesFolder folder, RingFolder ring) throws IOException {
    try {
      return Json.read(MinutesIndex.CHECK, Files.readAllBytes(folder.draft()), MeetingDraft.class);
    } catch (NoSuchFileException | EvidenceException missingOrDamaged) {
      PrivateFiles.deleteTree(folder.logs());
      return new MeetingDraft(
          MinutesIndex.VERSION, folder.startOfMeeting(ring), DeviceLogs.newNonce(), List.of());
    }
  }

  MeetingDraft with(List<Laptop> laptops) {
    return new MeetingDraft(
        v,
        since,
        nonce,
        Stream.concat(present.stream(), laptops.stream().map(Laptop::name))
            .distinct()
            .sorted()
            .toList());
  }

  void write(MinutesFolder folder) throws IOException {
    DurableFiles.replace(folder.draft(), Json.write(this));
  }
}
