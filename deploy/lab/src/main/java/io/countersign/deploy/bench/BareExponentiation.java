package io.countersign.deploy.bench;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * CPU time of one exponentiation with a random exponent as long as the modulus, under a key of the
 * ring: the yardstick of all costs. It is taken four times a second for as long as this is open,
 * beside what is measured: a shared machine changes its speed by half from one second to the next,
 * so a yardstick of another moment says little. Thread: one, and its own.
 */
final class BareExponentiation implements AutoCloseable {
  private static final long PAUSE_MILLIS = 250;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final List<Long> nanos = new ArrayList<>();
  private final BigInteger modulus;
  private final BigInteger base;
  private final SecretInteger exponent;
  private boolean closed;

  private BareExponentiation(SecretArithmetic engine, BigInteger modulus) {
    SecureRandom random = new SecureRandom();
    int bits = modulus.bitLength();
    this.modulus = modulus;
    this.base = new BigInteger(bits - 8, random).setBit(1);
    this.exponent = engine.load(new BigInteger(bits - 1, random).toByteArray(), bits);
  }

  /** Begins to take it. */
  static BareExponentiation begin(SecretArithmetic engine, BigInteger modulus) {
    BareExponentiation bare = new BareExponentiation(engine, modulus);
    bare.exponent.pow(bare.base, modulus); // The first prepares the modulus.
    bare.take();
    Future<?> unused =
        bare.thread.scheduleWithFixedDelay(
            bare::takeElsewhere, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    return bare;
  }

  /** A thread keeps to its core, and virtual cores differ in speed. */
  private void takeElsewhere() {
    new Thread(this::take, "yardstick").start();
  }

  private synchronized void take() {
    if (!closed) {
      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadCpuTime();
      exponent.pow(base, modulus);
      nanos.add(threads.getCurrentThreadCpuTime() - before);
    }
  }

  /** The mean so far, in milliseconds. */
  synchronized double milliseconds() {
    return mean(nanos) / 1e6;
  }

  /**
   * Harmonic. Samples are even in time, and a ring does more of its work while the machine is
   * quick: the plain mean would make every ratio look better than it is.
   */
  static double mean(List<Long> times) {
    return times.size() / times.stream().mapToDouble(time -> 1.0 / time).sum();
  }

  @Override
  public synchronized void close() {
    closed = true;
    thread.shutdown();
    exponent.close();
  }
}
