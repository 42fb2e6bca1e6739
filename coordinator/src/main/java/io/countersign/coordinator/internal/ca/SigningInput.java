package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSASSAPSSparams;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/**
 * The content of a request of purpose x509, crl or ssh.
 *
 * @param key the key that is to sign it
 * @param id the request's id
 */
public record SigningInput(Ring.KeySet key, Octets id, SigningRequest request, Octets content) {

  private static final int SEQUENCE = 0x30;

  static final Map<SignatureAlgorithm, String> SSH_ALGORITHMS =
      Map.of(
          SignatureAlgorithm.ED25519, SshEncoding.ED25519,
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "rsa-sha2-256",
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512, "rsa-sha2-512");

  /** Returns the input of a request that concerns the CA database, else empty. */
  public static Optional<SigningInput> of(
      Ring.KeySet key, SignedRequest signed, Optional<Octets> content) {
    return content
        .filter(_ -> concerns(key, signed.request()))
        .map(bytes -> new SigningInput(key, signed.id(), signed.request(), bytes));
  }

  /** Returns true if a request concerns the CA database. */
  public static boolean concerns(Ring.KeySet key, SigningRequest request) {
    RequestKind kind = RequestKind.of(request);
    return !key.name().equals(RingRecord.SWA)
        && (kind == RequestKind.X509 || kind == RequestKind.CRL || kind == RequestKind.SSH);
  }

  /**
   * Returns true if signing this gives the signature that a request got for the same content. A PSS
   * salt follows from the request's id, and each attempt of an Ed25519 key has new nonces.
   */
  boolean repeatsSignatureOf(Octets other) {
    return switch (KeyType.of(request.algorithm())) {
      case RSA -> !request.algorithm().isPss() || id.equals(other);
      case ED25519 -> false;
    };
  }

  boolean isCrl() {
    return RequestKind.of(request) == RequestKind.CRL;
  }

  boolean isSsh() {
    return RequestKind.of(request) == RequestKind.SSH;
  }

  /** Returns the finished OpenSSH certificate, if the signature makes a valid one. */
  Optional<CaEntry> finishedSsh(Octets signature) {
    String algorithm = SSH_ALGORITHMS.get(request.algorithm());
    if (algorithm == null || sshCertificate().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(new CaEntry(id, joinedSsh(content, algorithm, signature)));
  }

  static Octets joinedSsh(Octets content, String algorithm, Octets signature) {
    byte[] field =
        SshEncoding.strings(
            SshEncoding.strings(SshEncoding.ascii(algorithm), signature.toByteArray()));
    ByteBuffer out = ByteBuffer.allocate(content.length() + field.length);
    return Octets.of(out.put(content.asBuffer()).put(field).array());
  }

  /** Returns the OpenSSH certificate, if it names the key as its authority. */
  Optional<SshCertificate> sshCertificate() {
    try {
      return Optional.of(SshCertificate.parse(content.toByteArray()))
          .filter(one -> one.authority().equals(Octets.of(SshEncoding.key(key.verificationKey()))));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** Returns the TBSCertificate, if signing it as requested makes a valid certificate. */
  Optional<TBSCertificate> certificate() {
    return isCrl() || isSsh() || !isSigningInput()
        ? Optional.empty()
        : Optional.of(TBSCertificate.getInstance(content.toByteArray()))
            .filter(certificate -> isRequested(certificate.getSignature()));
  }

  /**
   * Returns the TBSCertList, if signing it as requested makes a valid, complete CRL. A delta CRL
   * lists only changes.
   *
   * @throws IllegalArgumentException if {@link TbsCrl} cannot read it
   */
  Optional<TbsCrl> completeCrl() {
    return !isCrl() || !isSigningInput()
        ? Optional.empty()
        : Optional.of(TbsCrl.of(content))
            .filter(crl -> isRequested(crl.fields().getSignature()))
            .filter(crl -> CrlSuccession.extension(crl, Extension.deltaCRLIndicator).isEmpty());
  }

  /** Returns false for a finished certificate or CRL, which these purposes also allow. */
  private boolean isSigningInput() {
    return content.length() > Wire.MAX_CONTENT
        || ContentKind.ofSigningInput(content.toByteArray()).isPresent();
  }

  /** Returns true if the algorithm that the content names is the one that will sign it. */
  private boolean isRequested(AlgorithmIdentifier named) {
    SignatureAlgorithm algorithm = request.algorithm();
    return switch (KeyType.of(algorithm)) {
      case RSA -> isRsa(named, algorithm);
      case ED25519 -> named.equals(KeyType.ED25519.certificateAlgorithm());
    };
  }

  private static boolean isRsa(AlgorithmIdentifier named, SignatureAlgorithm algorithm) {
    ASN1ObjectIdentifier hash;
    ASN1ObjectIdentifier pkcs1;
    switch (algorithm.hashAlgorithm()) {
      case "SHA-256" -> {
        hash = NISTObjectIdentifiers.id_sha256;
        pkcs1 = PKCSObjectIdentifiers.sha256WithRSAEncryption;
      }
      case "SHA-384" -> {
        hash = NISTObjectIdentifiers.id_sha384;
        pkcs1 = PKCSObjectIdentifiers.sha384WithRSAEncryption;
      }
      default -> {
        hash = NISTObjectIdentifiers.id_sha512;
        pkcs1 = PKCSObjectIdentifiers.sha512WithRSAEncryption;
      }
    }
    return algorithm.isPss()
        ? named.getAlgorithm().equals(PKCSObjectIdentifiers.id_RSASSA_PSS)
            && isPss(named.getParameters(), hash, algorithm.saltLength())
        : named.getAlgorithm().equals(pkcs1);
  }

  private static boolean isPss(
      @Nullable ASN1Encodable parameters, ASN1ObjectIdentifier hash, int saltLength) {
    try {
      RSASSAPSSparams pss = RSASSAPSSparams.getInstance(parameters);
      AlgorithmIdentifier mask = pss.getMaskGenAlgorithm();
      return pss.getHashAlgorithm().getAlgorithm().equals(hash)
          && mask.getAlgorithm().equals(PKCSObjectIdentifiers.id_mgf1)
          && AlgorithmIdentifier.getInstance(mask.getParameters()).getAlgorithm().equals(hash)
          && pss.getSaltLength().equals(BigInteger.valueOf(saltLength));
    } catch (RuntimeException malformed) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return false;
    }
  }

  /** Returns the finished certificate or CRL, with the content byte for byte. */
  CaEntry finished(AlgorithmIdentifier algorithm, Octets signature) throws IOException {
    return new CaEntry(id, joined(content, algorithm, signature));
  }

  static Octets joined(Octets content, AlgorithmIdentifier algorithm, Octets signature)
      throws IOException {
    byte[] name = algorithm.getEncoded(ASN1Encoding.DER);
    byte[] bits = new DERBitString(signature.toByteArray()).getEncoded();
    int length = content.length() + name.length + bits.length;
    byte[] digits = BigIntegers.asUnsignedByteArray(BigInteger.valueOf(length));
    // An RSA signature alone is too long for the short form of a length.
    ByteBuffer der = ByteBuffer.allocate(2 + digits.length + length);
    der.put((byte) SEQUENCE).put((byte) (0x80 | digits.length)).put(digits);
    der.put(content.asBuffer()).put(name).put(bits);
    return Octets.of(der.array());
  }

  /** Returns true if a stored certificate or CRL has exactly this content. */
  boolean isContentOf(CaEntry entry) {
    ByteBuffer der = entry.der().asBuffer();
    int start = isSsh() ? 0 : 2 + (der.get(1) & 0x7f);
    return der.limit() - start >= content.length()
        && der.slice(start, content.length()).equals(content.asBuffer());
  }
}
