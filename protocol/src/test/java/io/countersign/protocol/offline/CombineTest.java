package io.countersign.protocol.offline;

import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests combining a signature from an evidence file alone. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class CombineTest {
  private static final TestRing RING = TestRing.shared(3, 4, 2, 2);
  private static final byte[] DOCUMENT = "A charter party.".getBytes(StandardCharsets.UTF_8);
  private static final Instant AT = Instant.now();

  private static SignedRequest request(String mode) {
    return RING.request(DOCUMENT, RSASSA_PKCS1_V1_5_SHA256, mode, AT);
  }

  private static Findings combine(EvidenceFile file) {
    return EvidenceCheck.combine(
        file, EvidenceCheck.claimedRing(file), TestEvidence.subject(DOCUMENT));
  }

  private static EvidenceFile without(EvidenceFile file, Consumer<ObjectNode> change) {
    return EvidenceFile.parse(Altered.file(file, change));
  }

  @Test
  void isTheOrdinarySignatureInBothModes() throws GeneralSecurityException {
    Findings parallel = combine(TestEvidence.of(RING, request("parallel"), AT));
    Findings serial = combine(TestEvidence.of(RING, request("serial"), AT));

    Signature jdk = Signature.getInstance("SHA256withRSA");
    jdk.initVerify(RING.ring().key(TestRing.MAIN).orElseThrow().publicKey());
    jdk.update(DOCUMENT);
    assertThat(jdk.verify(parallel.signature().octets().toByteArray())).isTrue();
    assertThat(serial.signature().octets()).isEqualTo(parallel.signature().octets());
    assertThat(parallel.genesis()).isEqualTo(RING.pin());
  }

  @Test
  void namesTheDeviceWhoseSignedValueIsWrongWhereTheOthersProveTheirs() {
    EvidenceFile file = TestEvidence.withLiar(RING, request("parallel"), AT, 2);
    EvidenceFile ownProofLeftOut = without(file, root -> Altered.signer(root, 1).put("proof", ""));

    for (EvidenceFile bundle : List.of(file, ownProofLeftOut)) {
      assertThatThrownBy(() -> combine(bundle))
          .hasMessageStartingWith("partial:wrong: ")
          .hasMessageContaining("device-2")
          .hasMessageNotContaining("device-1")
          .hasMessageNotContaining("device-3");
    }
  }

  /** These proofs are unsigned, so altering one must not put the blame on an honest device. */
  @Test
  void blamesNobodyWhereProofsAreMissingOrAltered() {
    EvidenceFile file = TestEvidence.withLiar(RING, request("parallel"), AT, 2);
    EvidenceFile none =
        without(
            file,
            root -> {
              for (int place = 0; place < 3; place++) {
                Altered.signer(root, place).put("proof", "");
              }
            });
    EvidenceFile altered =
        without(
            file,
            root -> Altered.signer(root, 0).set("proof", Altered.signer(root, 2).get("proof")));

    assertThatThrownBy(() -> combine(none))
        .hasMessageStartingWith("partial:unproven: ")
        .hasMessageContainingAll("device-1", "device-2", "device-3", "ask the ring");
    assertThatThrownBy(() -> combine(altered))
        .hasMessageStartingWith("partial:unproven: ")
        .hasMessageContainingAll("device-1", "device-2")
        .hasMessageNotContaining("device-3");
  }

  /**
   * A hop's signature covers its proof, so a wrong proof convicts the device. A wrong last hop is
   * blamed on its device.
   */
  @Test
  void namesTheDeviceWhoseHopIsWrong() {
    assertThatThrownBy(() -> combine(TestEvidence.withLiar(RING, request("serial"), AT, 3)))
        .hasMessageStartingWith("hop:wrong: ")
        .hasMessageContaining("device-3 (hop:release)");
  }
}
