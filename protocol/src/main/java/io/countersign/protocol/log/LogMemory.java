package io.countersign.protocol.log;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot of the state that a node needs from its log at startup. It is written at the start of
 * each segment and replay begins there, so startup time does not grow with the log.
 *
 * <p>Registered with {@link NodeLog#remember} and called on the log's writer thread.
 */
public interface LogMemory {
  /** Updates the snapshot with an entry that has just become durable. */
  void accept(LogRecord record);

  /**
   * Returns entries whose replay restores everything that the log so far would restore. They are
   * copied from the log or created with {@link LogRecord#of}, and no line may exceed {@link
   * LogLimits#TEXT_CHARS}. The stream is written lazily.
   *
   * @param now the time of the snapshot
   * @return empty if no snapshot is possible now; the next startup then replays from an earlier
   *     segment
   */
  Optional<Stream<LogRecord>> records(Instant now);

  /**
   * Returns true if the snapshot holds only what {@link #accept} was given. Such a memory stays
   * valid after a failed write; any other may include actions that were never logged.
   */
  default boolean holdsOnlyLogged() {
    return false;
  }

  /** Returns one memory that feeds and saves both this and another. */
  default LogMemory and(LogMemory other) {
    LogMemory first = this;
    return new LogMemory() {
      @Override
      public void accept(LogRecord record) {
        first.accept(record);
        other.accept(record);
      }

      @Override
      public boolean holdsOnlyLogged() {
        return first.holdsOnlyLogged() && other.holdsOnlyLogged();
      }

      @Override
      public Optional<Stream<LogRecord>> records(Instant now) {
        return first
            .records(now)
            .flatMap(own -> other.records(now).map(more -> Stream.concat(own, more)));
      }
    };
  }
}
