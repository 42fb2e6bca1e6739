package io.countersign.device;

import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Polls the {@link PauseFile} by which an operator pauses this device. It writes each change to the
 * audit log, and then confirms it in a second file. Confined to the device actor.
 */
final class PauseFileWatch {
  private final PauseFile file;
  private final Function<List<LogEntry>, CompletionStage<?>> log;
  private Optional<String> known;
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(true);

  PauseFileWatch(PauseFile file, Function<List<LogEntry>, CompletionStage<?>> log) {
    this.file = file;
    this.log = log;
    this.known = file.logged().read();
  }

  /** Logs a change since the last call, and repeats an entry whose write has failed. */
  void tick() {
    Optional<String> now = file.read();
    if (writing.isDone() && (writing.isCompletedExceptionally() || !now.equals(known))) {
      known = now;
      LogEntry entry =
          now.map(text -> LogEntry.of("node-paused-locally", Map.of("text", text)))
              .orElseGet(() -> LogEntry.of("node-resumed-locally", Map.of()));
      writing = log.apply(List.of(entry)).thenRun(() -> confirm(now)).toCompletableFuture();
    }
  }

  private void confirm(Optional<String> text) {
    try {
      file.confirm(text);
    } catch (IOException e) {
      LoggerFactory.getLogger(PauseFileWatch.class)
          .warn("{} cannot be written: {}", file.logged().path(), Causes.of(e));
    }
  }
}
