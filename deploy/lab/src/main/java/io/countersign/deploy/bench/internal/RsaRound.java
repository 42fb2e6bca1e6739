package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A run of RSA signatures, beside the exponentiations that they need.
 *
 * @param threshold the exponentiations of one signature
 * @param cores measured just before and just after the run
 * @param sampledMillis the CPU time of one exponentiation, as sampled during the run
 * @param samplingMillis the CPU time of that sampling per signature, which the clients' includes
 */
public record RsaRound(
    RateRound run, int threshold, BusyCores cores, double sampledMillis, double samplingMillis) {

  public double ofBound() {
    return run.rate() / cores.bound(threshold);
  }

  /** Returns the exponentiations' share of the CPU time of all nodes and clients. */
  public double share() {
    return share(cores.eachMillis());
  }

  private double share(double eachMillis) {
    return threshold * eachMillis / (run.cpuMillis() - samplingMillis);
  }

  /** Returns the median rate as a ratio to the bound. */
  public static Row rateRow(Goal goal, String what, List<RsaRound> rounds) {
    Spread ratio = Spread.of(rounds, RsaRound::ofBound);
    Spread rate = Spread.of(rounds, round -> round.run.rate());
    Spread bound = Spread.of(rounds, round -> round.cores.bound(round.threshold));
    List<RsaRound> sorted =
        rounds.stream().sorted(Comparator.comparingDouble(RsaRound::ofBound)).toList();
    return goal.row(
        what + " / what the exponentiations allow",
        ratio.median(),
        String.format(
            Locale.ROOT,
            "%s; %.1f per second, %s; bound %.1f, %s; %d turned away as Busy in all; %s",
            ratio.range(),
            rate.median(),
            rate.range(),
            bound.median(),
            bound.range(),
            rounds.stream().mapToLong(round -> round.run.busy()).sum(),
            sorted.get((sorted.size() - 1) / 2).run.cpu()));
  }

  /** As {@link #rateRow}, for batches of so many files. */
  public static Row batchRow(int files, List<RsaRound> batches) {
    return rateRow(Goal.BATCH, "a batch of " + files + " files, approved once", batches);
  }

  /** Compares the median rates of batches on either side of a refresh. */
  public static Row refreshRow(List<RsaRound> before, List<RsaRound> after) {
    Spread was = Spread.of(before, round -> round.run.rate());
    Spread is = Spread.of(after, round -> round.run.rate());
    return Goal.REFRESHED_TO_BATCH.row(
        "rate of a batch after a refresh / that before",
        is.median() / was.median(),
        String.format(
            Locale.ROOT,
            "%.1f per second, %s; before %.1f, %s; CPU per signature %.1f ms, before %.1f",
            is.median(),
            is.range(),
            was.median(),
            was.range(),
            Spread.of(after, round -> round.run.cpuMillis()).median(),
            Spread.of(before, round -> round.run.cpuMillis()).median()));
  }

  /** Returns the median {@link #share()} of batches. */
  public static Row shareRow(List<RsaRound> batches) {
    return Goal.ARITHMETIC.row(
        "arithmetic's share of all CPU in a batch",
        Spread.of(batches, RsaRound::share).median(),
        shareDetail(batches));
  }

  private static String shareDetail(List<RsaRound> rounds) {
    Spread each = Spread.of(rounds, round -> round.cores.eachMillis());
    Spread sampled = Spread.of(rounds, round -> round.share(round.sampledMillis));
    return String.format(
        Locale.ROOT,
        "%s; an exponentiation with all cores busy %.2f ms, %s; by the samples during the run the"
            + " share is %.2f, %s",
        Spread.of(rounds, RsaRound::share).range(),
        each.median(),
        each.range(),
        sampled.median(),
        sampled.range());
  }
}
