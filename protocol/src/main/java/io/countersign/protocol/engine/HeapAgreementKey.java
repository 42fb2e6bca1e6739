package io.countersign.protocol.engine;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import javax.crypto.KeyAgreement;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/**
 * ECDH with the JDK's constant-time implementation, for hosts without libcrypto. Secrets: the
 * scalar is wiped on close, but each agreement copies it into a BigInteger, so erasure is not
 * guaranteed.
 */
final class HeapAgreementKey extends AgreementKey {
  private static final X9ECParameters CURVE = CustomNamedCurves.getByName("secp256r1");

  private final byte[] scalar;
  private boolean closed;

  /**
   * Copies a private scalar; the caller wipes the array.
   *
   * @throws IllegalArgumentException if it is not in 1..q-1
   */
  HeapAgreementKey(byte[] scalar) {
    super(publicKey(scalar));
    this.scalar = scalar.clone();
  }

  static HeapAgreementKey generate() {
    SecureRandom random = new SecureRandom();
    byte[] scalar = new byte[P256.SCALAR_BYTES];
    try {
      do {
        random.nextBytes(scalar);
      } while (!P256.isScalar(new BigInteger(1, scalar)));
      return new HeapAgreementKey(scalar);
    } finally {
      Arrays.fill(scalar, (byte) 0);
    }
  }

  private static IdentityPublicKey publicKey(byte[] scalar) {
    BigInteger d = new BigInteger(1, scalar);
    if (!P256.isScalar(d)) {
      throw new IllegalArgumentException("private scalar must be in 1..q-1");
    }
    return IdentityPublicKey.fromPoint(
        new FixedPointCombMultiplier().multiply(CURVE.getG(), d).getEncoded(false));
  }

  /**
   * Returns the x coordinate of {@code scalar * point} as 32 bytes, which the caller wipes.
   *
   * @param spki the peer's public key, already validated
   */
  synchronized byte[] agree(byte[] spki) {
    if (closed) {
      throw closed();
    }
    try {
      AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
      named.init(new ECGenParameterSpec("secp256r1"));
      KeyFactory keys = KeyFactory.getInstance("EC");
      KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
      agreement.init(
          keys.generatePrivate(
              new ECPrivateKeySpec(
                  new BigInteger(1, scalar), named.getParameterSpec(ECParameterSpec.class))));
      agreement.doPhase(keys.generatePublic(new X509EncodedKeySpec(spki)), true);
      return agreement.generateSecret();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java runtime lacks ECDH on P-256", missing);
    }
  }

  @Override
  public DerivedKey secretWith(byte[] peer, byte[] salt, byte[] info) {
    point(peer);
    return derived(salt, info, agree(peer));
  }

  @Override
  DerivedKey secretWith(byte[] peer, AgreementKey also, byte[] alsoPeer, byte[] salt, byte[] info) {
    point(peer);
    point(alsoPeer);
    if (also instanceof CardAgreementKey card) {
      return derived(salt, info, agree(peer), card.agree(alsoPeer));
    }
    if (also instanceof HeapAgreementKey second) {
      return derived(salt, info, agree(peer), second.agree(alsoPeer));
    }
    throw mixed();
  }

  /** Derives a key from the concatenation of ECDH secrets, and wipes them. */
  static DerivedKey derived(byte[] salt, byte[] info, byte[]... secrets) {
    ByteBuffer agreed = ByteBuffer.allocate(secrets.length * P256.SCALAR_BYTES);
    try {
      for (byte[] secret : secrets) {
        agreed.put(secret);
        Arrays.fill(secret, (byte) 0);
      }
      return new HeapDerivedKey(Hkdf.derive(agreed.array(), salt, info));
    } finally {
      Arrays.fill(agreed.array(), (byte) 0);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    Arrays.fill(scalar, (byte) 0);
  }
}
