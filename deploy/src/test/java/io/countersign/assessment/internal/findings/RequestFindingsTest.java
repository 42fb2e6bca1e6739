package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.BlockedRequest;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.NotableRequests;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestFindingsTest {
  private static final String ID = "ab".repeat(32);

  /** The reports are of the time 0. */
  private static Facts.Reports blockedFor(long seconds) {
    return new TestReports(TestRing.shared(2, 3).ring())
        .blockedRequest(new BlockedRequest(ID, TestRing.MAIN, -seconds, "not answering: amber"))
        .facts()
        .reports()
        .orElseThrow();
  }

  private static List<Margin> margin(int spare) {
    return List.of(new Margin(TestRing.MAIN, 0, spare, List.of(), ""));
  }

  @Test
  void aRequestIsStuckAfterTwoMinutesIfItsKeyCouldSign() {
    assertThat(RequestFindings.of(blockedFor(120), margin(0)))
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.cause()).isEqualTo("request-stuck");
          assertThat(finding.state()).isEqualTo(Finding.State.NEEDS_STEP);
          assertThat(finding.text()).contains(ID, "2 minutes", "not answering: amber");
        });
    assertThat(RequestFindings.of(blockedFor(119), margin(0))).isEmpty();
    assertThat(RequestFindings.of(blockedFor(120), margin(-1))).isEmpty();
  }

  @Test
  void theAnswerIsReadAsWritten() {
    NotableRequests oversight = blockedFor(5).oversight();

    assertThat(Json.readIgnoringUnknown("api", Json.write(oversight), NotableRequests.class))
        .isEqualTo(oversight);
  }
}
