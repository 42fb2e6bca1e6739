package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ApprovalHistoryTest {
  @Test
  void aFullHistoryKeepsTheNewestAndReadsTheClockOncePerApproval() {
    AtomicInteger readings = new AtomicInteger();
    InstantSource clock =
        () -> {
          readings.incrementAndGet();
          return NOW;
        };
    ApprovalHistory history =
        new ApprovalHistory(AgentLimits.DEFAULT, clock.withZone(ZoneOffset.UTC));
    int count = AgentLimits.DEFAULT.keptPerAgent() + 100;
    List<LogRecord> log =
        IntStream.range(0, count).mapToObj(ApprovalHistoryTest::approval).toList();

    log.forEach(history);

    assertThat(readings).hasValueLessThanOrEqualTo(count);
    assertThat(history.records(NOW).orElseThrow().toList()).isEqualTo(log.subList(100, count));
  }

  private static LogRecord approval(int number) {
    Map<String, Object> body =
        Map.of("agent", AGENT, "approval", "unparsed", "expires", NOW.getEpochSecond() + number);
    return LogRecord.of(NOW, LogEntry.of("approval", "%064x".formatted(number), body));
  }
}
