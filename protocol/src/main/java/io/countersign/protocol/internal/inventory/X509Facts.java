package io.countersign.protocol.internal.inventory;

import io.countersign.protocol.internal.x509.PrincipalNames;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.X509ObjectIdentifiers;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.ec.CustomNamedCurves;

/**
 * Reads the facts of X.509 certificates. Requesters may have encoded one themselves, so a field
 * that cannot be read is left out.
 */
public final class X509Facts {
  private static final int UNCOMPRESSED = 4;

  private X509Facts() {}

  static CertificateFacts of(Octets der) {
    return read(der, X509Facts::usual);
  }

  /**
   * Returns the facts as archive files index them: the label of an RSA key is part of its hash.
   *
   * @throws IllegalArgumentException if it is no certificate
   */
  public static CertificateFacts asArchived(Octets der) {
    return read(der, X509Facts::uncompressed);
  }

  private static CertificateFacts read(Octets der, UnaryOperator<SubjectPublicKeyInfo> form) {
    TBSCertificate fields =
        readable(() ->
                TBSCertificate.getInstance(
                    ASN1Sequence.getInstance(der.toByteArray()).getObjectAt(0)))
            .orElseThrow(() -> new IllegalArgumentException("it is not an X.509 certificate"));
    return new CertificateFacts(
        fields.getSerialNumber().getValue(),
        Stream.of(readable(() -> alternativeNames(fields)), readable(() -> subjectNames(fields)))
            .flatMap(Optional::stream)
            .flatMap(List::stream)
            .distinct()
            .toList(),
        /* exactNames= */ false,
        Optional.empty(),
        fingerprint(fields.getSubjectPublicKeyInfo(), form),
        readable(() -> fields.getEndDate().getDate().toInstant().getEpochSecond())
            .orElse(Long.MAX_VALUE - 1));
  }

  /** Returns the {@link CertificateFacts#subjectKey} for a SubjectPublicKeyInfo. */
  public static Octets fingerprint(byte[] keyInfo) {
    return fingerprint(SubjectPublicKeyInfo.getInstance(keyInfo), X509Facts::usual);
  }

  private static Octets fingerprint(
      SubjectPublicKeyInfo key, UnaryOperator<SubjectPublicKeyInfo> form) {
    try {
      return Octets.of(readable(() -> form.apply(key)).orElse(key).getEncoded(ASN1Encoding.DER))
          .sha256();
    } catch (IOException e) {
      throw new IllegalArgumentException("the subject's key has no encoding", e);
    }
  }

  /** One key has one fingerprint, however its algorithm is labelled. */
  private static SubjectPublicKeyInfo usual(SubjectPublicKeyInfo key) {
    ASN1ObjectIdentifier type = key.getAlgorithm().getAlgorithm();
    if (!type.on(PKCSObjectIdentifiers.pkcs_1) && !type.equals(X509ObjectIdentifiers.id_ea_rsa)) {
      return uncompressed(key);
    }
    try {
      return new SubjectPublicKeyInfo(
          new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
          RSAPublicKey.getInstance(key.parsePublicKey()));
    } catch (IOException noRsaKey) {
      return key;
    }
  }

  /** A request may have the compressed point of a key that is certified in full. */
  private static SubjectPublicKeyInfo uncompressed(SubjectPublicKeyInfo key) {
    byte[] point = key.getPublicKeyData().getBytes();
    return key.getAlgorithm().getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
            && point[0] != UNCOMPRESSED
            && key.getAlgorithm().getParameters() instanceof ASN1ObjectIdentifier curve
        ? new SubjectPublicKeyInfo(
            key.getAlgorithm(),
            CustomNamedCurves.getByOID(curve).getCurve().decodePoint(point).getEncoded(false))
        : key;
  }

  private static List<String> subjectNames(TBSCertificate fields) {
    return Arrays.stream(fields.getSubject().getRDNs())
        .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
        .filter(one -> one.getType().equals(BCStyle.CN) || one.getType().equals(BCStyle.E))
        .flatMap(one ->
            one.getValue() instanceof ASN1String text
                ? Stream.of(text.getString())
                : Stream.empty())
        .toList();
  }

  private static List<String> alternativeNames(TBSCertificate fields) {
    GeneralNames names =
        GeneralNames.fromExtensions(fields.getExtensions(), Extension.subjectAlternativeName);
    return names == null
        ? List.of()
        : Arrays.stream(names.getNames()).flatMap(name -> text(name).stream()).toList();
  }

  private static Optional<String> text(GeneralName name) {
    if (name.getName() instanceof ASN1String text) {
      return Optional.of(text.getString());
    }
    try {
      return name.getName() instanceof ASN1OctetString address
          ? Optional.of(InetAddress.getByAddress(address.getOctets()).getHostAddress())
          : PrincipalNames.read(name);
    } catch (UnknownHostException wrongLength) {
      return Optional.empty();
    }
  }

  private static <T> Optional<T> readable(Supplier<T> field) {
    try {
      return Optional.of(field.get());
    } catch (RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      return Optional.empty();
    }
  }
}
