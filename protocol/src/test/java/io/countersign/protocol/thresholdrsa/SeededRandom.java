package io.countersign.protocol.thresholdrsa;

import java.security.SecureRandom;
import java.util.Random;

/** A {@link SecureRandom} whose {@link #nextBytes} repeats from run to run. */
final class SeededRandom extends SecureRandom {
  private static final long serialVersionUID = 1;

  private final Random source;

  SeededRandom(long seed) {
    source = new Random(seed);
  }

  @Override
  public void nextBytes(byte[] bytes) {
    source.nextBytes(bytes);
  }
}
