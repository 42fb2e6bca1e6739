package io.countersign.coordinator.internal.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests of who may sign a request with a card, and of what happens when that right ends. */
class CardRequestTest {
  private static final byte[] DOCUMENT = {1, 2, 3};
  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final TestDelegation delegation = new TestDelegation(people, ring);

  @BeforeEach
  void enrol() {
    TestPurposes.revise(made, ring, false, "document", "x509");
    people.take(
        ring,
        delegation.addServed(
            people.handOver(ring, "bo", "cy", "di"), "ada", "agents-1", List.of("device-1")));
  }

  @Test
  void onlyTheLinkedCardRequestsAndOnlyFilesCertificatesAndCrls() {
    link("ada");
    assertThat(verified("ada", "document").request().requester()).isEqualTo(TestRing.REQUESTER);
    assertThatThrownBy(() -> verified("bo", "document")).hasMessageContaining("request:signature");
    for (String purpose : List.of("x509", "crl")) {
      assertThat(verified("ada", purpose).request().purpose()).isEqualTo(purpose);
    }
    for (String purpose : List.of("admin", "grant", "batch", "unwrap", "ssh", "ocsp", "jws")) {
      assertThatThrownBy(() -> verified("ada", purpose))
          .hasMessageContaining("only signatures of files");
    }
  }

  @Test
  void aCardRequestsNoCaCertificateAndNoneForTheSigningKey() throws IOException {
    link("ada");
    SubjectPublicKeyInfo own = keyInfo(TestRing.MAIN);
    SubjectPublicKeyInfo other = keyInfo(RingRecord.SWA);
    var ownAsPss =
        new SubjectPublicKeyInfo(
            new AlgorithmIdentifier(PKCSObjectIdentifiers.id_RSASSA_PSS), own.parsePublicKey());
    Extension leaf =
        Extension.create(Extension.basicConstraints, true, new BasicConstraints(false));
    Extension ca = Extension.create(Extension.basicConstraints, true, new BasicConstraints(true));
    Extension signs =
        Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    var obsoleteCa = new Extension(new ASN1ObjectIdentifier("2.5.29.10"), true, ca.getExtnValue());

    assertThat(violation(true, tbs(other, leaf))).isEmpty();
    for (byte[] content :
        List.of(
            tbs(other, ca),
            tbs(own, ca),
            tbs(own, leaf),
            tbs(ownAsPss, leaf),
            tbs(other, signs),
            tbs(other, obsoleteCa),
            tbs(other))) {
      assertThat(violation(false, content)).isEmpty();
      assertThat(violation(true, content)).get().asString().contains("a card may not request");
    }
  }

  private SubjectPublicKeyInfo keyInfo(String key) {
    return SubjectPublicKeyInfo.getInstance(
        ring.key(key).orElseThrow().verificationKey().getEncoded());
  }

  private static byte[] tbs(SubjectPublicKeyInfo key, Extension... extensions) throws IOException {
    var fields = new V3TBSCertificateGenerator();
    fields.setSerialNumber(new ASN1Integer(1));
    fields.setSignature(new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption));
    fields.setIssuer(new X500Name("CN=Root"));
    fields.setSubject(new X500Name("CN=Subject"));
    fields.setStartDate(new Time(Date.from(Instant.EPOCH)));
    fields.setEndDate(new Time(Date.from(Instant.EPOCH.plusSeconds(60))));
    fields.setSubjectPublicKeyInfo(key);
    if (extensions.length > 0) {
      fields.setExtensions(new Extensions(extensions));
    }
    return fields.generateTBSCertificate().getEncoded();
  }

  private Optional<SigningRule.Violation> violation(boolean byCard, byte[] content) {
    SignedRequest plain =
        TestPurposes.request(made, TestRing.MAIN, "x509", "a.tbs", content, Instant.now());
    SignedRequest signed = byCard ? people.request(ring, "ada", plain.request()) : plain;
    return SigningRule.check(
        ring, ring.key(TestRing.MAIN).orElseThrow(), signed, Octets.of(content));
  }

  @Test
  void aLinkInVersion3GivesNoRight() {
    people.take(ring, TestPeople.link(ring, "ada"));
    assertThatThrownBy(() -> verified("ada", "document")).hasMessageContaining("no card may sign");
  }

  @Test
  void aKeyThatANodeHoldsCannotRequest() {
    people.take(
        ring, delegation.addHeld(RingChange.of(ring), "eve", "agents-2", List.of("device-2")));
    link("eve");
    assertThatThrownBy(() -> verified("eve", "document")).hasMessageContaining("no card may sign");
  }

  @Test
  void aLinkNeedsTheConsentOfTheKeysOwner() {
    var key = new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, false, false, true);
    people.take(ring, TestPeople.link(ring, "").policy(policy -> policy.with(key)));
    assertThatThrownBy(() -> link("ada")).hasMessageContaining("a card of ada may request");
  }

  @Test
  void aRequestEndsWithTheLinkAndStaysReadable() {
    link("ada");
    SignedRequest signed = verified("ada", "document");
    ResolvedRequest open = ResolvedRequest.admitted(signed, Optional.of(Octets.of(DOCUMENT)), ring);
    assertThat(open.whyOver(ring)).isEmpty();

    link("");

    assertThat(open.whyOver(ring).orElseThrow()).contains("may no longer request");
    assertThat(RequesterKeys.reread(signed.jws().text(), ring)).isEqualTo(signed);
    assertThatThrownBy(() -> SignedRequest.verified(signed.jws().text(), ring))
        .hasMessageContaining("no card may sign");
  }

  @Test
  void anAdministratorProposesOnceTheRingIsUpgradedAndAsksForNothingElse() {
    assertThatThrownBy(() -> proposed("bo", "bo", "admin"))
        .hasMessageContaining("no card may sign");
    people.upgrade(ring);
    proposed("bo", "bo", "admin").requireRequesterIn(ring);
    proposed("bo", "bo", "unlock").requireRequesterIn(ring);
    assertThatThrownBy(() -> proposed("cy", "bo", "admin"))
        .hasMessageContaining("request:signature");
    for (String purpose : List.of("document", "x509", "crl", "grant", "batch", "unwrap")) {
      assertThatThrownBy(() -> proposed("bo", "bo", purpose))
          .hasMessageContaining("only proposes changes");
    }
    assertThat(RequesterRights.hasKey(ring.policy(), "bo", TestRing.MAIN)).isFalse();
  }

  @Test
  void aProposerUnlocksAKeyButDoesNotGiveItsConsent() {
    people.upgrade(ring);
    assertThat(Quorum.isOwn(ring, proposed("bo", "bo", "admin").request(), "bo")).isTrue();
    assertThat(Quorum.isOwn(ring, proposed("bo", "bo", "unlock").request(), "bo")).isFalse();
  }

  @Test
  void aProposalEndsWhenItsCardIsRevoked() {
    people.upgrade(ring);
    SignedRequest signed = proposed("bo", "bo", "admin");
    people.take(ring, RingChange.of(ring).revoke("bo"));
    assertThatThrownBy(() -> SignedRequest.verified(signed.jws().text(), ring))
        .hasMessageContaining("no card may sign");
    assertThat(RequesterKeys.reread(signed.jws().text(), ring)).isEqualTo(signed);
  }

  private SignedRequest proposed(String signer, String name, String purpose) {
    SigningRequest like =
        TestPurposes.request(made, TestRing.MAIN, purpose, "a.bin", DOCUMENT, Instant.now())
            .request();
    var request =
        new SigningRequest(
            like.v(),
            like.key(),
            purpose,
            like.alg(),
            like.mode(),
            like.digest(),
            like.size(),
            like.name(),
            like.form(),
            name,
            like.notBefore(),
            like.notAfter(),
            like.nonce());
    return SignedRequest.verified(people.request(ring, signer, request).jws().text(), ring);
  }

  private void link(String person) {
    people.takeInVersion4(ring, TestPeople.link(ring, person));
  }

  private SignedRequest verified(String person, String purpose) {
    SigningRequest request =
        TestPurposes.request(made, TestRing.MAIN, purpose, "a.bin", DOCUMENT, Instant.now())
            .request();
    return SignedRequest.verified(people.request(ring, person, request).jws().text(), ring);
  }
}
