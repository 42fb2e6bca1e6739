package io.countersign.deploy.bench;

import io.countersign.deploy.bench.internal.BusyCores;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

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
  private static final Duration ALL_CORES = Duration.ofSeconds(1);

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
    exponent.pow(base, modulus); // Not measured: the first call precomputes values for the modulus.
  }

  /** Takes the first sample and starts background sampling. */
  static BareExponentiation begin(SecretArithmetic engine, BigInteger modulus) {
    BareExponentiation bare = new BareExponentiation(engine, modulus);
    bare.take();
    Future<?> _ =
        bare.thread.scheduleWithFixedDelay(
            bare::takeElsewhere, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    return bare;
  }

  /**
   * Keeps every core busy with exponentiations for a moment. The ring should have no requests.
   *
   * @param nodesMillis gives the CPU time of the ring's nodes so far
   */
  static BusyCores onAllCores(
      SecretArithmetic engine, BigInteger modulus, DoubleSupplier nodesMillis)
      throws IOException, InterruptedException {
    int cores = Runtime.getRuntime().availableProcessors();
    List<BareExponentiation> all = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(cores);
    try {
      while (all.size() < cores) {
        all.add(new BareExponentiation(engine, modulus));
      }
      double nodesBefore = nodesMillis.getAsDouble();
      long begun = System.nanoTime();
      List<Callable<Integer>> loops = new ArrayList<>();
      all.forEach(bare -> loops.add(() -> bare.repeatUntil(begun + ALL_CORES.toNanos())));
      long count = 0;
      for (Future<Integer> loop : threads.invokeAll(loops)) {
        count += SigningLoad.result(loop);
      }
      return new BusyCores(
          count,
          (System.nanoTime() - begun) / 1e9,
          all.stream().mapToDouble(BareExponentiation::spentMilliseconds).sum(),
          nodesMillis.getAsDouble() - nodesBefore);
    } finally {
      threads.shutdownNow();
      all.forEach(BareExponentiation::close);
    }
  }

  private int repeatUntil(long end) {
    int count = 0;
    do {
      take();
      count++;
    } while (System.nanoTime() - end < 0);
    return count;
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

  /** Returns the CPU time of all samples so far. */
  synchronized double spentMilliseconds() {
    return nanos.stream().mapToLong(Long::longValue).sum() / 1e6;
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
