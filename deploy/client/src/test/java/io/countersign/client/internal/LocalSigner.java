package io.countersign.client.internal;

import io.countersign.client.ToBeSigned;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.util.BigIntegers;

/** A local RSA key in place of a ring. The same seed gives the same key. */
public final class LocalSigner implements Signer {
  /** A key for every purpose, shared because making one is slow. */
  public static final LocalSigner MAIN = new LocalSigner(1);

  private final KeyPair pair;

  public LocalSigner(long seed) {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(seed);
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048, random);
      pair = generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public RSAPrivateKey privateKey() {
    return (RSAPrivateKey) pair.getPrivate();
  }

  @Override
  public SigningKey key() {
    return new SigningKey(
        "main",
        (RSAPublicKey) pair.getPublic(),
        List.of("document", "x509", "crl", "ocsp", "csr", "cms", "jws", "timestamp"),
        Instant.parse("2024-01-01T00:00:00Z"));
  }

  @Override
  public Octets sign(ToBeSigned toBeSigned) {
    SignatureAlgorithm algorithm = toBeSigned.algorithm();
    BigInteger modulus = privateKey().getModulus();
    Octets salt = Octets.of(new byte[algorithm.saltLength()]);
    BigInteger message =
        new BigInteger(
            1, algorithm.encode(toBeSigned.digest(), salt, modulus).octets().toByteArray());
    return Octets.of(
        BigIntegers.asUnsignedByteArray(
            256, message.modPow(privateKey().getPrivateExponent(), modulus)));
  }
}
