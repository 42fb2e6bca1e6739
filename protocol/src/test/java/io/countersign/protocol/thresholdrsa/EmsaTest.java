package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests both message encodings at the limits of their length (RFC 8017, section 9). */
class EmsaTest {
  private static final SignatureAlgorithm PKCS1 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final SignatureAlgorithm PSS = SignatureAlgorithm.RSASSA_PSS_SHA256;

  private final byte[] hash = Octets.EMPTY.sha256().toByteArray();
  private final byte[] salt = new byte[32];

  @Test
  void pkcs1NeedsEightBytesOfPadding() {
    // The DigestInfo of SHA-256 has 51 bytes.
    assertThat(Octets.of(Emsa.pkcs1(PKCS1, hash, 62)).hex())
        .startsWith("0001ffffffffffffffff003031");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Emsa.pkcs1(PKCS1, hash, 61))
        .withMessageEndingWith("does not fit into 61 bytes");
  }

  @Test
  void pssNeedsTwoBytesBesidesHashAndSalt() {
    byte[] shortest = Emsa.pss(PSS, hash, salt, 8 * 66);

    assertThat(Emsa.pssVerify(PSS, hash, shortest, 8 * 66)).isTrue();
    assertThat(Emsa.pssVerify(PSS, hash, Arrays.copyOfRange(shortest, 1, 66), 8 * 65)).isFalse();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Emsa.pss(PSS, hash, salt, 8 * 65))
        .withMessageEndingWith("does not fit into 65 bytes");
  }

  /** With a modulus of 8k + 1 bits, the encoded message is one byte shorter than the signature. */
  @Test
  void aPssMessageMayFillItsBytesButNotExceedThem() {
    BigInteger full = BigInteger.ZERO;
    for (int i = 0; i < 64 && !full.testBit(1023); i++) {
      salt[0] = (byte) i;
      full = BigEndian.decode(Emsa.pss(PSS, hash, salt, 1024));
    }

    assertThat(full.bitLength()).isEqualTo(1024);
    assertThat(verifiesWith1025Bits(full)).isTrue();
    assertThat(verifiesWith1025Bits(full.setBit(1024))).isFalse();
  }

  /** Verifies with exponent 1, for which a message is its own signature. */
  private boolean verifiesWith1025Bits(BigInteger message) {
    BigInteger n = BigInteger.ONE.shiftLeft(1025).subtract(BigInteger.ONE);
    return SignatureVerifier.verify(
        n, BigInteger.ONE, PSS, Octets.of(hash), Octets.of(BigEndian.encode(message, 129)));
  }
}
