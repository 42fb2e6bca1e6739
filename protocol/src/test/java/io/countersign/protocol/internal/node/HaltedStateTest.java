package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.log.Halt;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogUnwritable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HaltedStateTest {
  private static final Instant SINCE = Instant.parse("2026-11-21T12:00:00Z");

  private final HaltedState halted =
      new HaltedState(diskFailure("full"), SINCE, IllegalStateException::new);

  @Test
  void keepsOneWriteInProgressAndLogsTheLatestCauseWithTheFirstTime() {
    List<LogEntry> tries = new ArrayList<>();
    halted.retry(tries::add);
    halted.retry(tries::add);
    halted.writeFailed(diskFailure("read-only"));
    halted.retry(tries::add);

    assertThat(tries)
        .containsExactly(
            new Halt("its log cannot be written (full)", SINCE).entry(),
            new Halt("its log cannot be written (read-only)", SINCE).entry());
  }

  @Test
  void refusesWithTheCurrentReason() {
    halted.setReason("its mark cannot be written");

    assertThat(halted.refusal("amber does nothing").check()).isEqualTo("log:unwritable");
    assertThat(halted.refusal("amber does nothing").detail())
        .startsWith("amber does nothing: its mark cannot be written");
  }

  @Test
  void endsTheNodeIfTheDiskIsNotTheCause() {
    RuntimeException bug = new IllegalArgumentException("entry too large");

    assertThatThrownBy(() -> new HaltedState(bug, SINCE, IllegalStateException::new)).hasCause(bug);
    assertThatThrownBy(() -> halted.writeFailed(bug)).hasCause(bug);
  }

  /** Creates the exception that otherwise only a log on a failing disk can throw. */
  private static Throwable diskFailure(String cause) {
    try {
      var constructor = LogUnwritable.class.getDeclaredConstructor(String.class, Throwable.class);
      constructor.setAccessible(true);
      return constructor.newInstance("log", new IOException(cause));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
