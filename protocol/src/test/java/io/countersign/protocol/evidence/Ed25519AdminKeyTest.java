package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.internal.member.MemberCertificate;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.testing.Ed25519Ring;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.FrostFixture;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class Ed25519AdminKeyTest {
  private static final TestRing RSA = TestRing.shared(2, 3);

  private final Ed25519Ring made = new Ed25519Ring(RSA);
  private final Ring ring = Ed25519Ring.open(made.first(5));
  private final Jws.Unsigned draft =
      Ed25519Ring.draft(ring, RingChange.of(ring).revoke(TestRing.VISITOR));

  @Test
  void aRecordThatIsSignedTwiceIsOneRecord() {
    Ring.Next one = ring.next(made.sign(draft).text());
    String again = made.sign(draft).text();
    Jws.Unsigned rival = Ed25519Ring.draft(ring, RingChange.of(ring).revoke("agent-1-1"));

    assertThat(again).isNotEqualTo(one.text());
    assertThat(ring.next(again).hash()).isEqualTo(one.hash());
    assertThat(one.isSame(again)).isTrue();
    assertThat(one.isSame(draft.with(new byte[64]).text())).isFalse();
    assertThat(one.isSame(made.sign(rival).text())).isFalse();
  }

  @Test
  void thePrecedingKeyDecidesTheAlgorithm() {
    String misnamed = made.sign(named("RS256", draft)).text();
    assertThatThrownBy(() -> ring.next(misnamed)).hasMessageContaining("want EdDSA");
    assertThatThrownBy(() -> ring.next(draft.with(new byte[64]).text()))
        .hasMessageContaining("does not verify");
    assertThatThrownBy(() -> RSA.freshRing().next(made.sign(draft).text()))
        .hasMessageContaining("want RS256");
  }

  @Test
  void onlyARequestAndAHeaderOfTheKeysAlgorithmAreVotedFor() {
    Instant now = Instant.ofEpochSecond(ring.record().issued());
    SigningRequest request =
        AutomaticDrafts.request(
                ring,
                draft.octets(),
                TestRing.COORDINATOR,
                RSA.identity(TestRing.COORDINATOR)::sign,
                now,
                Duration.ofMinutes(1))
            .request();
    request.requireContent(draft.octets());

    assertThat(AdminDocument.read(request, draft.octets(), ring).isNext(ring)).isTrue();
    assertThatThrownBy(() -> AdminDocument.read(request, named("RS256", draft).octets(), ring))
        .hasMessageContaining("is not for the swa key");
    SigningRequest rsa = RSA.adminRequest(draft.octets(), now).request();
    assertThatThrownBy(() -> AdminDocument.read(rsa, draft.octets(), ring))
        .hasMessageContaining("Ed25519 alone");
  }

  @Test
  void recordZeroIsOfVersionFive() {
    assertThatThrownBy(() -> Ed25519Ring.open(made.first(3))).hasMessageContaining("version 5");
  }

  @Test
  void aSuccessorKeepsTheType() {
    Ring rsa = RSA.freshRing();
    PublicRecord dealt = rsa.swa().family(Family.ADD).orElseThrow();
    assertThatThrownBy(() -> succession(ring, rsa.swa().record(), dealt))
        .hasMessageContaining("successor of type ed25519");
    assertThatThrownBy(() -> succession(rsa, made.metadata(), made.admin().record()))
        .hasMessageContaining("successor of type rsa");
  }

  @Test
  void onlyTheFormerKeySignsTheRecordOfItsSuccessorAgain() {
    Ed25519Ring next =
        new Ed25519Ring(
            RSA, new FrostFixture(new Threshold(2, 3), List.of(BigInteger.TWO, BigInteger.TEN)));
    Jws.Unsigned record = succession(ring, next.metadata(), next.admin().record());
    Ring.Next one = ring.next(made.sign(record).text());

    assertThat(one.isSame(made.sign(record).text())).isTrue();
    assertThat(one.isSame(next.sign(record).text())).isFalse();
  }

  @Test
  void theJdkVerifiesAMembersCertificate() throws Exception {
    for (String member : List.of("device-1", "device-1.swa", "agent-1-1")) {
      MemberCertificate wanted = MemberCertificate.of(ring, member);
      byte[] signature = made.admin().sign(wanted.toBeSigned().toByteArray());
      var certificate = Certificates.read(wanted.signed(Octets.of(signature)));

      certificate.verify(ring.swa().verificationKey());
      assertThat(certificate.getSigAlgOID()).isEqualTo("1.3.101.112");
    }
  }

  private static Jws.Unsigned named(String algorithm, Jws.Unsigned like) {
    return Jws.unsigned(algorithm, like.type(), like.keyId(), like.payload().toByteArray());
  }

  private static Jws.Unsigned succession(Ring ring, KeyRecord key, PublicRecord sharing) {
    List<String> receipts =
        key.devices().stream()
            .map(KeyRecord.Device::name)
            .map(name -> RSA.identity(name).sign(key.receipt(ring.name(), name).toByteArray()))
            .map(signature -> Octets.of(signature).hex())
            .toList();
    List<String> agents = ring.record().agents().stream().map(RingRecord.AgentEntry::name).toList();
    return Ed25519Ring.draft(
        ring,
        RingChange.of(ring)
            .addKey(
                key,
                List.of(PublicRecordEntry.of(sharing)),
                receipts,
                agents,
                RSA.identity(TestRing.REQUESTER)));
  }
}
