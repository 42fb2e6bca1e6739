package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Digests;
import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/**
 * An identity signer that uses BouncyCastle, for hosts without libcrypto. Secrets: the scalar is
 * wiped on close, but each signature copies it into a BigInteger, so erasure is not guaranteed.
 */
final class HeapIdentitySigner implements IdentitySigner {
  private static final X9ECParameters CURVE = CustomNamedCurves.getByName("secp256r1");
  private static final ECDomainParameters DOMAIN = new ECDomainParameters(CURVE);

  private final byte[] scalar;
  private final IdentityPublicKey publicKey;
  private boolean closed;

  /**
   * Copies a private scalar; the caller wipes the array.
   *
   * @throws IllegalArgumentException if it is not in 1..q-1
   */
  HeapIdentitySigner(byte[] scalar) {
    BigInteger d = new BigInteger(1, scalar);
    if (!P256.isScalar(d)) {
      throw new IllegalArgumentException("private scalar must be in 1..q-1");
    }
    this.scalar = scalar.clone();
    this.publicKey =
        IdentityPublicKey.fromPoint(
            new FixedPointCombMultiplier().multiply(DOMAIN.getG(), d).getEncoded(false));
  }

  @Override
  public IdentityPublicKey publicKey() {
    return publicKey;
  }

  @Override
  public synchronized byte[] sign(byte[] message) {
    if (closed) {
      throw new IllegalStateException("identity signer was closed");
    }
    ECDSASigner signer = new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest()));
    signer.init(true, new ECPrivateKeyParameters(new BigInteger(1, scalar), DOMAIN));
    BigInteger[] rs = signer.generateSignature(Digests.sha256(message));
    byte[] signature = Arrays.copyOf(UnsignedBytes.fixed(rs[0], 32), P256.SIGNATURE_BYTES);
    System.arraycopy(UnsignedBytes.fixed(rs[1], 32), 0, signature, 32, P256.SCALAR_BYTES);
    return signature;
  }

  @Override
  public synchronized void close() {
    closed = true;
    Arrays.fill(scalar, (byte) 0);
  }

  @Override
  public String toString() {
    return "IdentitySigner[" + publicKey.serial() + ", redacted]";
  }
}
