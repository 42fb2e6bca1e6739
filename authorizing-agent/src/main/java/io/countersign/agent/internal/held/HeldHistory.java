package io.countersign.agent.internal.held;

import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of each held key, replayed from the audit log. An accepted rollback or a restore locks
 * every key, because wrong PINs may be among the lost entries. Thread-safe.
 */
public final class HeldHistory implements LogMemory {
  private final Map<String, KeyState> states = new LinkedHashMap<>();

  @Override
  public synchronized void accept(LogRecord record) {
    KeyState.of(record).ifPresent(state -> states.put(state.serial(), state));
    if (record.kind().equals(Rollback.ACCEPTED) || record.kind().equals(Restoration.RESTORED)) {
      states.replaceAll(
          (serial, state) -> state.isDestroyed() ? state : state.rolledBack(KeyState.MAX_LOST));
    }
  }

  @Override
  public boolean holdsOnlyLogged() {
    return true;
  }

  @Override
  public synchronized Optional<Stream<LogRecord>> records(Instant now) {
    List<KeyState> all = List.copyOf(states.values());
    return Optional.of(all.stream().map(state -> LogRecord.of(now, state.entry())));
  }

  synchronized Optional<KeyState> state(String serial) {
    return Optional.ofNullable(states.get(serial));
  }
}
