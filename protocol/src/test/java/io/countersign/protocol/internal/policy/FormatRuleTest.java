package io.countersign.protocol.internal.policy;

import static io.countersign.protocol.testing.UnsignedRequests.RSA;
import static io.countersign.protocol.testing.UnsignedRequests.document;
import static io.countersign.protocol.testing.UnsignedRequests.enclosing;
import static io.countersign.protocol.testing.UnsignedRequests.subject;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.ED25519;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which files, grants, CSRs and key signatures a key with a format may sign. */
class FormatRuleTest {
  private static final TestRing MADE = TestRing.of(2, 3);
  private static final Ring RING = MADE.ring();
  private static final Ring.KeySet MAIN = RING.key(TestRing.MAIN).orElseThrow();
  private static final Octets FILE = TestMandates.content("app");
  private static final Octets BINDING = TestKeySignatures.ofType(0x18);

  private Ring.KeySet key = MAIN;

  @Test
  void aKeyWhoseFilesMustBeComparedTakesNoGrant() {
    SigningRequest grant = enclosing("grant", "grant", RSA, FILE);

    assertThat(breach("cms", grant, FILE)).isEmpty();
    assertThat(breach("cms compare=always", grant, FILE)).contains("takes no grant");
    assertThat(breach("cms compare=always", enclosing("batch", "batch", RSA, FILE), FILE))
        .isEmpty();
  }

  @Test
  void theStatedFormatMustBeOfTheGroup() {
    assertThat(breach("raw", document("app", FILE), FILE)).isEmpty();
    assertThat(breach("cms", document("app", FILE), FILE)).contains("asked for as raw, and");
    assertThat(breach("cms", file("cms", "attributes", "none"), FILE))
        .contains("as cms without attributes");
  }

  @Test
  void withoutTheBytesOnlyTheFieldsAreChecked() {
    SigningRequest tag = file("sshsig", "namespace", "git");

    assertThat(breach("sshsig +namespace:git", tag, null)).isEmpty();
    assertThat(breach("sshsig +namespace:deb", tag, null)).contains("is not for namespace:deb");
    assertThat(breach("sshsig", tag, FILE)).contains("not those of the format");
    for (String name : List.of(OwnRequests.CSR_NAME + "CN=a", TestKeySignatures.NAME)) {
      assertThat(breach("openpgp", document(name, FILE), null)).isEmpty();
      assertThat(breach("openpgp", UnsignedRequests.byDigest(name, FILE), null))
          .contains("must be enclosed");
    }
  }

  @Test
  void theFingerprintIsTheKeysOwnUnlessTheKeyWasImported() {
    String own = FirstCertification.fingerprint(MAIN.verificationKey(), RING.added(MAIN)).hex();
    SigningRequest other = file("openpgp", "fingerprint", "AB".repeat(20));
    assertThat(breach("openpgp", file("openpgp", "fingerprint", own), null)).isEmpty();
    assertThat(breach("openpgp", other, null)).contains("another OpenPGP fingerprint");

    byte[] imported =
        new String(Json.write(MAIN.record()), StandardCharsets.UTF_8)
            .replace("\"imported\":false", "\"imported\":true")
            .getBytes(StandardCharsets.UTF_8);
    key =
        new Ring.KeySet(
            Json.read("key", imported, KeyRecord.class), MAIN.recordId(), MAIN.families(), false);
    assertThat(breach("openpgp", other, null)).isEmpty();
  }

  @Test
  void aKeySignatureHasVersion4AndBeginsWithAKey() {
    assertThat(breach("openpgp", document(TestKeySignatures.NAME, BINDING), BINDING)).isEmpty();
    assertThat(breach("raw", document(TestKeySignatures.NAME, BINDING), BINDING))
        .contains("no OpenPGP key");

    List<Octets> others = new ArrayList<>(TestKeySignatures.inOtherVersions(0x18));
    others.add(TestKeySignatures.ofType(0));
    others.add(Octets.ofHex(FILE.hex() + BINDING.hex()));
    for (Octets other : others) {
      assertThat(breach("openpgp", document(TestKeySignatures.NAME, other), other))
          .contains("not a signature over");
    }
  }

  @Test
  void anEd25519KeySignatureStatesThePacketsBehindItsHash() {
    FileSubject packets =
        subject(
            KeySignatures.FORMAT,
            Map.of("packets", Base64.getEncoder().encodeToString(BINDING.toByteArray())));
    Octets hash = UnsignedRequests.hash(ED25519, BINDING);
    SigningRequest bare = enclosing("document", TestKeySignatures.NAME, ED25519, hash);

    assertThat(OwnStatements.packets(bare.withSubject(packets), hash)).contains(BINDING);
    assertThat(
            OwnStatements.packets(bare.withSubject(packets), UnsignedRequests.hash(ED25519, FILE)))
        .isEmpty();
    assertThat(OwnStatements.packets(bare, hash)).isEmpty();
  }

  @Test
  void anEd25519KeysFirstCertificationIsRebuiltFromItsName() {
    Ring ring = MADE.freshRing();
    TestPeople people = new TestPeople(MADE);
    people.take(ring, people.handOver(ring, "ada", "bo"));
    people.upgrade(ring, 6);
    people.take(
        ring,
        FurtherKey.ofMinisign(ring, "ed", "01".repeat(8))
            .addedTo(MADE, ring, List.of("ada", "bo"), MADE.identity(TestRing.REQUESTER)));
    Ring.KeySet edwards = ring.key("ed").orElseThrow();
    Instant added = ring.added(edwards);
    // The key, the user ID "A", and the trailer with the time and the fingerprint.
    String packets =
        "%sb400000001410413160a00250502%08x162104%s021b0304150a090804ff0000002b"
            .formatted(
                FirstCertification.hashedKey(
                        edwards.verificationKey(), (int) added.getEpochSecond())
                    .hex(),
                added.getEpochSecond(),
                FirstCertification.fingerprint(edwards.verificationKey(), added).hex());
    Octets hash = UnsignedRequests.hash(ED25519, Octets.ofHex(packets));

    OwnStatements.require(ring, edwards, FormatGroup.OPENPGP, certification("A", hash), hash);
    assertThatThrownBy(() ->
            OwnStatements.require(
                ring, edwards, FormatGroup.OPENPGP, certification("B", hash), hash))
        .hasMessageContaining("not a signature over");
  }

  @Test
  void aCsrIsForThisKey() {
    X500Name name = new X500Name("CN=a");

    assertThat(signsAsCsr(csr(MAIN, name))).isTrue();
    assertThat(signsAsCsr(csr(RING.swa(), name))).isFalse();
    assertThat(signsAsCsr(FILE)).isFalse();
  }

  @Test
  void aCsrsNameIsShortText() {
    Predicate<X500Name> signed = name -> signsAsCsr(csr(MAIN, name));
    X500Name longest = name("2.5.4.10", new DERUTF8String("a".repeat(491)));
    String longestType = "1.20" + ".3".repeat(14);

    assertThat(TestLimits.der(longest)).hasSize(512);
    assertThat(signed)
        .accepts(
            longest,
            name("2.5.4.10", new DERPrintableString("a")),
            name(longestType, new DERIA5String("a")))
        .rejects(
            name("2.5.4.10", new DERUTF8String("a".repeat(492))),
            name("2.5.4.10", new DERUTF8String("a\nb")),
            name("2.5.4.10", new DERBMPString("a")),
            name(longestType + "3", new DERIA5String("a")));
  }

  private static SigningRequest certification(String userId, Octets hash) {
    return new SigningRequest(
        1,
        "ed",
        "document",
        ED25519.label(),
        "any",
        UnsignedRequests.hash(ED25519, hash).hex(),
        hash.length(),
        FirstCertification.NAME + "ed: " + userId,
        "content",
        "ci",
        1,
        2,
        "0".repeat(32));
  }

  private boolean signsAsCsr(Octets content) {
    return breach("cms", enclosing("csr", "csr", RSA, content), content).isEmpty();
  }

  private static X500Name name(String type, ASN1Encodable value) {
    return new X500Name(new RDN[] {new RDN(new ASN1ObjectIdentifier(type), value)});
  }

  private static Octets csr(Ring.KeySet owner, X500Name name) {
    var publicKey = SubjectPublicKeyInfo.getInstance(owner.verificationKey().getEncoded());
    return Octets.of(TestLimits.der(new CertificationRequestInfo(name, publicKey, new DERSet())));
  }

  private static SigningRequest file(String format, String parameter, String value) {
    return document("app", FILE).withSubject(subject(format, Map.of(parameter, value)));
  }

  /** Returns why a key with this format and further limits refuses a request; empty if it signs. */
  private String breach(String terms, SigningRequest request, @Nullable Octets content) {
    FileLimits limits = FileLimits.of(TestLimits.limits("format=" + terms)).orElseThrow();
    try {
      FormatRule.require(RING, key, limits, request, content);
      return "";
    } catch (Breach breach) {
      return breach.getMessage();
    }
  }
}
