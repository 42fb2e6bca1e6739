package io.countersign.client.internal.formats;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.FormatTrial;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Signs files in a format with a local key, and asserts on what a format rejects. */
final class Signings {
  static final Instant NOW = Instant.parse("2025-06-01T12:00:00Z");
  static final Duration LIFETIME = Duration.ofDays(36_500);
  static final LocalSigner KEY = LocalSigner.MAIN;
  static final LocalSigner OTHER = new LocalSigner(2);

  private Signings() {}

  static X509Certificate certificate(LocalSigner key, KeyPurposeId usage) {
    return certificate(key, Extension.extendedKeyUsage, new ExtendedKeyUsage(usage));
  }

  static X509Certificate certificate(
      LocalSigner key, ASN1ObjectIdentifier extension, ASN1Encodable value) {
    X500Name name =
        new X500Name("CN=Signer " + ((RSAPublicKey) key.key().publicKey()).getModulus().hashCode());
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              new JcaX509v3CertificateBuilder(
                      name,
                      BigInteger.ONE,
                      Date.from(NOW.minus(Duration.ofDays(1))),
                      Date.from(NOW.plus(LIFETIME)),
                      name,
                      key.key().publicKey())
                  .addExtension(extension, true, value)
                  .build(new JcaContentSignerBuilder("SHA256withRSA").build(key.privateKey())));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the format with a certificate of the key. */
  static FileFormat certified(String format, LocalSigner key) {
    return new FileFormat(
        format,
        SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
        List.of(certificate(key, KeyPurposeId.id_kp_codeSigning)),
        Map.of());
  }

  static Prepared prepare(FileFormat format, Path input) throws IOException {
    return new FormatSigning(format, KEY.key(), input, NOW).prepare();
  }

  static void rehearse(FileFormat format, Path input) throws IOException {
    new FormatSigning(format, KEY.key(), input, NOW).rehearse(input.resolveSibling(""), true);
  }

  /** Runs both halves, the second a week later, and returns the output. */
  static Path sign(FileFormat format, LocalSigner key, Path input) throws IOException {
    Prepared prepared = new FormatSigning(format, key.key(), input, NOW).prepare();
    Path output = Files.createTempFile(input.resolveSibling(""), "signed", "");
    new FormatSigning(format, key.key(), input, NOW.plus(Duration.ofDays(7)))
        .attach(prepared, key.sign(prepared.toBeSigned()), output);
    return output;
  }

  /** Returns the format that an approver finds for a document, with or without the content. */
  static Optional<String> approversFinding(Prepared prepared, boolean enclosed, Path document)
      throws IOException {
    ToBeSigned bytes = prepared.toBeSigned();
    return Optional.of(
            SubjectCheck.ofCopy(
                    request(bytes, enclosed),
                    FormatTrial.FACTS,
                    bytes.content().filter(all -> enclosed),
                    document)
                .format())
        .filter(format -> !format.isEmpty());
  }

  /** Returns a request without a subject. */
  static SigningRequest request(ToBeSigned bytes, boolean enclosed) {
    return new SigningRequest(
        1,
        "main",
        bytes.purpose(),
        bytes.algorithm().label(),
        "any",
        bytes.digest().hex(),
        bytes.size(),
        bytes.name(),
        enclosed ? "content" : "digest",
        "ci",
        1,
        2,
        "00".repeat(16));
  }

  static void rejects(FormatException.Kind kind, String words, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(words)
        .isInstanceOf(FormatException.class)
        .extracting(failure -> ((FormatException) failure).kind())
        .isEqualTo(kind);
  }
}
