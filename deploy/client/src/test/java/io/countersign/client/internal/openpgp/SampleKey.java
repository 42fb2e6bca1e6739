package io.countersign.client.internal.openpgp;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.crypto.CryptoException;
import org.bouncycastle.crypto.Signer;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.crypto.signers.RSADigestSigner;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.bc.BcPGPKeyConverter;

/** The keys that {@code kinds/make.sh} has generated. Their secrets sign in place of a ring. */
enum SampleKey {
  GPG22(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256),
  GPG25(SignatureAlgorithm.ED25519),
  SQ(SignatureAlgorithm.ED25519);

  static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

  private final SignatureAlgorithm algorithm;

  SampleKey(SignatureAlgorithm algorithm) {
    this.algorithm = algorithm;
  }

  byte[] file(String extension) throws IOException {
    String name = "kinds/" + name().toLowerCase(Locale.ROOT) + "." + extension;
    try (InputStream in = SampleKey.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }

  OpenPgpCertificate published() throws IOException {
    return OpenPgpCertificate.readOne(file("pub"));
  }

  CertificateEdits edits(OpenPgpCertificate certificate) {
    return new CertificateEdits(certificate, algorithm, NOW);
  }

  /** Signs the edits, and returns the result as its users read it. */
  OpenPgpCertificate apply(OpenPgpCertificate certificate, List<Edit> edits) throws Exception {
    return OpenPgpCertificate.readOne(edits(certificate).apply(edits, sign(edits)).encoded());
  }

  List<Octets> sign(List<Edit> edits) throws IOException, PGPException, CryptoException {
    List<Octets> values = new ArrayList<>();
    for (Edit edit : edits) {
      values.add(sign(edit.toBeSigned().content().orElseThrow().toByteArray()));
    }
    return values;
  }

  private Octets sign(byte[] content) throws IOException, PGPException, CryptoException {
    var secret = new SecretExport(file("key")).secretsOf(published().primary()).getFirst();
    Signer signer =
        algorithm == SignatureAlgorithm.ED25519
            ? new Ed25519Signer()
            : new RSADigestSigner(new SHA256Digest());
    signer.init(true, new BcPGPKeyConverter().getPrivateKey(secret.extractPrivateKey(null)));
    signer.update(content, 0, content.length);
    return Octets.of(signer.generateSignature());
  }

  /** Returns the published key with a further user ID or photo, certified at this time. */
  OpenPgpCertificate with(KeyPacket part, Instant time, SignatureSubpacket... fields)
      throws Exception {
    var primary = published().primary().packet();
    var signature =
        new KeySignature(
            PGPSignature.POSITIVE_CERTIFICATION,
            primary.getPublicKeyPacket(),
            algorithm,
            time,
            part.hashedUnder(KeyPacket.of(primary)),
            List.of(fields));
    byte[] content =
        algorithm == SignatureAlgorithm.ED25519
            ? DocumentDigests.hash("SHA-512", signature.hashed()).toByteArray()
            : signature.hashed();
    Edit edit = new Edit("", signature, primary, part, List.of());
    return edits(published()).apply(List.of(edit), List.of(sign(content)));
  }
}
