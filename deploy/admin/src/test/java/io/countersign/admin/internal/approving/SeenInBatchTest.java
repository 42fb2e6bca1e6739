package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeenInBatchTest {
  @Test
  void aBatchStatesItsWeakestEntry() {
    TestRing made = TestRing.shared(2, 3);
    Batch.Entry a = TestMandates.entry("a");
    var text =
        new Batch.Entry(
            "a", "document", a.alg(), a.size(), a.digest(), TestMandates.content("a"), null);
    Mandate batch =
        new TestMandates(made, Instant.parse("2026-11-21T12:00:00Z"))
            .of(Batch.PURPOSE, Batch.of(List.of(TestMandates.entry("only-its-digest"), text)));
    var match = new CopyComparison(CopyComparison.Verdict.MATCHES, "raw", "", List.of());

    assertThat(DocumentCheck.seenInBatch(made.ring(), batch, Map.of(0, match, 1, match)))
        .isEqualTo(Seen.MATCHED);
    assertThat(DocumentCheck.seenInBatch(made.ring(), batch, Map.of(0, match)))
        .isEqualTo(Seen.SHOWN);
    assertThat(DocumentCheck.seenInBatch(made.ring(), batch, Map.of(1, match)))
        .isEqualTo(Seen.NOTHING);
  }
}
