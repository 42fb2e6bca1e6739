package io.countersign.service.internal.keys;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEEncrypter;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.crypto.RSAEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.List;
import java.util.Optional;

/** Keys as encrypted JWKs (RFC 7517, section 7). */
final class Transfer {
  /** The longest import, in characters. */
  static final int MAX_IMPORT = 16 * 1024;

  private Transfer() {}

  /** Returns a compact JWE of the key's JWK. */
  static String export(History.Version version, Material key, PublicKey recipient) {
    try {
      JWEAlgorithm algorithm;
      JWEEncrypter encrypter;
      if (recipient instanceof ECPublicKey ec) {
        algorithm = JWEAlgorithm.ECDH_ES_A256KW;
        encrypter = new ECDHEncrypter(ec);
      } else if (recipient instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= 2048) {
        algorithm = JWEAlgorithm.RSA_OAEP_256;
        encrypter = new RSAEncrypter(rsa);
      } else {
        throw unfitRecipient();
      }
      JWEObject jwe =
          new JWEObject(
              new JWEHeader.Builder(algorithm, EncryptionMethod.A256GCM)
                  .contentType("jwk+json")
                  .build(),
              new Payload(jwk(version, key).toJSONString()));
      jwe.encrypt(encrypter);
      return jwe.serialize();
    } catch (JOSEException e) {
      throw unfitRecipient();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot read " + version.type(), e);
    }
  }

  private static KeyException unfitRecipient() {
    return KeyException.refused(
        "the recipient's key must be EC on P-256, P-384 or P-521, or RSA of at least 2048 bits");
  }

  private static JWK jwk(History.Version version, Material key) throws GeneralSecurityException {
    KeyType type = version.type();
    if (type.isSecret()) {
      return new OctetSequenceKey.Builder(key.secret()).keyID(version.uid()).build();
    }
    PublicKey publicKey = type.decodePublic(key.publicKey());
    PrivateKey privateKey = (PrivateKey) type.decode(key.secret());
    if (publicKey instanceof ECPublicKey ec) {
      return ecKey(ec, version.uid()).privateKey(privateKey).build();
    }
    return new RSAKey.Builder((RSAPublicKey) publicKey)
        .privateKey(privateKey)
        .keyID(version.uid())
        .build();
  }

  static ECKey.Builder ecKey(ECPublicKey key, String uid) {
    return new ECKey.Builder(Curve.forECParameterSpec(key.getParams()), key).keyID(uid);
  }

  /**
   * Opens a compact JWE with one of the import keys, and checks that it holds a key of the type.
   */
  static Material open(String text, List<KeyHandle> importKeys, KeyType type) {
    if (text.length() > MAX_IMPORT) {
      throw KeyException.refused("a wrapped key has at most " + MAX_IMPORT + " characters");
    }
    JWEObject jwe;
    try {
      jwe = JWEObject.parse(MarkedText.withoutMark(text.strip()).strip());
    } catch (ParseException | RuntimeException | StackOverflowError e) {
      throw KeyException.refused("the wrapped key is not a JWE in compact serialization");
    }
    if (!JWEAlgorithm.Family.ECDH_ES.contains(jwe.getHeader().getAlgorithm())
        || jwe.getHeader().getCompressionAlgorithm() != null) {
      throw KeyException.refused("wrap the key with ECDH-ES+A256KW, without compression");
    }
    for (KeyHandle importKey : importKeys) {
      try {
        return material(importKey.use((key, provider) -> decrypt(jwe, key)), type);
      } catch (GeneralSecurityException e) {
        // It may be for an older version.
      }
    }
    throw KeyException.refused(
        "the wrapped key is damaged or for another recipient: wrap it for this domain's import key");
  }

  private static String decrypt(JWEObject jwe, Key key) throws GeneralSecurityException {
    try {
      jwe.decrypt(new ECDHDecrypter((ECPrivateKey) key));
      return jwe.getPayload().toString();
    } catch (JOSEException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static Material material(String json, KeyType type) {
    try {
      JWK jwk = JWK.parse(MarkedText.withoutMark(json));
      if (type.isSecret()) {
        if (jwk instanceof OctetSequenceKey secret && fits(secret.size(), type)) {
          return new Material(secret.toByteArray(), Octets.EMPTY);
        }
      } else if (jwk.isPrivate()) {
        Optional<KeyPair> pair = pair(jwk, type);
        if (pair.isPresent() && belongTogether(pair.get(), type)) {
          return Material.of(pair.get());
        }
      }
    } catch (ParseException | JOSEException | GeneralSecurityException | RuntimeException e) {
      // The parser's message could quote the key.
    }
    throw KeyException.refused("the wrapped key must be the complete JWK of a key of type " + type);
  }

  /** An HMAC key may be longer than its hash, up to the largest block size. */
  private static boolean fits(int bits, KeyType type) {
    return type.algorithm().equals("AES")
        ? bits == type.bits()
        : bits >= type.bits() && bits <= 1024;
  }

  private static Optional<KeyPair> pair(JWK jwk, KeyType type) throws JOSEException {
    if (jwk instanceof ECKey ec && type == KeyType.EC_P256 && ec.getCurve().equals(Curve.P_256)) {
      return Optional.of(ec.toKeyPair());
    }
    if (jwk instanceof RSAKey rsa && type.algorithm().equals("RSA")) {
      return Optional.of(rsa.toKeyPair())
          .filter(
              pair -> ((RSAPublicKey) pair.getPublic()).getModulus().bitLength() == type.bits());
    }
    return Optional.empty();
  }

  private static boolean belongTogether(KeyPair pair, KeyType type)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(type == KeyType.EC_P256 ? "SHA256withECDSA" : "SHA256withRSA");
    signature.initSign(pair.getPrivate());
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(pair.getPublic());
    signature.update((byte) 0);
    return signature.verify(signed);
  }
}
