package io.countersign.client.ca;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The coordinator here changes whatever it can without the ring's keys. */
class ForgedAnswersIT {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);
  private static final LocalSigner STRANGER = new LocalSigner(3);

  private final FakeRing ring = new FakeRing();
  private final CertificateAuthority ca = on("ca");
  private X509Certificate root;

  @BeforeEach
  void init() throws Exception {
    root = done(ca.init("CN=Root", YEAR, OptionalInt.empty()));
  }

  @Test
  void aCrlAndACertificateLoseWhatIsOutsideTheirSignedPart() throws Exception {
    byte[] crl = done(ca.crl(CrlOptions.DEFAULT)).encoded();
    for (byte[] padded : padded(crl)) {
      ring.stored.put("/v1/keys/ca/crl", Map.of("crl", padded));
      assertThat(ca.newestCrl().orElseThrow().encoded()).isEqualTo(crl);
    }
    for (byte[] padded : padded(root.getEncoded())) {
      ring.stored.put(
          "/v1/keys/ca/certificates/" + root.getSerialNumber().toString(16),
          Map.of("certificate", padded));
      assertThat(ca.certificate(root.getSerialNumber())).contains(root);
    }
  }

  private static List<byte[]> padded(byte[] der) {
    ASN1Encodable[] parts = ASN1Sequence.getInstance(der).toArray();
    ASN1Encodable text = new DEROctetString(ascii("-----BEGIN CERTIFICATE-----"));
    ASN1Encodable algorithm = new AlgorithmIdentifier(Der.SHA256_WITH_RSA.getAlgorithm(), text);
    return List.of(
        Der.of(new DERSequence(new ASN1Encodable[] {parts[0], parts[1], parts[2], text})),
        Der.of(new DERSequence(new ASN1Encodable[] {parts[0], algorithm, parts[2]})));
  }

  @Test
  void anSshCertificateLosesWhatIsOutsideItsSignedPart() throws Exception {
    LocalSigner signer = FakeRing.SIGNERS.get("ca");
    byte[] content =
        new SshCertificate(
                Octets.of(new byte[32]),
                Octets.of(SshEncoding.key(STRANGER.key().publicKey())),
                7,
                false,
                "ada",
                List.of("ada"),
                1,
                2,
                Map.of(),
                Map.of(),
                Octets.of(SshEncoding.key(signer.key().publicKey())))
            .encode();
    byte[] value =
        signer
            .sign(ToBeSigned.of("a", "ssh", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512, content))
            .toByteArray();
    byte[] honest = ssh(content, ascii("rsa-sha2-512"), value);
    for (byte[] answer :
        List.of(
            honest,
            ssh(content, ascii("other"), value),
            ssh(content, ascii("rsa-sha2-512"), value, ascii("more")),
            Arrays.concatenate(honest, ascii("more")))) {
      Inventory inventory =
          new Inventory(
              resource ->
                  Optional.of(
                      Json.write(Map.of("certificates", List.of(Map.of("certificate", answer))))),
              "ca",
              signer.key().publicKey(),
              List.of("ssh"));
      assertThat(inventory.find(CertificateQuery.all(CertificateType.SSH)).get(0).encoded())
          .isEqualTo(Octets.of(honest));
    }
  }

  private static byte[] ssh(byte[] content, byte[]... signature) {
    return Arrays.concatenate(content, SshEncoding.strings(SshEncoding.strings(signature)));
  }

  @Test
  void everyChainWithACertificateThatTheRingDidNotSignHasAWarning() throws Exception {
    List<X509Certificate> outside = underStranger();
    X509Certificate unsigned = Certificates.preview(root.getTBSCertificate());
    for (List<X509Certificate> forged :
        List.of(outside, List.of(root, outside.get(0), outside.get(1)), List.of(unsigned))) {
      answerWith(forged);
      assertThat(Searches.of(ca).chainWarnings(on("ca").chain()))
          .singleElement()
          .asString()
          .contains("nobody has approved this chain");
    }
  }

  @Test
  void theWarningNamesTheOutsideRoot() throws Exception {
    assertThat(Searches.of(ca).chainWarnings(ca.chain())).isEmpty();
    answerWith(underStranger());
    List<X509Certificate> chain = on("ca").chain();
    assertThat(Searches.of(ca).chainWarnings(chain))
        .singleElement()
        .asString()
        .contains("'CN=Stranger'", Octets.of(chain.get(1).getEncoded()).sha256().hex());
  }

  @Test
  void aSubordinateOutlivesTheKeyOfItsRoot() throws Exception {
    List<X509Certificate> chain =
        done(
            ca.issue(
                ca.requestFor("sub").withSubject("CN=Sub"),
                CertificateOptions.of(Profile.INTERMEDIATE)));
    ring.deleted.add("ca");
    assertThat(on("sub").chain()).isEqualTo(chain);
    assertThat(Searches.of(ca).chainWarnings(chain)).isEmpty();
  }

  /** Returns a stranger's certificate for the root's name and key, and the stranger's root. */
  private List<X509Certificate> underStranger() {
    CaKey key = new CaKey("stranger", STRANGER.key().publicKey());
    X509Certificate own =
        byStranger(
            Certificates.root(
                key, Names.subject("CN=Stranger"), YEAR, OptionalInt.empty(), BigInteger.ONE, NOW));
    return List.of(
        byStranger(
            Certificates.renewed(
                Issuer.of(key, List.of(own)), root, YEAR, BigInteger.TWO, Duration.ZERO, NOW)),
        own);
  }

  private static X509Certificate byStranger(byte[] content) {
    ToBeSigned item =
        ToBeSigned.of("a", "x509", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content);
    return Der.certificate(Der.signed(content, STRANGER.sign(item).toByteArray()));
  }

  /** Answers a requester that has seen no chain yet. */
  private void answerWith(List<X509Certificate> chain) {
    ring.memory = new ChainMemory(Optional.empty());
    ring.stored.put("/v1/keys/ca/chain", Map.of("chain", chain.stream().map(Der::of).toList()));
  }

  private CertificateAuthority on(String key) {
    return new CertificateAuthority(
        ring, key, Clock.fixed(NOW, ZoneOffset.UTC), new Random(1), () -> {});
  }

  private static <T> T done(CaOperation<T> operation) throws Exception {
    return operation.run(Duration.ZERO).value().orElseThrow();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
