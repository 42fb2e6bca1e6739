package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.device.internal.log.LedgerReplay;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.log.LogRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes sure that a restore does not end a pause (an emergency stop of signing), and tells the
 * operator which pauses remain. A device has two kinds: its own operator's, which is a {@link
 * PauseFile}, and the ring's, which are in its audit log. The caller passes that log to {@link
 * #accept}, and then prints {@link #lines}.
 */
final class RestoredPauses implements Consumer<LogRecord> {
  private final LedgerReplay replay;

  RestoredPauses(Clock clock) {
    this.replay = new LedgerReplay(DeviceLimits.DEFAULT, clock);
  }

  /**
   * Copies the pause file from the directory that is replaced, since the backup may be older than
   * it.
   */
  static void carryOver(Path replaced, PauseFile restored) throws IOException {
    PauseFile old = PauseFile.beside(replaced.resolve(PartyContent.SHARES));
    if (Files.exists(old.path(), LinkOption.NOFOLLOW_LINKS)) {
      restored.write(
          Files.isRegularFile(old.path(), LinkOption.NOFOLLOW_LINKS)
              ? old.read()
              : Optional.of(""));
    }
  }

  @Override
  public void accept(LogRecord record) {
    replay.accept(record);
  }

  /** Returns a line for each kind of pause that is in force at the restored device. */
  List<String> lines(String device, PauseFile pauseFile) {
    List<String> lines = new ArrayList<>();
    pauseFile
        .read()
        .ifPresent(text ->
            lines.add(
                "%s stays paused at its site (%s): once the danger is over, run 'countersign resume --device %s'"
                    .formatted(device, text, device)));
    // An unreadable entry is reported by the device when it starts.
    List<SignedPause> inForce =
        replay.memory().isPresent() ? replay.ledger().pauses().inForce() : List.of();
    if (!inForce.isEmpty()) {
      lines.add(
          "%s keeps the pause of %s%s from its backup: 'countersign status' shows what is still paused"
              .formatted(
                  device,
                  inForce.get(0).pause().target(),
                  inForce.size() == 1 ? "" : " and " + (inForce.size() - 1) + " more"));
    }
    return lines;
  }
}
