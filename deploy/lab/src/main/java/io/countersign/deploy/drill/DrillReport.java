package io.countersign.deploy.drill;

import io.countersign.deploy.bench.Distribution;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link HeartbeatDrill}.
 *
 * @param seed the seed of all random choices
 * @param kinds the results for each kind of trial
 * @param all the results of all trials together
 * @param disarmsBefore the number of disarms while heartbeats were still arriving; these mean that
 *     the machine was too busy for the trials' unrealistically short limits
 * @param notes the parts that were skipped, with reasons
 * @param failures the violations found; empty if the drill passed
 */
public record DrillReport(
    long seed,
    List<KindResult> kinds,
    KindResult all,
    int disarmsBefore,
    @Nullable Loss loss,
    @Nullable Cost cost,
    List<String> notes,
    List<String> failures) {
  public DrillReport {
    kinds = List.copyOf(kinds);
    notes = List.copyOf(notes);
    failures = List.copyOf(failures);
  }

  /**
   * The results of one kind of trial, in milliseconds past the limit.
   *
   * @param acted the time of each device's last action; negative is before the limit
   * @param late the number of trials that disarmed or erased late, acted past the limit or erased
   *     too early
   */
  public record KindResult(
      String kind,
      int trials,
      Distribution acted,
      Distribution disarmed,
      Distribution erased,
      int late) {
    static KindResult of(String kind, List<Trial> trials) {
      return new KindResult(
          kind,
          trials.size(),
          Distribution.of(trials.stream().map(Trial::acted).toList()),
          Distribution.of(trials.stream().flatMap(trial -> trial.disarmed().stream()).toList()),
          Distribution.of(trials.stream().flatMap(trial -> trial.erased().stream()).toList()),
          (int) trials.stream().filter(trial -> !trial.faults().isEmpty()).count());
    }
  }

  /**
   * The results for devices behind a lossy network.
   *
   * @param deviceMinutes the observation time summed over all devices
   * @param datagrams the number of heartbeat datagrams sent to them
   * @param lost the number of those dropped
   * @param longestSilenceMillis the longest time in which a device heard too few sources
   * @param falseDisarms the number of disarms, seen at the gate or in the log
   */
  public record Loss(
      int devices,
      double seconds,
      double deviceMinutes,
      long datagrams,
      long lost,
      long longestSilenceMillis,
      long falseDisarms) {}

  /**
   * The CPU cost of the guard on an idle device.
   *
   * @param percentOfCore the guarded device's CPU use minus the unguarded one's
   */
  public record Cost(
      double seconds, double guardedMillis, double unguardedMillis, double percentOfCore) {}

  /** Returns a copy with additional notes. */
  public DrillReport with(List<String> further) {
    List<String> joined = new ArrayList<>(notes);
    joined.addAll(further);
    return new DrillReport(seed, kinds, all, disarmsBefore, loss, cost, joined, failures);
  }

  /** Returns true if there were no failures. */
  public boolean isGood() {
    return failures.isEmpty();
  }
}
