package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPublicKeySpec;
import java.util.List;
import java.util.Optional;

/**
 * An approver's RSA key and P-256 agreement key while a node uses them. They are generated, used
 * and wrapped in libcrypto's secure memory, and erased on close. There is no implementation on the
 * heap, where erasure could not be guaranteed.
 *
 * <p>Secrets: the private exponent and the scalar. The primes are erased after generation. Timing:
 * libcrypto's constant-time routines. Not thread-safe.
 */
public final class HeldKey implements AutoCloseable {
  private static final BigInteger EXPONENT = BigInteger.valueOf(65537);

  /** The start of a DigestInfo with SHA-256 (RFC 8017, section 9.2, note 1). */
  private static final String SHA256_INFO = "3031300d060960864801650304020105000420";

  private final RSAPublicKey publicKey;

  /** The scalar, then the private exponent at the length of the modulus. */
  private final SecureBuffer secrets;

  private HeldKey(RSAPublicKey publicKey, SecureBuffer secrets) {
    this.publicKey = publicKey;
    this.secrets = secrets;
  }

  /**
   * Checks that keys can be held on this host.
   *
   * @throws IllegalStateException with the reason, if libcrypto is not usable
   */
  public static void requireLibcrypto() {
    KeyWrap.requireLibcrypto();
  }

  /** Generates both keys. That takes about a second for 3072 bits. */
  public static HeldKey generate(int bits) {
    requireLibcrypto();
    try (BignumContext context = BignumContext.secure();
        Bignum exponent = Bignum.of(EXPONENT);
        Bignum p = Bignum.secure();
        Bignum q = Bignum.secure();
        Bignum product = Bignum.secure();
        Bignum d = Bignum.secure()) {
      while (true) {
        for (Bignum prime : List.of(p, q)) {
          Libcrypto.check(
              LibcryptoPrimes.BN_generate_prime_ex2(
                  prime.address(), bits / 2, 0, 0, 0, 0, context.address()),
              "BN_generate_prime_ex2");
        }
        multiply(product, p, q, context);
        BigInteger modulus = product.publicValue();
        Libcrypto.check(LibcryptoPrimes.BN_sub_word(p.address(), 1), "BN_sub_word");
        Libcrypto.check(LibcryptoPrimes.BN_sub_word(q.address(), 1), "BN_sub_word");
        multiply(product, p, q, context);
        long inverse =
            LibcryptoPrimes.BN_mod_inverse(
                d.address(), exponent.address(), product.address(), context.address());
        if (inverse != 0 && modulus.bitLength() == bits) {
          return withScalar(modulus, d);
        }
        LibcryptoNumbers.ERR_clear_error();
      }
    }
  }

  private static void multiply(Bignum product, Bignum a, Bignum b, BignumContext context) {
    Libcrypto.check(
        LibcryptoNumbers.BN_mul(product.address(), a.address(), b.address(), context.address()),
        "BN_mul");
  }

  private static HeldKey withScalar(BigInteger modulus, Bignum d) {
    RSAPublicKey key;
    try {
      key =
          (RSAPublicKey)
              KeyFactory.getInstance("RSA").generatePublic(new RSAPublicKeySpec(modulus, EXPONENT));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks RSA", e);
    }
    SecureBuffer secrets = new SecureBuffer(P256.SCALAR_BYTES + length(key));
    d.writeTo(secrets, P256.SCALAR_BYTES, length(key));
    while (true) {
      Libcrypto.check(
          LibcryptoNumbers.RAND_priv_bytes(secrets.address(), P256.SCALAR_BYTES),
          "RAND_priv_bytes");
      try (Bignum scalar = Bignum.of(secrets, 0, P256.SCALAR_BYTES)) {
        if (NativeP256.INSTANCE.isScalar(scalar)) {
          return new HeldKey(key, secrets);
        }
      }
    }
  }

  /** Opens what {@link #wrap} returned; empty for another key or context, or if it is damaged. */
  public static Optional<HeldKey> unwrap(
      DerivedKey with, Octets context, Octets wrapped, RSAPublicKey publicKey) {
    return KeyWrap.unwrap(
            with, bound(context, publicKey), wrapped, P256.SCALAR_BYTES + length(publicKey))
        .map(secrets -> new HeldKey(publicKey, secrets));
  }

  /** Encrypts both private keys, bound to the context and the RSA public key. */
  public Octets wrap(DerivedKey with, Octets context) {
    return KeyWrap.wrap(with, bound(context, publicKey), secrets);
  }

  private static Octets bound(Octets context, RSAPublicKey key) {
    return new Enc().octets(context).octets(key.getEncoded()).sha256();
  }

  private static int length(RSAPublicKey key) {
    return Operands.bytes(key.getModulus().bitLength());
  }

  public RSAPublicKey publicKey() {
    return publicKey;
  }

  /** Computes the public agreement key from the private one, as SubjectPublicKeyInfo. */
  public Octets agreementKey() {
    try (OpensslAgreementKey key = agreement()) {
      return Octets.of(key.spki());
    }
  }

  /**
   * Signs with RSASSA-PKCS1-v1_5 and SHA-256.
   *
   * @throws IllegalStateException if the signature does not verify under the public key
   */
  public byte[] sign(byte[] message) {
    String info = "00" + SHA256_INFO + Octets.of(message).sha256().hex();
    int length = length(publicKey);
    BigInteger padded =
        new BigInteger("01" + "ff".repeat(length - 2 - info.length() / 2) + info, 16);
    BigInteger modulus = publicKey.getModulus();
    try (Bignum d = Bignum.of(secrets, P256.SCALAR_BYTES, length)) {
      BigInteger signature = new Montgomery(modulus).secretPower(padded, d);
      if (!signature.modPow(publicKey.getPublicExponent(), modulus).equals(padded)) {
        throw new IllegalStateException("the held key's signature does not verify");
      }
      return UnsignedBytes.fixed(signature, length);
    }
  }

  /**
   * Returns the raw ECDH secret, which the caller wipes.
   *
   * @param peer SubjectPublicKeyInfo
   * @throws IllegalArgumentException if it is not a point on P-256
   */
  public byte[] agree(byte[] peer) {
    byte[] point = AgreementKey.point(peer);
    try (OpensslAgreementKey key = agreement();
        SecureBuffer agreed = new SecureBuffer(P256.SCALAR_BYTES)) {
      key.agree(point, agreed, 0);
      return agreed.publicBytes(0, P256.SCALAR_BYTES);
    }
  }

  private OpensslAgreementKey agreement() {
    try (Bignum scalar = Bignum.of(secrets, 0, P256.SCALAR_BYTES)) {
      return new OpensslAgreementKey(scalar);
    }
  }

  /** Erases both keys. Idempotent. */
  @Override
  public void close() {
    secrets.close();
  }

  @Override
  public String toString() {
    return "HeldKey[redacted]";
  }
}
