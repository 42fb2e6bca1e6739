package io.countersign.protocol.internal.policy;

import static io.countersign.protocol.testing.TestLimits.attribute;
import static io.countersign.protocol.testing.TestLimits.sequence;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.junit.jupiter.api.Test;

/** Gives each format's template the right bytes, and bytes that are wrong in one respect. */
class FormatTemplateTest {
  private static final String HASH = "h".repeat(64);
  private static final ASN1ObjectIdentifier DIGEST_TYPE =
      PKCSObjectIdentifiers.pkcs_9_at_messageDigest;
  private static final ASN1Encodable DIGEST = new DEROctetString(new byte[32]);

  @Test
  void openPgpWithRsaEndsInTheStatedTrailer() {
    String fingerprint = "ab".repeat(20);
    Map<String, String> stated = Map.of("time", "1970-01-01T00:00:07Z", "fingerprint", fingerprint);
    String rest = "0108001d050200000007162104" + fingerprint + "04ff00000023";
    String binary = "file" + text(HexFormat.of().parseHex("0400" + rest));
    String clear = "file" + text(HexFormat.of().parseHex("0401" + rest));

    assertThat(template("openpgp", stated)).accepts(binary).rejects(clear, binary + "x", HASH, "");
    assertThat(template("openpgp-clear", stated)).accepts(clear).rejects(binary);
  }

  @Test
  void openPgpAndMinisignWithEd25519SignOneHash() {
    for (String format : List.of("openpgp", "minisign")) {
      assertThat(template(format, Map.of(), SignatureAlgorithm.ED25519))
          .accepts(HASH)
          .rejects(HASH + "h", HASH.substring(1));
    }
  }

  @Test
  void aDirectoryDoesNotMakeAMinisignHashAComment() {
    assertThat(template("minisign", Map.of("directory", "x64"), SignatureAlgorithm.ED25519))
        .accepts(HASH)
        .rejects(HASH + "a");
  }

  @Test
  void aTrustedCommentIsOneShortLineAfterASignature() {
    assertThat(template("minisign", Map.of("comment", "a"), SignatureAlgorithm.ED25519))
        .accepts("\0".repeat(64) + "a b\tc", "a".repeat(1023))
        .rejects(HASH, HASH + "a\nb", "a".repeat(1024));
  }

  @Test
  void anSshMessageHasTheStatedNamespace() {
    String git = "SSHSIG\0\0\0\3git\0\0\0\0\0\0\0\6sha256\0\0\0 " + "h".repeat(32);

    assertThat(template("sshsig", Map.of("namespace", "git")))
        .accepts(git)
        .rejects(git.replace("git", "deb"), git + "h", "SSHSIG");
    assertThat(template("sshsig", Map.of("namespace", "a b"))).rejects(git.replace("git", "a b"));
  }

  @Test
  void aJarsSignatureFileHasOnlyNamesAndDigests() {
    String file =
        "Signature-Version: 1.0\r\nCreated-By: Countersign\r\n\r\nName: A.cl\r\n ass\r\nSHA-256-Digest: AAAA\r\n";

    assertThat(template("jar", Map.of()))
        .accepts(file)
        .rejects(file.replace("Countersign", "other"), file + "Magic: x\r\n", file + " \0");
  }

  @Test
  void aDsseMessageStatesTheLengthOfItsPayload() {
    String message = "DSSEv1 28 application/vnd.in-toto+json 2 {}";

    assertThat(template("dsse", Map.of())).accepts(message).rejects(message + " ", "{}");
  }

  @Test
  void neitherAJwsNorARawFileIsOneOfTheRingsOwnDocuments() {
    String token = jws("JWT");
    String own = jws("countersign-ring+jws");

    assertThat(template("jws", Map.of())).accepts(token).rejects(own, token + ".AAAA", "a.b");
    assertThat(template("raw", Map.of())).accepts(token, "file").rejects(own);
  }

  @Test
  void cmsHasExactlyItsFiveAttributesInDer() {
    ASN1Encodable digest = attribute(DIGEST_TYPE, DIGEST);
    String right = cms(digest);
    String encodedDigest = text(TestLimits.der(digest));
    String unsorted = right.replace(encodedDigest, "") + encodedDigest;

    assertThat(template("cms", Map.of("certificate", "00".repeat(32))))
        .accepts(right)
        .rejects(
            cms(),
            cms(digest, digest),
            cms(digest, attribute(PKCSObjectIdentifiers.data, DIGEST)),
            cms(attribute(DIGEST_TYPE, new DEROctetString(new byte[33]))),
            cms(sequence(DIGEST_TYPE, new DERSet(DIGEST), DIGEST)),
            cms(sequence(DIGEST_TYPE, new DERSet(new ASN1Encodable[] {DIGEST, DIGEST}))),
            unsorted,
            "file");
    assertThat(template("cms", Map.of("certificate", "11".repeat(32)))).rejects(right);
  }

  @Test
  void authenticodeHasTheStatedDescription() {
    assertThat(template("authenticode", Map.of()))
        .accepts(authenticode(""))
        .rejects(authenticode("App"));
    assertThat(template("authenticode", Map.of("description", "App")))
        .accepts(authenticode("App"))
        .rejects(authenticode(""));
  }

  @Test
  void signedAttributesHaveAtMost1024Bytes() {
    String longest = "a".repeat(441);
    String longer = longest + "a";

    assertThat(authenticode(longest)).hasSize(1024);
    assertThat(template("authenticode", Map.of("description", longest)))
        .accepts(authenticode(longest));
    assertThat(template("authenticode", Map.of("description", longer)))
        .rejects(authenticode(longer));
  }

  /** Returns the signed attributes of CMS, with these in place of the message digest. */
  private static String cms(ASN1Encodable... digests) {
    ASN1EncodableVector all = new ASN1EncodableVector();
    all.addAll(digests);
    all.add(attribute(PKCSObjectIdentifiers.pkcs_9_at_contentType, PKCSObjectIdentifiers.data));
    all.add(
        attribute(PKCSObjectIdentifiers.pkcs_9_at_signingTime, new DERUTCTime("300102030405Z")));
    all.add(attribute(PKCSObjectIdentifiers.id_aa_cmsAlgorithmProtect, sequence(TestLimits.RS256)));
    all.add(
        attribute(
            PKCSObjectIdentifiers.id_aa_signingCertificateV2,
            sequence(sequence(sequence(DIGEST)))));
    return text(TestLimits.der(new DERSet(all)));
  }

  private static String authenticode(String description) {
    var microsoft = new ASN1ObjectIdentifier("1.3.6.1.4.1.311.2.1");
    var name = new DERTaggedObject(0, new DERTaggedObject(false, 0, new DERBMPString(description)));
    ASN1Encodable[] all = {
      attribute(PKCSObjectIdentifiers.pkcs_9_at_contentType, microsoft.branch("4")),
      attribute(microsoft.branch("11"), sequence(microsoft.branch("21"))),
      attribute(microsoft.branch("12"), description.isEmpty() ? sequence() : sequence(name)),
      attribute(DIGEST_TYPE, DIGEST)
    };
    return text(TestLimits.der(new DERSet(all)));
  }

  private static String jws(String type) {
    String header = "{\"alg\":\"RS256\",\"typ\":\"" + type + "\"}";
    return Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(header.getBytes(StandardCharsets.UTF_8))
        + ".e30";
  }

  /** Returns one character for each byte. */
  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static Predicate<String> template(String format, Map<String, String> parameters) {
    return template(format, parameters, UnsignedRequests.RSA);
  }

  private static Predicate<String> template(
      String format, Map<String, String> parameters, SignatureAlgorithm algorithm) {
    FormatGroup group = FormatGroup.of(format, parameters).orElseThrow();
    return text ->
        new FormatTemplate(format, parameters, algorithm)
            .fits(group, Octets.of(text.getBytes(StandardCharsets.ISO_8859_1)));
  }
}
