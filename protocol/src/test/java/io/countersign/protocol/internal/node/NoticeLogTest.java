package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.wire.Coalescer;
import io.countersign.protocol.wire.HeadWitness;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class NoticeLogTest {
  private Instant now = Instant.EPOCH;
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private final List<LogEntry> entries = new ArrayList<>();
  private final NoticeLog notices =
      new NoticeLog(clock, "refused", () -> NOPLogger.NOP_LOGGER, entries::add);

  @Test
  void reducesAFloodToABurstAndACount() {
    for (int i = 0; i < Coalescer.BURST + 5; i++) {
      notices.badMessage("envelope:form", "junk");
    }
    notices.flush();
    assertThat(entries).hasSize(Coalescer.BURST);

    now = now.plus(Coalescer.WINDOW);
    notices.flush();
    assertThat(entries)
        .endsWith(LogEntry.of("bad-message", Map.of("check", "envelope:form", "notRecorded", 5L)));
  }

  @Test
  void countsWhatASlowDiskMakesItSkip() {
    for (int i = 0; i < NoticeLog.MAX_PENDING + 3; i++) {
      notices.badMessage("check-" + i, "junk");
    }
    assertThat(entries).hasSize(NoticeLog.MAX_PENDING);

    notices.written();
    notices.written();
    assertThat(entries)
        .hasSize(NoticeLog.MAX_PENDING + 1)
        .endsWith(LogEntry.of("refused", Map.of("check", "log:slow", "notRecorded", 3L)));
  }

  @Test
  void logsValidHeadsAndThenTheInvalidOne() {
    LogEntry head = LogEntry.of("witness", Map.of());
    notices.witnessed(
        new HeadWitness.Taken(
            HeadWitness.NONE,
            List.of(new HeadWitness.Finding(head, false, "")),
            Optional.of("a bad head")),
        "amber passed on");

    Map<String, Object> invalid =
        Map.of("check", "heads:statement", "detail", "amber passed on a bad head");
    assertThat(entries).containsExactly(head, LogEntry.of("bad-message", invalid));
  }
}
