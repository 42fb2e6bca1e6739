package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.spec.RSAPrivateCrtKeySpec;

/**
 * Publicly known keys for import tests. Like those of other programs, their primes are not safe
 * primes.
 */
public final class InsecureExistingKeys {
  private static final BigInteger E = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT);

  private InsecureExistingKeys() {}

  /** 2048 bits, both primes 3 modulo 4. */
  public static RSAPrivateCrtKeySpec blum() {
    return key(
        number(
            "cbc0bba0fb81fad9dd8ede7c5f53ce2eb1466975343405b6ec9899cbb30fc2335c8e9e438226bfa7"
                + "e5cb53f9517e4f3982242965fdcad38f3194f0c765129ebcc8f06ee9c7582891e9c57edf20b91d14"
                + "fa07016272a9c944c19463b3d654c121746d09017132439a2b7425123267fb2b7f6553e7b4cb0ea4"
                + "e714f9db5bc41b3b"),
        number(
            "cbacb13bb04771a268320eee109a3077746170141eb89f8159c48395718691b4dce4eebbc0663908"
                + "53e2fbeef8b81b726c88f4d4fa15148bf9dc801e168478f6f055a493c5debfd0db6d7d988faa4dfd"
                + "b41df03844b927463ee3a9c7e8d52319d7a873480cebe0cdc675f019a6d11e7fc0bab305b1f01ca3"
                + "41a3caa16b9338f3"));
  }

  /** 2048 bits, p = 1 modulo 4 and p = 1 modulo 3, q = 3 modulo 4. */
  public static RSAPrivateCrtKeySpec plain() {
    return key(
        number(
            "e785dde0ee9009124046a17cbc2b09699118b4902d8e9385940a642c5409acab31be1da5322038e5"
                + "f1687311d8dad773e55f27a4a3a22f1a21c08b61daa1a87cb0c413ed76f8e5f198ea6d9ccb6beb2a"
                + "7a1bbb5dbb071a1dfe53c03570f9b5203957fb640144ee7f57cbaa5e689e546d1c0bbbf60a0d1de2"
                + "8856eeb6f58bb519"),
        number(
            "f77c9d410a9da946722a5264eec8ff64fc24d60c5d1af7a3c7793a06951041cbbf2be4124369e22a"
                + "ed6b2027f653082a10b424866880390fd4931b06d323cf04aa95d1961bf48de58646c8fedc170356"
                + "6d53f6635d7ef30e536f17a483f6c65a4cc119a5b6826a9bacf5207ab258bbde5c9f0f3d83199c44"
                + "ac647c6b2bc8a987"));
  }

  /** A 2048-bit key that is valid except that one of its factors is composite. */
  public static RSAPrivateCrtKeySpec composite() {
    RSAPrivateCrtKeySpec good = blum();
    return key(good.getPrimeQ().add(BigInteger.TWO), good.getPrimeP());
  }

  /** The key of two primes with e = 65537, all numbers as they must be. */
  static RSAPrivateCrtKeySpec key(BigInteger p, BigInteger q) {
    return key(E, p, q);
  }

  static RSAPrivateCrtKeySpec key(BigInteger e, BigInteger p, BigInteger q) {
    BigInteger p1 = p.subtract(BigInteger.ONE);
    BigInteger q1 = q.subtract(BigInteger.ONE);
    BigInteger d = e.modInverse(p1.multiply(q1));
    return new RSAPrivateCrtKeySpec(
        p.multiply(q), e, d, p, q, d.mod(p1), d.mod(q1), q.modInverse(p));
  }

  private static BigInteger number(String hex) {
    return new BigInteger(hex, 16);
  }
}
