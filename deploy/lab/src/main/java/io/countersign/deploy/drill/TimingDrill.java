package io.countersign.deploy.drill;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.ShareSteps;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * Whether the time of a partial signature shows its share. Rounds of four: a chance share, the same
 * again as a control, one of hardly any ones and one of nothing but ones, in an order that changes.
 * Differences within a round are compared, so that a machine whose speed changes does no harm.
 */
public final class TimingDrill {
  /** What a chance difference exceeds once in some 100,000 drills (Welch's t test). */
  static final double SUSPICIOUS = 4.5;

  private static final int LEAST_ROUNDS = 100;

  /** Rounds slower than these were disturbed. */
  private static final double QUIET_PART = 0.9;

  private static final List<String> SHARES =
      List.of("the same share", "a share of hardly any ones", "a share of ones");

  private final SecretArithmetic engine;
  private final SecureRandom random = new SecureRandom();
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /**
   * How much longer than the chance share another took.
   *
   * @param percent of a partial signature, on average
   * @param t the difference in units of its standard error
   */
  public record Difference(String share, double percent, double t) {}

  /**
   * @param differences the control first
   * @param isGood whether no other is suspicious, or none more so than the control
   */
  public record Report(
      String engine, int bits, int rounds, List<Difference> differences, boolean isGood) {
    public Report {
      differences = List.copyOf(differences);
    }
  }

  public TimingDrill(SecretArithmetic engine) {
    this.engine = engine;
  }

  /**
   * Measures for a time, and at least {@value #LEAST_ROUNDS} rounds.
   *
   * @param bits of the modulus
   */
  public Report run(int bits, Duration time) {
    List<ShareSteps> steps = steps(bits);
    try {
      List<double[]> rounds = new ArrayList<>();
      List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3));
      long end = System.nanoTime() + time.toNanos();
      while (rounds.size() < LEAST_ROUNDS || System.nanoTime() < end) {
        Collections.shuffle(order, random);
        double[] round = new double[order.size()];
        for (int which : order) {
          long before = threads.getCurrentThreadCpuTime();
          steps.get(which).partial();
          round[which] = threads.getCurrentThreadCpuTime() - before;
        }
        rounds.add(round);
      }
      return report(engine.name(), bits, rounds);
    } finally {
      steps.forEach(ShareSteps::close);
    }
  }

  private List<ShareSteps> steps(int bits) {
    BigInteger modulus;
    try (ShareSteps any = new ShareSteps(bits, engine, random)) {
      modulus = any.modulus();
    }
    byte[] chance = new byte[bits / Byte.SIZE];
    random.nextBytes(chance);
    // All equally long: how many words a share has is no secret.
    chance[0] |= (byte) 0x80;
    byte[] few = new byte[chance.length];
    few[0] = (byte) 0x80;
    few[few.length - 1] = 1;
    byte[] ones = new byte[chance.length];
    Arrays.fill(ones, (byte) 0xff);
    return List.of(chance, chance, few, ones).stream()
        .map(share -> new ShareSteps(modulus, share, engine, random))
        .toList();
  }

  /**
   * @param rounds each with the nanoseconds of the chance share and of {@link #SHARES}
   */
  static Report report(String engine, int bits, List<double[]> rounds) {
    double[] slowest =
        rounds.stream().mapToDouble(r -> Arrays.stream(r).max().orElseThrow()).sorted().toArray();
    double bound = slowest[(int) (QUIET_PART * (slowest.length - 1))];
    List<double[]> quiet =
        rounds.stream().filter(r -> Arrays.stream(r).allMatch(t -> t <= bound)).toList();
    List<Difference> differences = new ArrayList<>();
    for (int i = 0; i < SHARES.size(); i++) {
      differences.add(difference(SHARES.get(i), i + 1, quiet));
    }
    double control = Math.abs(differences.get(0).t());
    boolean isGood =
        differences.stream()
            .skip(1)
            .allMatch(d -> Math.abs(d.t()) <= Math.max(SUSPICIOUS, 2 * control));
    return new Report(engine, bits, quiet.size(), differences, isGood);
  }

  private static Difference difference(String share, int column, List<double[]> rounds) {
    int n = rounds.size();
    double usual = rounds.stream().mapToDouble(r -> r[0]).average().orElseThrow();
    double mean = rounds.stream().mapToDouble(r -> r[column] - r[0]).average().orElseThrow();
    double squares = rounds.stream().mapToDouble(r -> Math.pow(r[column] - r[0] - mean, 2)).sum();
    double error = Math.sqrt(squares / (n - 1.0) / n);
    return new Difference(share, 100 * mean / usual, error == 0 ? 0 : mean / error);
  }
}
