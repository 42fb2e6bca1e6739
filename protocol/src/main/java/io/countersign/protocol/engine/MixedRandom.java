package io.countersign.protocol.engine;

import java.security.SecureRandom;
import java.security.SecureRandomSpi;
import java.util.List;
import org.bouncycastle.crypto.digests.SHAKEDigest;

/**
 * A random generator to which several parties contribute: the output of a local generator XOR
 * SHAKE256 of all their seeds. It is unpredictable if the local generator is, or if any one seed is
 * secret.
 *
 * <p>Secrets: the state, on the heap; the dealing process must exit afterwards. Thread-safe.
 */
public final class MixedRandom extends SecureRandom {
  private static final long serialVersionUID = 1;

  /**
   * Creates the generator.
   *
   * @param own the local generator
   * @param seeds all of equal length; the caller wipes them
   */
  public MixedRandom(SecureRandom own, List<byte[]> seeds) {
    super(new Mixing(own, seeds), null);
  }

  private static final class Mixing extends SecureRandomSpi {
    private static final long serialVersionUID = 1;

    private final SecureRandom own;
    private final transient SHAKEDigest shake = new SHAKEDigest(256);

    Mixing(SecureRandom own, List<byte[]> seeds) {
      this.own = own;
      seeds.forEach(seed -> shake.update(seed, 0, seed.length));
    }

    @Override
    protected void engineSetSeed(byte[] seed) {
      own.setSeed(seed);
    }

    @Override
    protected synchronized void engineNextBytes(byte[] bytes) {
      byte[] mixed = new byte[bytes.length];
      shake.doOutput(mixed, 0, mixed.length);
      own.nextBytes(bytes);
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] ^= mixed[i];
      }
    }

    @Override
    protected byte[] engineGenerateSeed(int bytes) {
      byte[] seed = new byte[bytes];
      engineNextBytes(seed);
      return seed;
    }
  }
}
