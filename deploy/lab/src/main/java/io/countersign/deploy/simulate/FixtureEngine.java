package io.countersign.deploy.simulate;

import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * An engine that knows the factors of the {@link FixtureRing}'s moduli. It gives the same powers as
 * a real engine in a quarter of the time, and protects nothing. Thread-safe.
 */
final class FixtureEngine implements SecretArithmetic {
  static final FixtureEngine INSTANCE = new FixtureEngine();

  /** One prime of each modulus of the known ring, in hex. */
  private static final String FILE = "known-factors.txt";

  private final Map<BigInteger, Factors> known = new HashMap<>();

  /** The primes of a modulus, and the inverse of q modulo p. */
  private record Factors(BigInteger p, BigInteger q, BigInteger inverse) {
    /** Raises a unit to a power, by the Chinese remainder theorem. */
    BigInteger pow(BigInteger base, BigInteger exponent) {
      BigInteger modQ = pow(base, exponent, q);
      return pow(base, exponent, p).subtract(modQ).multiply(inverse).mod(p).multiply(q).add(modQ);
    }

    private static BigInteger pow(BigInteger base, BigInteger exponent, BigInteger prime) {
      return Engines.best().powPublic(base, exponent.mod(prime.subtract(BigInteger.ONE)), prime);
    }

    boolean isUnit(BigInteger value) {
      return value.mod(p).signum() != 0 && value.mod(q).signum() != 0;
    }
  }

  private FixtureEngine() {
    try (InputStream file = FixtureEngine.class.getResourceAsStream(FILE)) {
      for (String line :
          new String(file.readAllBytes(), StandardCharsets.US_ASCII).lines().toList()) {
        BigInteger p = new BigInteger(line, 16);
        for (Ring.KeySet key : FixtureRing.get().ring().keys()) {
          BigInteger modulus = key.publicKey().getModulus();
          if (modulus.mod(p).signum() == 0) {
            BigInteger q = modulus.divide(p);
            known.put(modulus, new Factors(p, q, q.modInverse(p)));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(FILE + " cannot be read", e);
    }
  }

  /** Returns an open vault with a device's shares in this engine. */
  ShareVault vault(FixtureRing ring, String device) {
    return ShareVault.dealt(ring.ring(), device, sharing -> ring.share(device, sharing), this);
  }

  @Override
  public String name() {
    return "fixture";
  }

  /** Claims constant time, so that devices take the same path as with libcrypto. */
  @Override
  public boolean constantTime() {
    return true;
  }

  @Override
  public boolean eraseGuarantee() {
    return false;
  }

  @Override
  public SecretInteger load(byte[] magnitude, int bits) {
    return new Value(new BigInteger(1, magnitude), bits);
  }

  @Override
  public SecretInteger nonce(SecretInteger share, byte[] statement, int bits) {
    long seed = Arrays.hashCode(statement) ^ ((Value) share).get().longValue();
    return new Value(new BigInteger(bits, new Random(seed)), bits);
  }

  @Override
  public BigInteger powPublic(BigInteger base, BigInteger exponent, BigInteger modulus) {
    Factors factors = known.get(modulus);
    return factors != null && exponent.bitLength() > modulus.bitLength() / 4 && factors.isUnit(base)
        ? factors.pow(base, exponent)
        : Engines.best().powPublic(base, exponent, modulus);
  }

  private final class Value implements SecretInteger {
    private final BigInteger value;
    private final int bits;
    private volatile boolean closed;

    Value(BigInteger value, int bits) {
      this.value = value;
      this.bits = bits;
    }

    /** Fails like a real secret if a device uses a share that it has erased. */
    BigInteger get() {
      if (closed) {
        throw new IllegalStateException("the secret was closed");
      }
      return value;
    }

    @Override
    public int bits() {
      return bits;
    }

    @Override
    public BigInteger pow(BigInteger base, BigInteger modulus) {
      return powPublic(base, get(), modulus);
    }

    @Override
    public SecretInteger blend(SecretInteger factor, SecretInteger addend) {
      BigInteger sum = multiplyAdd(((Value) factor).get(), addend);
      return new Value(sum, sum.bitLength());
    }

    @Override
    public BigInteger multiplyAdd(BigInteger c, SecretInteger nonce) {
      return get().multiply(c).add(((Value) nonce).get());
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
