package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.BigEndian;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.ECAlgorithms;
import org.bouncycastle.math.ec.ECPoint;

/**
 * An engine's secret integer used as a P-256 scalar, modulo the group order q: ECDH, and proofs
 * that points are this multiple of their bases (Schnorr for one base, Chaum-Pedersen for two).
 * Points are uncompressed.
 *
 * <p>Secrets: the scalar and the proofs' nonces, inside the engine. Timing: libcrypto's with the
 * openssl engine; with the others the steps are fixed, but their field arithmetic branches.
 */
final class SecretScalar {
  /** 128 bits more than q has, so that the remainder modulo q is uniform. */
  static final int BITS = 384;

  /** A proof is its challenge and its response. */
  static final int PROOF_BYTES = 2 * P256.SCALAR_BYTES;

  private static final X9ECParameters CURVE = CustomNamedCurves.getByName("secp256r1");

  private SecretScalar() {}

  /** Returns the base point. */
  static byte[] generator() {
    return CURVE.getG().getEncoded(false);
  }

  /** Generates a scalar, which the caller closes. */
  static SecretInteger generate(SecretArithmetic engine) {
    // A nonce is hashed from fresh random bytes, whatever share it is given.
    try (SecretInteger none = engine.load(new byte[1], 1)) {
      return engine.nonce(none, new byte[1], BITS);
    }
  }

  /** Returns {@code scalar * point}, which becomes public. */
  static byte[] times(SecretInteger scalar, byte[] point) {
    if (scalar instanceof OpensslSecret secure && LibcryptoAgreement.USABLE) {
      try (Bignum reduced = reduced(secure)) {
        return NativeP256.INSTANCE.publicMultiple(reduced, point);
      }
    }
    return ECAlgorithms.multiplySecret(decode(point), onHeap(scalar)).getEncoded(false);
  }

  /** Returns the scalar as a key for ECDH, which the caller closes. */
  static AgreementKey agreementKey(SecretInteger scalar) {
    if (scalar instanceof OpensslSecret secure && LibcryptoAgreement.USABLE) {
      try (Bignum reduced = reduced(secure)) {
        return new OpensslAgreementKey(reduced);
      }
    }
    byte[] bytes = UnsignedBytes.fixed(onHeap(scalar), P256.SCALAR_BYTES);
    try {
      return new HeapAgreementKey(bytes);
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  private static Bignum reduced(OpensslSecret scalar) {
    try (SecureBuffer bytes = scalar.bytes();
        Bignum number = Bignum.of(bytes)) {
      return NativeP256.INSTANCE.reduced(number);
    }
  }

  private static BigInteger onHeap(SecretInteger scalar) {
    byte[] bytes = SecretSealing.onHeap(scalar);
    try {
      return new BigInteger(1, bytes).mod(P256.Q);
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /** Proves knowledge of the scalar that takes each base to its multiple, bound to a context. */
  static byte[] prove(
      SecretInteger scalar,
      List<byte[]> bases,
      List<byte[]> multiples,
      byte[] context,
      SecretArithmetic engine) {
    Enc statement = statement(bases, multiples, context);
    try (SecretInteger nonce =
        engine.nonce(
            scalar, statement.toOctets().toByteArray(), BITS + ProofOfCorrectness.SLACK_BITS)) {
      bases.forEach(base -> statement.octets(times(nonce, base)));
      byte[] c = statement.sha256().toByteArray();
      BigInteger z = scalar.multiplyAdd(BigEndian.decode(c), nonce).mod(P256.Q);
      return ByteBuffer.allocate(PROOF_BYTES)
          .put(c)
          .put(BigEndian.encode(z, P256.SCALAR_BYTES))
          .array();
    }
  }

  /** Returns true if all points are on the curve and the proof of {@link #prove} holds. */
  static boolean verifies(
      byte[] proof, List<byte[]> bases, List<byte[]> multiples, byte[] context) {
    byte[] c = Arrays.copyOf(proof, P256.SCALAR_BYTES);
    BigInteger z = new BigInteger(1, proof, P256.SCALAR_BYTES, P256.SCALAR_BYTES);
    BigInteger minusC = BigEndian.decode(c).negate().mod(P256.Q);
    Enc statement = statement(bases, multiples, context);
    try {
      for (int i = 0; i < bases.size(); i++) {
        ECPoint commitment =
            ECAlgorithms.sumOfTwoMultiplies(
                decode(bases.get(i)), z, decode(multiples.get(i)), minusC);
        statement.octets(commitment.getEncoded(false));
      }
    } catch (IllegalArgumentException offCurve) {
      return false;
    }
    return z.compareTo(P256.Q) < 0 && Arrays.equals(c, statement.sha256().toByteArray());
  }

  private static Enc statement(List<byte[]> bases, List<byte[]> multiples, byte[] context) {
    Enc statement = new Enc().text("countersign/p256-proof").octets(context).number(bases.size());
    bases.forEach(statement::octets);
    multiples.forEach(statement::octets);
    return statement;
  }

  /** Accepts only the uncompressed form of a point on the curve. */
  private static ECPoint decode(byte[] point) {
    return CURVE.getCurve().decodePoint(IdentityPublicKey.fromPoint(point).point());
  }
}
