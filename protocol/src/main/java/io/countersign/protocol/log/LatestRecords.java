package io.countersign.protocol.log;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A log snapshot that keeps only the latest entry of each topic. All of it is held in memory, so it
 * suits few topics and short entries.
 */
public final class LatestRecords implements LogMemory {
  private final Function<LogRecord, Optional<String>> topic;
  private final Map<String, LogRecord> latest = new LinkedHashMap<>();

  /**
   * @param topic maps an entry to its topic; empty if the entry is not needed after a restart
   */
  public LatestRecords(Function<LogRecord, Optional<String>> topic) {
    this.topic = topic;
  }

  @Override
  public void accept(LogRecord record) {
    topic
        .apply(record)
        .ifPresent(name -> {
          latest.remove(name); // Re-inserting keeps log order.
          latest.put(name, record);
        });
  }

  @Override
  public boolean holdsOnlyLogged() {
    return true;
  }

  @Override
  public Optional<Stream<LogRecord>> records(Instant now) {
    return Optional.of(stream());
  }

  /** Returns the kept entries in log order. */
  public Stream<LogRecord> stream() {
    return List.copyOf(latest.values()).stream();
  }
}
