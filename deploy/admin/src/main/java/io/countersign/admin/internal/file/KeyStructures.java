package io.countersign.admin.internal.file;

import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.security.spec.KeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.CertificationRequest;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;

/**
 * Finds public keys in binary structures, with Bouncy Castle. It is a class of its own because Java
 * checks that library's signed jar when it links a class that uses it, which takes 0.2 s.
 */
final class KeyStructures {
  private KeyStructures() {}

  static KeySpec fromOpenSsh(byte[] blob) {
    var parsed = OpenSSHPublicKeyUtil.parsePublicKey(blob);
    if (parsed instanceof Ed25519PublicKeyParameters edwards) {
      return new X509EncodedKeySpec(Ed25519Keys.of(edwards.getEncoded()).getEncoded());
    }
    RSAKeyParameters key = (RSAKeyParameters) parsed;
    return new RSAPublicKeySpec(key.getModulus(), key.getExponent());
  }

  /** Returns the {@code SubjectPublicKeyInfo} of a key, a certificate or a certificate request. */
  static byte[] encodedKeyInfo(byte[] der) throws IOException {
    return keyInfo(ASN1Sequence.getInstance(der)).getEncoded();
  }

  static KeySpec fromDer(byte[] der) throws IOException, NoSuchAlgorithmException {
    ASN1Sequence value = ASN1Sequence.getInstance(der);
    if (value.getObjectAt(0) instanceof ASN1Integer) {
      var key = org.bouncycastle.asn1.pkcs.RSAPublicKey.getInstance(value);
      return new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent());
    }
    SubjectPublicKeyInfo info = keyInfo(value);
    if (Ed25519Keys.isEd25519(info.getEncoded())) {
      return new X509EncodedKeySpec(info.getEncoded());
    }
    ASN1ObjectIdentifier algorithm = info.getAlgorithm().getAlgorithm();
    if (!algorithm.equals(PKCSObjectIdentifiers.rsaEncryption)
        && !algorithm.equals(PKCSObjectIdentifiers.id_RSASSA_PSS)) {
      throw new NoSuchAlgorithmException(algorithm.getId());
    }
    return fromDer(info.getPublicKeyData().getOctets());
  }

  /** The signed part of a request has at most four elements, that of a certificate at least six. */
  private static SubjectPublicKeyInfo keyInfo(ASN1Sequence value) {
    if (value.size() == 2) {
      return SubjectPublicKeyInfo.getInstance(value);
    }
    return ASN1Sequence.getInstance(value.getObjectAt(0)).size() <= 4
        ? CertificationRequest.getInstance(value)
            .getCertificationRequestInfo()
            .getSubjectPublicKeyInfo()
        : Certificate.getInstance(value).getSubjectPublicKeyInfo();
  }
}
