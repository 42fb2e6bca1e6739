package io.countersign.sheets.internal.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobBinding;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which batches are announced as one release. */
class ReleaseGroupTest {
  private static final MockIssuer ISSUER = new MockIssuer();

  @Test
  void theJobsOfOneRunMayCallDifferentWorkflows() throws Exception {
    assertThat(group("1", "ask.yml"))
        .isEqualTo(group("1", "collect.yml"))
        .isNotEqualTo(group("2", "ask.yml"));
  }

  private static List<Object> group(String run, String called) throws Exception {
    Instant now = Instant.now();
    MockIssuer.Job job =
        ISSUER.job(
            TestRing.shared(2, 3).ring(), now, Map.of("run_id", run, "job_workflow_ref", called));
    SigningRequest like = job.request(new byte[1], now).request();
    String name = new ReleasePart("0".repeat(32), 1, 2, "").name();
    SignedRequest batch =
        job.sign(
            JobBinding.bound(
                new SigningRequest(
                    1,
                    like.key(),
                    Batch.PURPOSE,
                    like.alg(),
                    "parallel",
                    like.digest(),
                    like.size(),
                    name,
                    like.form(),
                    like.requester(),
                    like.notBefore(),
                    like.notAfter(),
                    like.nonce()),
                job.credential()));
    return ReleaseGroup.group(batch).orElseThrow();
  }
}
