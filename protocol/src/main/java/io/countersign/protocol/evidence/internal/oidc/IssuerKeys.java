package io.countersign.protocol.evidence.internal.oidc;

import java.math.BigInteger;

/** The keys with which an issuer signs tokens: RSA of 2048 to 4096 bits, with exponent 65537. */
public final class IssuerKeys {
  static final BigInteger EXPONENT = BigInteger.valueOf(65_537);

  private IssuerKeys() {}

  /** Returns true for such a key's modulus, in lower-case hex without leading zeros. */
  public static boolean isModulus(String hex) {
    return hex.length() % 2 == 0 && hex.matches("[89a-f][0-9a-f]{510,1022}[13579bdf]");
  }
}
