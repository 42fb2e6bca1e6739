package io.countersign.protocol.testing;

import io.countersign.protocol.engine.FastProvider;
import io.countersign.protocol.evidence.Jws;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Fast, insecure RSA-2048 keys for approvers' cards. The keys share primes, so anyone can factor
 * them. The first eight thousand come from stored primes and need no search.
 */
public final class InsecureCards {
  private static final BigInteger E = BigInteger.valueOf(65537);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final List<BigInteger> PRIMES = stored();
  private static int first;
  private static int second;

  private InsecureCards() {}

  /** A key that no call returned before. */
  public static synchronized KeyPair next() {
    first++;
    if (first >= second) {
      second++;
      first = 0;
    }
    while (PRIMES.size() <= second) {
      PRIMES.add(prime());
    }
    return key(PRIMES.get(first), PRIMES.get(second));
  }

  private static List<BigInteger> stored() {
    try (InputStream in = InsecureCards.class.getResourceAsStream("insecure-primes.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .map(hex -> new BigInteger(hex, 16))
          .collect(Collectors.toCollection(ArrayList::new));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static BigInteger prime() {
    BigInteger start = new BigInteger(1024, RANDOM).setBit(1023).setBit(1022);
    BigInteger prime = start.nextProbablePrime();
    return prime.mod(E).equals(BigInteger.ONE) ? prime() : prime;
  }

  /** Returns an RS256 signer, which uses native code where there is some. */
  static Jws.Signer signer(PrivateKey key) {
    return octets -> {
      try {
        Optional<Provider> fast = FastProvider.forVerification();
        Signature rs256 =
            fast.isPresent()
                ? Signature.getInstance("SHA256withRSA", fast.get())
                : Signature.getInstance("SHA256withRSA");
        rs256.initSign(key);
        rs256.update(octets);
        return rs256.sign();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("every JDK has RSA", e);
      }
    };
  }

  /** Returns the RSA key of two primes. */
  static KeyPair key(BigInteger p, BigInteger q) {
    BigInteger p1 = p.subtract(BigInteger.ONE);
    BigInteger q1 = q.subtract(BigInteger.ONE);
    BigInteger n = p.multiply(q);
    BigInteger d = E.modInverse(p1.multiply(q1));
    try {
      KeyFactory keys = KeyFactory.getInstance("RSA");
      return new KeyPair(
          keys.generatePublic(new RSAPublicKeySpec(n, E)),
          keys.generatePrivate(
              new RSAPrivateCrtKeySpec(n, E, d, p, q, d.mod(p1), d.mod(q1), q.modInverse(p))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }
}
