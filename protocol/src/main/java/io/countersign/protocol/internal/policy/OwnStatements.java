package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1UTF8String;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;

/**
 * Checks the two kinds of request that a key limited to file formats may sign without a file: its
 * own CSR, and signatures over OpenPGP keys. Approvers have no copy to compare, so the bytes must
 * prove to be what the request claims.
 */
public final class OwnStatements {
  private static final int MAX_NAME_BYTES = 512;
  private static final int MAX_TYPE_CHARS = 32;
  private static final byte KEY_PACKET = (byte) 0x99;

  private OwnStatements() {}

  /**
   * Checks a request for which {@link OwnRequests#isClaimed} holds; without content, only its
   * fields.
   */
  static void require(
      Ring ring,
      Ring.KeySet key,
      FormatGroup group,
      SigningRequest request,
      @Nullable Octets content) {
    String name = "'" + request.name() + "'";
    Breach.unless(request.form().equals(SigningRequest.FORM_CONTENT), name + " must be enclosed");
    if (OwnRequests.isCsr(request)) {
      Breach.unless(
          content == null || isOwnCsr(key, content),
          name
              + " is not a CSR with only this key and a name of at most "
              + MAX_NAME_BYTES
              + " bytes");
      return;
    }
    Breach.unless(
        group == FormatGroup.OPENPGP,
        "it signs only as " + group.label() + ", and so is no OpenPGP key");
    Breach.unless(
        content == null
            || FirstCertification.behind(ring, request, content).isPresent()
            || packets(request, content).filter(OwnStatements::isOverKey).isPresent(),
        name + " is not a signature over an OpenPGP key");
  }

  /**
   * Returns true for a CSR with only this key and a short name. Attributes or binary names would
   * have room for a file that some verifier accepts.
   */
  public static boolean isOwnCsr(Ring.KeySet key, Octets content) {
    if (ContentKind.of(content.toByteArray()) != ContentKind.CSR) {
      return false;
    }
    RDN[] parts =
        CertificationRequestInfo.getInstance(content.toByteArray()).getSubject().getRDNs();
    X500Name name =
        new X500Name(
            Stream.of(parts).map(part -> new RDN(part.getTypesAndValues())).toArray(RDN[]::new));
    var own = SubjectPublicKeyInfo.getInstance(key.verificationKey().getEncoded());
    return FormatTemplate.hex(name).length() <= 2 * MAX_NAME_BYTES
        && Stream.of(parts)
            .flatMap(part -> Stream.of(part.getTypesAndValues()))
            .allMatch(OwnStatements::isText)
        && FormatTemplate.hex(new CertificationRequestInfo(name, own, new DERSet()))
            .equals(content.hex());
  }

  private static boolean isText(AttributeTypeAndValue part) {
    ASN1Encodable value = part.getValue();
    return part.getType().getId().length() <= MAX_TYPE_CHARS
        && (value instanceof ASN1UTF8String
            || value instanceof ASN1PrintableString
            || value instanceof ASN1IA5String)
        && ((ASN1String) value).getString().codePoints().noneMatch(Name::isControl);
  }

  /** Returns the hashed packets. An Ed25519 key signs their hash, and the subject holds them. */
  public static Optional<Octets> packets(SigningRequest request, Octets content) {
    if (KeyType.of(request.algorithm()).signsDigest()) {
      return Optional.of(content);
    }
    return Optional.ofNullable(request.subject())
        .map(subject -> subject.parameters().get("packets"))
        .map(text -> Base64.getDecoder().decode(text))
        .filter(stated -> sha512(stated).equals(content))
        .map(Octets::of);
  }

  private static Octets sha512(byte[] bytes) {
    try {
      return Octets.of(MessageDigest.getInstance("SHA-512").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-512", e);
    }
  }

  private static boolean isOverKey(Octets packets) {
    return KeySignatures.over(packets).filter(form -> form.version() == 4).isPresent()
        && packets.asBuffer().get(0) == KEY_PACKET;
  }
}
