package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.DeviceProtocol;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests rings too large for a perfect hash family, whose keys use polynomial sharing. */
@Tag("slow")
class LargeRingIT {
  private static final byte[] DOCUMENT = "Sixty-three barrels.".getBytes(StandardCharsets.UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path folder = Path.of("");

  /** Two signers of the first attempt give wrong partial signatures, properly signed. */
  @ParameterizedTest
  @CsvSource({"10, 20", "32, 63"})
  void signsAndNamesTheCulprits(int t, int n) throws Exception {
    TestRing ring = TestRing.polynomial(t, n);
    Set<String> liars = ConcurrentHashMap.newKeySet(); // Several threads send.
    try (FakeNet net = new FakeNet(ring);
        TestCoordinator coordinator =
            TestCoordinator.start(ring, net, folder, PatientLimits.DEFAULT, disk -> disk)) {
      net.watch(message -> {
        if (message instanceof DeviceProtocol.Prepare prepare && prepare.plan().attempt() == 1) {
          for (int i : prepare.plan().signers().subList(t - 2, t)) {
            if (liars.add("device-" + i)) {
              net.devices.get("device-" + i).lie();
            }
          }
        }
      });
      SignedRequest request =
          ring.request(
              DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
      assertThat(coordinator.submit(request, DOCUMENT))
          .isInstanceOf(CoordinatorCommand.Accepted.class);

      CoordinatorCommand.Found found = coordinator.found(request.id(), TIMEOUT);

      assertThat(found.view().state()).isEqualTo("signed");
      assertThat(found.view().attempts()).isEqualTo(2);
      assertThat(found.view().signers()).hasSize(t).doesNotContainAnyElementsOf(liars);
      assertThat(found.view().culprits())
          .extracting(RequestView.CulpritView::device)
          .containsExactlyInAnyOrderElementsOf(liars);
      VerifiedSignature released = found.signature().orElseThrow();
      Signature verifier = Signature.getInstance("SHA256withRSA");
      verifier.initVerify(ring.ring().key(TestRing.MAIN).orElseThrow().publicKey());
      verifier.update(DOCUMENT);
      assertThat(verifier.verify(released.octets().toByteArray())).isTrue();
      byte[] evidence = released.evidence().file().withRecords(List.of(ring.text())).octets();
      Findings findings =
          EvidenceCheck.verify(
              EvidenceFile.parse(evidence),
              ring.pin(),
              TestEvidence.subject(DOCUMENT),
              released.octets());
      assertThat(findings.devices()).hasSize(t);
    }
  }
}
