package io.countersign.protocol.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.BERTags;
import org.junit.jupiter.api.Test;

class LargeContentTest {
  private static final byte[] LARGE = TestCrls.large(1);

  private static Optional<String> fault(byte[] requested, byte[] enclosed) {
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    SigningRequest request =
        new SigningRequest(
            SigningRequest.VERSION,
            "ca",
            "crl",
            algorithm.label(),
            SigningRequest.MODE_ANY,
            Octets.of(requested).sha256().hex(),
            requested.length,
            "list",
            SigningRequest.FORM_CONTENT,
            "operator",
            1,
            2,
            "0".repeat(32));
    return LargeContent.fault(request, Octets.of(enclosed));
  }

  @Test
  void appliesOnlyToCrlsUpToTheLimit() {
    assertThat(LargeContent.applies("crl", LARGE.length)).isTrue();
    assertThat(LargeContent.applies("crl", LargeContent.MAX_BYTES)).isTrue();
    assertThat(LargeContent.applies("crl", LargeContent.MAX_BYTES + 1L)).isFalse();
    assertThat(LargeContent.applies("x509", LARGE.length)).isFalse();
  }

  @Test
  void readsEveryEntry() {
    assertThat(fault(LARGE, LARGE)).isEmpty();
    byte[] damaged = LARGE.clone();
    int lastSerial = new String(LARGE, StandardCharsets.ISO_8859_1).lastIndexOf("\2\10\20");
    damaged[lastSerial] = BERTags.OCTET_STRING;

    assertThat(fault(damaged, damaged)).get().asString().contains("an entry is malformed");
  }

  @Test
  void refusesWhatIsNotExactlyATbsCertList() {
    for (byte[] other :
        List.of(
            Arrays.copyOf(LARGE, LARGE.length + 1),
            Arrays.copyOf(LARGE, LARGE.length - 1),
            new byte[LARGE.length])) {
      assertThat(fault(other, other)).get().asString().contains("must be a TBSCertList");
    }
  }

  @Test
  void refusesOtherContentThanRequestedEvenIfThatWasJustChecked() {
    assertThat(fault(LARGE, LARGE)).isEmpty();

    assertThatThrownBy(() -> fault(LARGE, new byte[LARGE.length]))
        .hasMessageStartingWith("request:digest");
  }
}
