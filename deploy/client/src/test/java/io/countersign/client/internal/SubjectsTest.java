package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubjectsTest {
  @Test
  void noCallerCanGiveASubjectToARingThatTakesNone(@TempDir Path folder) throws IOException {
    TestRing made = TestRing.shared(2, 3);
    var requests =
        new PendingRequests(
            folder,
            made.ring(),
            TestRing.REQUESTER,
            made.identity(TestRing.REQUESTER),
            Clock.systemUTC());
    Octets digest = Octets.EMPTY.sha256();
    var spec =
        new PendingRequests.Spec(
                "a",
                0,
                digest,
                Optional.empty(),
                made.ring().key(TestRing.MAIN).orElseThrow(),
                SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
                "any",
                Duration.ofHours(1),
                "document")
            .withSubject(Optional.of(new FileSubject("a", 0, digest.hex(), "raw", Map.of())));

    assertThat(requests.of(spec).request().v()).isEqualTo(1);
    assertThat(requests.asking(() -> true).create(spec).request().subject()).isNotNull();
  }
}
