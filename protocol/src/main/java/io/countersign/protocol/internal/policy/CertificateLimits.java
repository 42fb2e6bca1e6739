package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** Applies a key's limits to a TBSCertificate. */
final class CertificateLimits {
  /** The fields of a version 3 certificate with extensions and without unique identifiers. */
  private static final int FIELDS = 8;

  private static final BigInteger LEAST_EXPONENT = BigInteger.valueOf(65537);

  /**
   * Obsolete extensions from which some verifiers still take names or the CA flag: the first
   * subjectAltName, two of basicConstraints, and Netscape's certificate type and server name.
   */
  private static final Set<String> OBSOLETE =
      Set.of(
          "2.5.29.7", "2.5.29.10", "2.5.29.13", "2.16.840.1.113730.1.1", "2.16.840.1.113730.1.12");

  /** The size of an RSA key as strong as each curve (NIST SP 800-57, part 1, table 2). */
  private static final Map<String, Integer> CURVES =
      Map.of(
          "1.2.840.10045.3.1.7", 3072, // P-256
          "1.3.132.0.34", 7680, // P-384
          "1.3.132.0.35", 15360, // P-521
          "1.3.36.3.3.2.8.1.1.7", 3072, // brainpoolP256r1
          "1.3.36.3.3.2.8.1.1.11", 7680, // brainpoolP384r1
          "1.3.36.3.3.2.8.1.1.13", 15360); // brainpoolP512r1

  /** The same for the curves that are algorithms of their own: Ed25519 and Ed448. */
  private static final Map<String, Integer> EDWARDS =
      Map.of("1.3.101.112", 3072, "1.3.101.113", 7680);

  private final AccessPolicy.Limits limits;
  private final TBSCertificate certificate;

  private CertificateLimits(AccessPolicy.Limits limits, TBSCertificate certificate) {
    this.limits = limits;
    this.certificate = certificate;
  }

  static void require(
      AccessPolicy.Limits limits, PublicKey own, Octets content, Optional<Instant> now) {
    if (!limits.isEmpty()) {
      new CertificateLimits(limits, parse(content.toByteArray())).check(own, now);
    }
  }

  /** Requires a certificate that makes no CA and certifies another key, whatever the limits. */
  static void requireEndEntity(PublicKey own, Octets content) {
    TBSCertificate certificate = parse(content.toByteArray());
    Breach.unless(
        extension(certificate, Extension.basicConstraints, BasicConstraints::getInstance)
                .filter(BasicConstraints::isCA)
                .isEmpty()
            && extension(certificate, Extension.keyUsage, KeyUsage::getInstance)
                .filter(all -> all.hasUsages(KeyUsage.keyCertSign))
                .isEmpty(),
        "it is a CA certificate");
    // An RSA key has several encodings, and all hold its modulus.
    String ownBits =
        own instanceof RSAKey rsa
            ? rsa.getModulus().toString(16)
            : keyBits(SubjectPublicKeyInfo.getInstance(own.getEncoded()));
    Breach.unless(
        !keyBits(certificate.getSubjectPublicKeyInfo()).contains(ownBits),
        "it certifies the signing key itself");
  }

  private static String keyBits(SubjectPublicKeyInfo key) {
    return Octets.of(key.getPublicKeyData().getOctets()).hex();
  }

  private static TBSCertificate parse(byte[] bytes) {
    ASN1Sequence fields = Der.parse(bytes, ASN1Sequence::getInstance);
    Breach.unless(
        fields.size() == FIELDS
            && fields.getObjectAt(FIELDS - 1) instanceof ASN1TaggedObject last
            && last.hasContextTag(3),
        "it is not the signed part of a version 3 certificate with extensions and without unique"
            + " identifiers");
    Set<String> seen = new HashSet<>();
    ASN1TaggedObject extensions = ASN1TaggedObject.getInstance(fields.getObjectAt(FIELDS - 1));
    for (ASN1Encodable element : ASN1Sequence.getInstance(extensions, true)) {
      String id = Extension.getInstance(element).getExtnId().getId();
      Breach.unless(seen.add(id), "it has the extension " + id + " twice");
      Breach.unless(!OBSOLETE.contains(id), "it has the obsolete extension " + id);
    }
    TBSCertificate certificate = TBSCertificate.getInstance(fields);
    Breach.unless(certificate.getVersionNumber() == 3, "it is not of version 3");
    return certificate;
  }

  private void check(PublicKey own, Optional<Instant> now) {
    boolean selfSigned =
        Arrays.equals(Der.encoded(certificate.getSubjectPublicKeyInfo()), own.getEncoded())
            && Arrays.equals(
                Der.encoded(certificate.getSubject()), Der.encoded(certificate.getIssuer()));
    Optional<BasicConstraints> basic =
        extension(Extension.basicConstraints, BasicConstraints::getInstance);
    boolean authority = basic.filter(BasicConstraints::isCA).isPresent();
    Breach.unless(
        authority || !hasUsage(KeyUsage.keyCertSign),
        "it has the usage keyCertSign and is not marked as a CA certificate");
    NameLimits names = NameLimits.of(limits);
    if (!names.isEmpty()) {
      names.requireNames(
          certificate.getSubject(),
          extension(Extension.subjectAlternativeName, GeneralNames::getInstance),
          !authority && mayServe());
    }
    if (selfSigned) {
      // It gives no other key any authority, so the limits on what the key issues do not apply.
      return;
    }
    names.requireSubject(certificate.getSubject());
    Validity validity = Validity.of(certificate.getStartDate(), certificate.getEndDate());
    validity.require(Bound.MAX_LIFETIME, limits, now);
    now.ifPresent(time -> validity.requireNotBackdated(limits, time));
    Bound.MIN_KEY_BITS.in(limits).ifPresent(this::requireStrength);
    requireNoStandIn(validity, authority, now);
    if (authority) {
      Bound.MAX_PATH_LENGTH.in(limits).ifPresent(most -> requirePath(basic.orElseThrow(), most));
      names.requireConstraints(
          extension(Extension.nameConstraints, NameConstraints::getInstance)
              .filter(_ ->
                  certificate
                      .getExtensions()
                      .getExtension(Extension.nameConstraints)
                      .isCritical()));
    }
  }

  /** Keeps other keys from signing in this key's name for longer than it may itself. */
  private void requireNoStandIn(Validity validity, boolean authority, Optional<Instant> now) {
    if (usages().filter(all -> all.hasKeyPurposeId(KeyPurposeId.id_kp_OCSPSigning)).isPresent()) {
      validity.require(Bound.MAX_OCSP_VALIDITY, limits, now);
    }
    boolean signsCrls = authority || hasUsage(KeyUsage.cRLSign) || keyUsage().isEmpty();
    Breach.unless(
        !signsCrls || !certificate.getSubject().equals(certificate.getIssuer()),
        "it gives the issuer's own name to another key");
  }

  private static void requirePath(BasicConstraints basic, int most) {
    Breach.unless(most != Bound.NO_CA, "it is a CA certificate, and the key may issue none");
    BigInteger length = basic.getPathLenConstraint();
    Breach.unless(
        length != null && length.signum() >= 0 && length.compareTo(BigInteger.valueOf(most)) <= 0,
        "a CA certificate needs a path length of at most " + most);
  }

  private void requireStrength(int least) {
    int bits = strength(certificate.getSubjectPublicKeyInfo());
    Breach.unless(bits > 0, "its key is of an unknown kind, or has a weak exponent");
    Breach.unless(
        bits >= least,
        "its key is as strong as RSA with %d bits, and min-key-bits is %d".formatted(bits, least));
  }

  private static int strength(SubjectPublicKeyInfo key) {
    ASN1ObjectIdentifier algorithm = key.getAlgorithm().getAlgorithm();
    if (algorithm.equals(PKCSObjectIdentifiers.rsaEncryption)
        || algorithm.equals(PKCSObjectIdentifiers.id_RSASSA_PSS)) {
      RSAPublicKey rsa = Der.parse(key.getPublicKeyData().getOctets(), RSAPublicKey::getInstance);
      BigInteger exponent = rsa.getPublicExponent();
      boolean sound =
          rsa.getModulus().testBit(0)
              && exponent.testBit(0)
              && exponent.compareTo(LEAST_EXPONENT) >= 0;
      return sound ? rsa.getModulus().bitLength() : 0;
    }
    if (algorithm.equals(X9ObjectIdentifiers.id_ecPublicKey)) {
      return key.getAlgorithm().getParameters() instanceof ASN1ObjectIdentifier curve
          ? CURVES.getOrDefault(curve.getId(), 0)
          : 0;
    }
    return EDWARDS.getOrDefault(algorithm.getId(), 0);
  }

  private boolean mayServe() {
    return usages()
        .map(all ->
            all.hasKeyPurposeId(KeyPurposeId.id_kp_serverAuth)
                || all.hasKeyPurposeId(KeyPurposeId.anyExtendedKeyUsage)
                || all.hasKeyPurposeId(KeyPurposeId.id_kp_msSGC)
                || all.hasKeyPurposeId(KeyPurposeId.id_kp_nsSGC))
        .orElse(true);
  }

  private boolean hasUsage(int usage) {
    return keyUsage().filter(all -> all.hasUsages(usage)).isPresent();
  }

  private Optional<KeyUsage> keyUsage() {
    return extension(Extension.keyUsage, KeyUsage::getInstance);
  }

  private Optional<ExtendedKeyUsage> usages() {
    return extension(Extension.extendedKeyUsage, ExtendedKeyUsage::getInstance);
  }

  private <T extends ASN1Object> Optional<T> extension(
      ASN1ObjectIdentifier id, Function<Object, T> type) {
    return extension(certificate, id, type);
  }

  private static <T extends ASN1Object> Optional<T> extension(
      TBSCertificate certificate, ASN1ObjectIdentifier id, Function<Object, T> type) {
    return Optional.ofNullable(certificate.getExtensions().getExtension(id))
        .map(extension -> Der.parse(extension.getExtnValue().getOctets(), type));
  }
}
