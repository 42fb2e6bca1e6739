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
 * The baseline for all cost ratios: the CPU time of one exponentiation modulo a ring key's modulus,
 * with a random exponent of the same length.
 *
 * <p>Sampled in the background four times a second until closed, alongside the workload. A shared
 * machine's speed can change by half between seconds, so a baseline taken at another time says
 * little. Call from one thread.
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

  /** Takes the first sample and starts background sampling. */
  static BareExponentiation begin(SecretArithmetic engine, BigInteger modulus) {
    BareExponentiation bare = new BareExponentiation(engine, modulus);
    bare.exponent.pow(
        bare.base, modulus); // Not measured: the first call precomputes values for the modulus.
    bare.take();
    Future<?> unused =
        bare.thread.scheduleWithFixedDelay(
            bare::takeElsewhere, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    return bare;
  }

  /**
   * Samples on a new thread, because a thread stays on its core and virtual cores differ in speed.
   */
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

  /** Returns the mean of the samples so far, in milliseconds. */
  synchronized double milliseconds() {
    return mean(nanos) / 1e6;
  }

  /**
   * Returns the harmonic mean. Samples are evenly spaced in time, but a ring does more of its work
   * while the machine is fast, so the arithmetic mean would flatter every ratio.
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
