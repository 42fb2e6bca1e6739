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
 * Tests whether the time to compute a partial signature leaks the share. Each round times four
 * shares in random order: a random one, the same again as a control, one with almost no 1 bits and
 * one with only 1 bits. Only differences within a round are compared, which cancels changes in
 * machine speed.
 */
public final class TimingDrill {
  /** The t statistic that chance alone exceeds about once in 100,000 drills (Welch's t-test). */
  static final double SUSPICIOUS = 4.5;

  private static final int LEAST_ROUNDS = 100;

  /** The fraction of rounds kept; the slowest are discarded as noise. */
  private static final double QUIET_PART = 0.9;

  private static final List<String> SHARES =
      List.of("the same share", "a share of hardly any ones", "a share of ones");

  private final SecretArithmetic engine;
  private final SecureRandom random = new SecureRandom();
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /**
   * The extra time that a share took compared with the random share.
   *
   * @param percent the mean difference, in percent of a partial signature's time
   * @param t the difference in units of its standard error
   */
  public record Difference(String share, double percent, double t) {}

  /**
   * The result of the drill.
   *
   * @param differences one for each share, the control first
   * @param isGood true if no difference is both significant and more than twice the control's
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
   * Measures for the given time, and for at least {@value #LEAST_ROUNDS} rounds.
   *
   * @param bits the modulus size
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
    // Give all shares the same length, which is not secret.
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
   * Evaluates rounds, each holding the nanoseconds of the random share and then of {@link #SHARES}.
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
