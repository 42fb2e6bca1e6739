package io.countersign.sheets.internal.documents;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Instant;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests enclosed bytes that a review describes without showing them. */
class WholeContentTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final SigningRequest ANY =
      MADE.request(new byte[1], RS256, "any", Instant.parse("2030-01-01T00:00:00Z")).request();

  @Test
  void aScriptThatIsDisplayedAsUtf16IsNotShown() {
    byte[] script = "\necho unseen;\n".getBytes(ISO_8859_1);
    for (byte[] start : new byte[][] {hex("fffe"), "Notes".getBytes(UTF_16LE)}) {
      assertThat(isShown("document", RS256, Arrays.concatenate(start, script))).isFalse();
    }
    assertThat(isShown("document", RS256, "Grüße\r\n".getBytes(UTF_16))).isTrue();
    assertThat(isShown("document", RS256, "\ufeff说明\n".getBytes(UTF_8))).isTrue();
  }

  @Test
  void typedContentWithAnUnreadableFieldIsNotShown() throws IOException {
    var unreadable =
        new Attribute(
            PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, new DERSet(new DERUTF8String("x")));

    assertThat(isShown("csr", RS256, csr())).isTrue();
    assertThat(isShown("csr", RS256, csr(unreadable))).isFalse();
  }

  @Test
  void aCsrThatIsAskedForAsADocumentIsShownOnlyWithoutAttributes() throws IOException {
    var free =
        new Attribute(
            PKCSObjectIdentifiers.pkcs_9_at_unstructuredName, new DERSet(new DERUTF8String("x")));

    assertThat(isShown("document", RS256, csr())).isTrue();
    assertThat(isShown("document", RS256, csr(free))).isFalse();
  }

  @Test
  void aFileInTheKeyPacketOfACertificationIsNotShown() {
    byte[] packets =
        hex(
            "990100%sb400000001410413010800250502%08x162104%s021b0304150a090804ff0000002b"
                .formatted("ab".repeat(256), 1, "cd".repeat(20)));

    assertThat(isShown("document", SignatureAlgorithm.ED25519, packets)).isFalse();
  }

  @Test
  void aCertificateOrCsrThatEndsInAnOpenPgpTrailerIsNotShown() throws IOException {
    var type = new ASN1ObjectIdentifier("2.999.1");
    for (String mark : new String[] {"fe", "ff"}) {
      var value = new DEROctetString(hex("04000108000004" + mark + "00000006"));
      byte[] certificate = new TestLimits.Tbs(Instant.EPOCH).with(type, value).encoded();
      assertThat(isShown("x509", RS256, certificate)).as(mark).isEqualTo(mark.equals("fe"));
      assertThat(isShown("csr", RS256, csr(new Attribute(type, new DERSet(value)))))
          .as(mark)
          .isEqualTo(mark.equals("fe"));
    }
  }

  private static byte[] csr(ASN1Encodable... attributes) throws IOException {
    byte[] key = MADE.ring().key(ANY.key()).orElseThrow().verificationKey().getEncoded();
    return new CertificationRequestInfo(
            new X500Name("CN=Releases"),
            SubjectPublicKeyInfo.getInstance(key),
            new DERSet(attributes))
        .getEncoded();
  }

  private static boolean isShown(String purpose, SignatureAlgorithm algorithm, byte[] bytes) {
    SigningRequest request =
        new SigningRequest(
            ANY.v(),
            ANY.key(),
            purpose,
            algorithm.label(),
            ANY.mode(),
            DocumentDigests.hash(algorithm.hashAlgorithm(), bytes).hex(),
            bytes.length,
            "notes",
            ANY.form(),
            ANY.requester(),
            ANY.notBefore(),
            ANY.notAfter(),
            ANY.nonce());
    Octets content = Octets.of(bytes);
    return WholeContent.isShown(
        MADE.ring(), request, content, Reviewer.review(MADE.ring(), request, content, true));
  }

  private static byte[] hex(String text) {
    return Octets.ofHex(text).toByteArray();
  }
}
