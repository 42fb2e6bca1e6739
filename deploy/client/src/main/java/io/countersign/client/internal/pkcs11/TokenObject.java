package io.countersign.client.internal.pkcs11;

import io.countersign.client.internal.tool.ToolKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.util.BigIntegers;

/**
 * A private key, public key or certificate on the token.
 *
 * @param signingKey present for a private key
 */
record TokenObject(Map<Attribute, Octets> attributes, Optional<ToolKey> signingKey) {
  private static final long CKO_CERTIFICATE = 1;
  private static final long CKO_PUBLIC_KEY = 2;
  private static final long CKO_PRIVATE_KEY = 3;
  private static final long CKK_RSA = 0;
  private static final long CKK_EC_EDWARDS = 0x40;
  private static final long CKC_X_509 = 0;
  private static final long CATEGORY_USER = 1;
  private static final long CATEGORY_AUTHORITY = 2;
  private static final int ID_BYTES = 20;

  /** Returns a key's objects. All but its issuers' certificates have its name and one id. */
  static List<TokenObject> of(ToolKey key) {
    List<TokenObject> objects = new ArrayList<>();
    Map<Attribute, Octets> privateKey = key(CKO_PRIVATE_KEY, key);
    flags(privateKey, true, Attribute.SIGN, Attribute.SENSITIVE);
    // An imported key did exist outside the ring, so the token claims nothing about a key's past.
    flags(privateKey, false, Attribute.ALWAYS_SENSITIVE, Attribute.NEVER_EXTRACTABLE);
    flags(privateKey, false, Attribute.DECRYPT, Attribute.UNWRAP, Attribute.SIGN_RECOVER);
    flags(privateKey, false, Attribute.EXTRACTABLE, Attribute.ALWAYS_AUTHENTICATE);
    objects.add(new TokenObject(privateKey, Optional.of(key)));

    Map<Attribute, Octets> publicKey = key(CKO_PUBLIC_KEY, key);
    flags(publicKey, true, Attribute.VERIFY);
    flags(publicKey, false, Attribute.ENCRYPT, Attribute.WRAP, Attribute.VERIFY_RECOVER);
    objects.add(new TokenObject(publicKey, Optional.empty()));

    for (int i = 0; i < key.chain().size(); i++) {
      X509Certificate certificate = key.chain().get(i);
      objects.add(
          i == 0
              ? certificate(certificate, key.name(), key.publicKey().getEncoded(), CATEGORY_USER)
              : certificate(
                  certificate,
                  key.name() + " issuer " + i,
                  // Not the issuer's key: tools would pair it with that key, if the ring has it.
                  certificate.getSignature(),
                  CATEGORY_AUTHORITY));
    }
    return objects;
  }

  private static Map<Attribute, Octets> key(long objectClass, ToolKey key) {
    byte[] encoded = key.publicKey().getEncoded();
    Map<Attribute, Octets> values = common(objectClass, key.name(), encoded);
    switch (KeyType.of(key.publicKey())) {
      case RSA -> putRsa(values, key.rsa());
      case ED25519 -> putEd25519(values, SubjectPublicKeyInfo.getInstance(encoded));
    }
    values.put(Attribute.PUBLIC_KEY_INFO, Octets.of(encoded));
    values.put(
        Attribute.SUBJECT,
        key.chain().isEmpty()
            ? Octets.EMPTY
            : Octets.of(key.chain().get(0).getSubjectX500Principal().getEncoded()));
    flags(values, false, Attribute.DERIVE, Attribute.LOCAL);
    return values;
  }

  private static void putRsa(Map<Attribute, Octets> values, RSAPublicKey key) {
    values.put(Attribute.KEY_TYPE, number(CKK_RSA));
    values.put(Attribute.MODULUS, Octets.of(BigIntegers.asUnsignedByteArray(key.getModulus())));
    values.put(Attribute.MODULUS_BITS, number(key.getModulus().bitLength()));
    values.put(
        Attribute.PUBLIC_EXPONENT,
        Octets.of(BigIntegers.asUnsignedByteArray(key.getPublicExponent())));
  }

  private static void putEd25519(Map<Attribute, Octets> values, SubjectPublicKeyInfo key) {
    values.put(Attribute.KEY_TYPE, number(CKK_EC_EDWARDS));
    try {
      values.put(
          Attribute.EC_PARAMS, Octets.of(new DERPrintableString("edwards25519").getEncoded()));
      values.put(
          Attribute.EC_POINT,
          Octets.of(new DEROctetString(key.getPublicKeyData().getOctets()).getEncoded()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static TokenObject certificate(
      X509Certificate certificate, String label, byte[] identity, long category) {
    Map<Attribute, Octets> values = common(CKO_CERTIFICATE, label, identity);
    values.put(Attribute.CERTIFICATE_TYPE, number(CKC_X_509));
    values.put(Attribute.CERTIFICATE_CATEGORY, number(category));
    values.put(Attribute.SUBJECT, Octets.of(certificate.getSubjectX500Principal().getEncoded()));
    values.put(Attribute.ISSUER, Octets.of(certificate.getIssuerX500Principal().getEncoded()));
    flags(values, false, Attribute.TRUSTED);
    try {
      values.put(Attribute.VALUE, Octets.of(certificate.getEncoded()));
      values.put(
          Attribute.SERIAL_NUMBER,
          Octets.of(new ASN1Integer(certificate.getSerialNumber()).getEncoded()));
    } catch (CertificateEncodingException | IOException e) {
      throw new IllegalStateException("a parsed certificate has an encoding", e);
    }
    return new TokenObject(values, Optional.empty());
  }

  /**
   * @param identity the object's id is the start of the SHA-256 of these bytes
   */
  private static Map<Attribute, Octets> common(long objectClass, String label, byte[] identity) {
    Map<Attribute, Octets> values = new EnumMap<>(Attribute.class);
    values.put(Attribute.CLASS, number(objectClass));
    values.put(Attribute.LABEL, Octets.of(label.getBytes(StandardCharsets.UTF_8)));
    values.put(
        Attribute.ID,
        Octets.of(Arrays.copyOf(Octets.of(identity).sha256().toByteArray(), ID_BYTES)));
    flags(values, true, Attribute.TOKEN);
    flags(values, false, Attribute.PRIVATE, Attribute.MODIFIABLE);
    return values;
  }

  private static void flags(Map<Attribute, Octets> values, boolean set, Attribute... attributes) {
    for (Attribute attribute : attributes) {
      values.put(attribute, flag(set));
    }
  }

  static Octets flag(boolean set) {
    return Octets.of(new byte[] {(byte) (set ? 1 : 0)});
  }

  static Octets number(long value) {
    return Octets.of(new RpcWriter().ulong(value).toByteArray());
  }
}
