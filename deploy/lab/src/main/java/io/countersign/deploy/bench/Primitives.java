package io.countersign.deploy.bench;

import io.countersign.deploy.bench.internal.Goal;
import io.countersign.protocol.engine.Yardstick;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.ShareSteps;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Measures a device's arithmetic as ratios to one bare constant-time exponentiation. The steps are
 * interleaved and the minimum CPU time of each counts, because noise on a shared machine only adds
 * time.
 */
public final class Primitives {
  private static final int WARM_UP_BITS = 512;
  private static final int WARM_UP_ROUNDS = 3_000;

  private final SecretArithmetic engine;
  private final SecureRandom random = new SecureRandom();
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /** Creates a benchmark of one engine. The baseline always uses libcrypto. */
  public Primitives(SecretArithmetic engine) {
    this.engine = engine;
  }

  /** Warms up the JIT compiler with small numbers, which take the same code paths as large ones. */
  public void warmUp() {
    try (ShareSteps steps = new ShareSteps(WARM_UP_BITS, engine, random)) {
      List<Runnable> all = steps(steps);
      for (int round = 0; round < WARM_UP_ROUNDS; round++) {
        all.forEach(Runnable::run);
      }
    }
  }

  private static List<Runnable> steps(ShareSteps steps) {
    return List.of(steps::partial, steps::prepare, steps::proof, steps::verification);
  }

  /**
   * The CPU time of each step in milliseconds.
   *
   * @param bare one libcrypto exponentiation with all operands already in native memory
   * @param partial computing a partial signature from the encoded message
   * @param prepare the precomputation for a proof
   * @param proof computing a proof, excluding the device's own verification of it
   */
  public record Costs(
      double bare, double partial, double prepare, double proof, double verification) {}

  /**
   * Measures one modulus size and compares the results with their targets.
   *
   * @param rounds the number of times each step is run
   * @throws IllegalStateException if this host has no libcrypto for the baseline
   */
  public List<Row> measure(int bits, int rounds) {
    return rows(bits, costs(bits, rounds));
  }

  /** Measures one modulus size like {@link #measure}, but returns the raw times. */
  public Costs costs(int bits, int rounds) {
    try (ShareSteps steps = new ShareSteps(bits, engine, random);
        Yardstick bare =
            Yardstick.of(steps.modulus(), random)
                .orElseThrow(() ->
                    new IllegalStateException(
                        "libcrypto is not installed, and the benchmark needs it as its"
                            + " baseline"))) {
      List<Runnable> all = steps(steps);
      double[] least = new double[all.size()];
      Arrays.fill(least, Double.MAX_VALUE);
      double yardstick = Double.MAX_VALUE;
      for (int round = 0; round < rounds; round++) {
        for (int i = 0; i < least.length; i++) {
          yardstick = Math.min(yardstick, milliseconds(bare::run));
          least[i] = Math.min(least[i], milliseconds(all.get(i)));
        }
      }
      return new Costs(yardstick, least[0], least[1], least[2], least[3]);
    }
  }

  private double milliseconds(Runnable step) {
    long before = threads.getCurrentThreadCpuTime();
    step.run();
    return (threads.getCurrentThreadCpuTime() - before) / 1e6;
  }

  private List<Row> rows(int bits, Costs costs) {
    double bare = costs.bare();
    String of = ", RSA-" + bits;
    return List.of(
        row("partial signature" + of, costs.partial(), bare, Goal.PARTIAL, ""),
        row(
            "proof" + of,
            costs.proof(),
            bare,
            Goal.PROOF,
            String.format(
                Locale.ROOT,
                "; precomputing its nonce takes %.2f while the device is idle; the device verifies"
                    + " the proof before sending it",
                costs.prepare() / bare)),
        row(
            "verification of a proof" + of,
            costs.verification(),
            bare,
            Goal.PROOF_VERIFICATION,
            ""));
  }

  private Row row(String name, double spent, double bare, Goal goal, String more) {
    return goal.row(
        name + " / bare exponentiation",
        spent / bare,
        String.format(
            Locale.ROOT, "%.2f ms, bare %.2f ms, %s%s", spent, bare, engine.name(), more));
  }
}
