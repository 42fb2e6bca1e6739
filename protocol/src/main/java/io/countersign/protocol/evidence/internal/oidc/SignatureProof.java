package io.countersign.protocol.evidence.internal.oidc;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Guillou-Quisquater signature: a proof, bound to a message, that its maker knows an RSA
 * signature. It does not reveal that signature. A challenge must be below the exponent 65537, so
 * eight rounds of 16 bits give 128. The encoding is the challenges, then the responses.
 */
final class SignatureProof {
  private static final int ROUNDS = 8;
  private static final int CHALLENGE_BYTES = ROUNDS * Character.BYTES;
  private static final int EXTRA_BITS = 128;
  private static final SecureRandom RANDOM = new SecureRandom();

  private SignatureProof() {}

  /**
   * @param message must determine what the signature is of
   */
  static byte[] create(BigInteger modulus, BigInteger signature, Octets message) {
    List<BigInteger> masks =
        Stream.generate(() -> new BigInteger(modulus.bitLength() + EXTRA_BITS, RANDOM).mod(modulus))
            .limit(ROUNDS)
            .toList();
    return create(modulus, signature, message, masks);
  }

  /** A mask that is known or used twice reveals the signature. */
  static byte[] create(
      BigInteger modulus, BigInteger signature, Octets message, List<BigInteger> masks) {
    byte[] hash =
        challenges(
            modulus,
            message,
            masks.stream().map(mask -> mask.modPow(IssuerKeys.EXPONENT, modulus)).toList());
    ByteArrayOutputStream proof = new ByteArrayOutputStream();
    proof.writeBytes(hash);
    ByteBuffer challenges = ByteBuffer.wrap(hash);
    for (BigInteger mask : masks) {
      BigInteger power = signature.modPow(BigInteger.valueOf(challenges.getChar()), modulus);
      proof.writeBytes(bytes(mask.multiply(power).mod(modulus), modulus));
    }
    return proof.toByteArray();
  }

  /**
   * @param encoded the padded hash, of which the signature is the root
   */
  static boolean holds(BigInteger modulus, BigInteger encoded, Octets message, byte[] proof) {
    int size = modulus.bitLength() / Byte.SIZE;
    if (proof.length != CHALLENGE_BYTES + ROUNDS * size
        || !encoded.gcd(modulus).equals(BigInteger.ONE)) {
      return false;
    }
    BigInteger inverse = encoded.modInverse(modulus);
    ByteBuffer stated = ByteBuffer.wrap(proof, 0, CHALLENGE_BYTES);
    List<BigInteger> commitments = new ArrayList<>();
    for (int at = CHALLENGE_BYTES; at < proof.length; at += size) {
      BigInteger response = new BigInteger(1, proof, at, size);
      // Zero would answer every challenge.
      if (response.signum() == 0 || response.compareTo(modulus) >= 0) {
        return false;
      }
      BigInteger power = inverse.modPow(BigInteger.valueOf(stated.getChar()), modulus);
      commitments.add(response.modPow(IssuerKeys.EXPONENT, modulus).multiply(power).mod(modulus));
    }
    return Arrays.equals(
        challenges(modulus, message, commitments), Arrays.copyOf(proof, CHALLENGE_BYTES));
  }

  static byte[] challenges(BigInteger modulus, Octets message, List<BigInteger> commitments) {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    input.writeBytes("countersign-oidc-proof-1".getBytes(StandardCharsets.US_ASCII));
    input.writeBytes(message.sha256().toByteArray());
    input.writeBytes(bytes(modulus, modulus));
    commitments.forEach(one -> input.writeBytes(bytes(one, modulus)));
    return Arrays.copyOf(Octets.of(input.toByteArray()).sha256().toByteArray(), CHALLENGE_BYTES);
  }

  private static byte[] bytes(BigInteger value, BigInteger modulus) {
    byte[] marked = value.setBit(modulus.bitLength()).toByteArray();
    return Arrays.copyOfRange(marked, 1, marked.length);
  }
}
