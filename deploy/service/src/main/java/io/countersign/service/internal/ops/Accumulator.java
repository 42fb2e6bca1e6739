package io.countersign.service.internal.ops;

import io.countersign.service.internal.policy.Mechanism;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.ProviderException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/** A signature or MAC in progress, in JOSE's encoding (RFC 7518, section 3). */
sealed interface Accumulator {
  void update(byte[] bytes, int from, int length);

  byte[] finish() throws GeneralSecurityException;

  boolean matches(byte[] expected);

  /** Starts with a secret key, with a private key to sign, or with a public key to verify. */
  static Accumulator start(Mechanism mechanism, Key key, @Nullable Provider provider)
      throws GeneralSecurityException {
    String name =
        switch (mechanism) {
          case HS256 -> "HmacSHA256";
          case HS512 -> "HmacSHA512";
          case ES256 -> "SHA256withECDSAinP1363Format";
          case RS256 -> "SHA256withRSA";
          case PS256 -> provider == null ? "RSASSA-PSS" : "SHA256withRSASSA-PSS";
          case A256GCM, A256CBC_HS512, ECDH_ES ->
              throw new IllegalArgumentException(mechanism + " does not sign");
        };
    if (mechanism.kind() == Mechanism.Kind.MAC) {
      Mac mac = provider == null ? Mac.getInstance(name) : Mac.getInstance(name, provider);
      mac.init(key);
      return new OfMac(mac);
    }
    Signature signature =
        provider == null ? Signature.getInstance(name) : Signature.getInstance(name, provider);
    if (mechanism == Mechanism.PS256) {
      signature.setParameter(
          new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
    }
    if (key instanceof PublicKey known) {
      signature.initVerify(known);
    } else {
      signature.initSign((PrivateKey) key);
    }
    return new OfSignature(signature, mechanism);
  }

  /** A MAC. */
  record OfMac(Mac mac) implements Accumulator {
    @Override
    public void update(byte[] bytes, int from, int length) {
      mac.update(bytes, from, length);
    }

    @Override
    public byte[] finish() {
      return mac.doFinal();
    }

    @Override
    public boolean matches(byte[] expected) {
      return MessageDigest.isEqual(finish(), expected);
    }
  }

  /** A signature. */
  record OfSignature(Signature signature, Mechanism mechanism) implements Accumulator {
    private static final int ES256_LENGTH = 64;

    @Override
    public void update(byte[] bytes, int from, int length) {
      try {
        signature.update(bytes, from, length);
      } catch (SignatureException e) {
        throw new ProviderException(e);
      }
    }

    @Override
    public byte[] finish() throws SignatureException {
      return signature.sign();
    }

    @Override
    public boolean matches(byte[] expected) {
      try {
        return (mechanism != Mechanism.ES256 || expected.length == ES256_LENGTH)
            && signature.verify(expected);
      } catch (SignatureException malformed) {
        return false;
      }
    }
  }
}
