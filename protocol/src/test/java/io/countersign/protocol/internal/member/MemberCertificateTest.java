package io.countersign.protocol.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.RingExtensions;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberCertificateTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);

  private SignedRequest request(String name, Octets content) {
    long now = Instant.now().getEpochSecond();
    IdentitySigner identity = MADE.identity(TestRing.REQUESTER);
    return SignedRequest.sign(
        new SigningRequest(
            SigningRequest.VERSION,
            RingRecord.SWA,
            MemberCertificate.PURPOSE,
            AdminDocument.ALGORITHM.label(),
            "parallel",
            content.sha256().hex(),
            content.length(),
            name,
            SigningRequest.FORM_CONTENT,
            TestRing.REQUESTER,
            now,
            now + 60,
            "00".repeat(16)),
        identity.publicKey().serial(),
        identity::sign);
  }

  @Test
  void certifiesTheMembersKeyAndNeverAnAuthority() throws GeneralSecurityException {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    MemberCertificate ada = MemberCertificate.of(ring, "ada");
    Octets der = ada.signed(Octets.of(people.signer("bo").sign(ada.toBeSigned().toByteArray())));

    X509Certificate read = Certificates.read(der);
    read.verify(people.card("bo").getPublic()); // Any RSA key can stand in for the admin key.
    assertThat(read.getPublicKey().getEncoded())
        .isEqualTo(people.card("ada").getPublic().getEncoded());
    assertThat(read.getBasicConstraints()).isEqualTo(-1);

    people.take(ring, RingChange.of(ring).extend("ada", Instant.now().plus(Duration.ofDays(900))));
    MemberCertificate longer = MemberCertificate.of(ring, "ada");
    assertThat(Certificates.read(longer.signed(der)).getSerialNumber())
        .isNotEqualTo(read.getSerialNumber());
  }

  @Test
  void acceptsOnlyTheExactBytesUnderTheExactNameForAnActiveMember() {
    assertThatThrownBy(() -> MemberCertificate.of(ring, "device-1"))
        .hasMessageContaining("version 3");
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    Octets ada = MemberCertificate.of(ring, "ada").toBeSigned();
    SignedRequest good = request("certificate-of-ada", ada);
    MemberCertificate.require(ring, good, ada);

    assertThatThrownBy(() -> MemberCertificate.require(ring, good, null))
        .hasMessageContaining("enclosed");
    for (String name :
        List.of(
            "certificate-of-bo", "certificate-of-swa", "renewal-2-of-test", "local-2-class-x")) {
      assertThatThrownBy(() -> MemberCertificate.require(ring, request(name, ada), ada))
          .hasMessageContaining("content:certificate");
    }
    people.take(ring, RingChange.of(ring).revoke("ada"));
    assertThatThrownBy(() -> MemberCertificate.require(ring, good, ada))
        .hasMessageContaining("revoked");
  }

  @Test
  void certifiesExactlyOneDevicesVerificationKeys() throws GeneralSecurityException {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    MemberCertificate share =
        MemberCertificate.of(ring, MemberCertificate.share("device-2", TestRing.MAIN));
    Octets content = share.toBeSigned();
    MemberCertificate.require(ring, request(share.requestName(), content), content);

    String stated =
        Octets.of(
                Certificates.read(share.signed(content))
                    .getExtensionValue(RingExtensions.SHARES.of().getExtnId().getId()))
            .hex();
    assertThat(ring.key(TestRing.MAIN).orElseThrow().families().values())
        .isNotEmpty()
        .allSatisfy(sharing -> {
          for (int row = 0; row < sharing.verificationValues().size(); row++) {
            assertThat(sharing.verificationValues().get(row))
                .filteredOn(value -> stated.contains(value.toString(16)))
                .containsExactly(sharing.verificationValue(row, 2));
          }
        });
    for (String other :
        List.of(
            "device-1.main",
            "device-2.swa",
            "device-2.none",
            "device-2.",
            "ada.main",
            "device-2")) {
      assertThatThrownBy(() ->
              MemberCertificate.require(ring, request("certificate-of-" + other, content), content))
          .hasMessageContaining("content:certificate");
    }
  }
}
