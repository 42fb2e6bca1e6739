package io.countersign.protocol.engine;

import java.math.BigInteger;

/**
 * An engine that uses only BigInteger, for hosts without native code.
 *
 * <p>Timing: depends on the secret. Callers blind the bases of partial signatures, but proofs and
 * the share check at start-up are not blinded. Secrets: each exponentiation leaves copies on the
 * heap until garbage collection.
 */
final class JavaEngine extends HeapEngine {
  static final String NAME = "java";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean constantTime() {
    return false;
  }

  @Override
  BigInteger power(BigInteger base, BigInteger exponent, BigInteger modulus) {
    return base.modPow(exponent, modulus);
  }
}
