package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Hedges against an unusually slow device. If it is the last signer that an attempt waits for, the
 * agents of other devices are asked, and a new attempt starts as soon as t other devices are ready.
 * Until then the slow device may still reply. A request hedges at most once; {@link Attempts#watch}
 * handles missed deadlines.
 */
final class Hedging {
  private Hedging() {}

  static void watch(TransitionBuilder step) {
    Optional<Map.Entry<Integer, Pending>> last = last(step);
    if (last.isEmpty()) {
      return;
    }
    int device = last.get().getKey();
    Pending pending = last.get().getValue();
    if (!pending.slow()) {
      if (slowAt(step, device, pending).filter(at -> !step.now().isBefore(at)).isEmpty()) {
        return;
      }
      step.saw(seen(step, step.progress().phase(), device, pending, /* late= */ true));
      step.phase(step.progress().phase().waitingFor(Map.of(device, pending.tooSlow())));
    }
    if (step.quorumView().planner().canDoWithout(device)) {
      String name = step.resolved().nameOf(device);
      Attempts.fail(step, name + " is much slower than it usually is", List.of(), List.of(name));
    }
  }

  /** Returns true if a signer is slow, so other devices may be needed. */
  static boolean wantsOthers(TransitionBuilder step) {
    return step.progress().phase().waiting().values().stream().anyMatch(Pending::slow);
  }

  /** Returns when the last awaited signer will count as slow. */
  static Optional<Instant> next(TransitionBuilder step) {
    return last(step)
        .filter(last -> !last.getValue().slow())
        .flatMap(last -> slowAt(step, last.getKey(), last.getValue()));
  }

  /**
   * Records the latency of a device's reply.
   *
   * @param before the phase in which it was asked
   */
  static void answered(TransitionBuilder step, Phase before, String from) {
    Phase after = step.progress().phase();
    int device = step.resolved().key().indexOf(from).orElse(0);
    Pending asked = before.waiting().get(device);
    boolean waited =
        after.getClass().equals(before.getClass()) && after.waiting().containsKey(device);
    if (asked != null && !step.isIdle() && !waited && isUsual(step)) {
      step.saw(seen(step, before, device, asked, /* late= */ false));
    }
  }

  /**
   * Returns false for a slice, or a CRL that is sent in pieces, to which the usual latencies do not
   * apply.
   */
  private static boolean isUsual(TransitionBuilder step) {
    return step.resolved().slice().isEmpty()
        && step.resolved().content().map(Octets::length).orElse(0) <= Wire.MAX_CONTENT;
  }

  /** Returns the only signer still awaited, if the request may hedge against it. */
  private static Optional<Map.Entry<Integer, Pending>> last(TransitionBuilder step) {
    Phase phase = step.progress().phase();
    boolean may =
        !(phase instanceof Phase.Proving) && step.progress().failures() == 0 && isUsual(step);
    return may && phase.waiting().size() == 1
        ? phase.waiting().entrySet().stream().findFirst()
        : Optional.empty();
  }

  private static Optional<Instant> slowAt(TransitionBuilder step, int device, Pending pending) {
    LatencyEstimator latencies = step.context().latencies();
    return latencies.mayHedge()
        ? latencies
            .slowThreshold(kind(step, step.progress().phase(), device))
            .map(time -> pending.since().plus(time).plus(RoutedHops.allowance(step, device)))
        : Optional.empty();
  }

  private static LatencyEstimator.Sample seen(
      TransitionBuilder step, Phase phase, int device, Pending pending, boolean late) {
    Duration took = Duration.between(pending.asked(), step.now());
    return new LatencyEstimator.Sample(kind(step, phase, device), took, late, step.now());
  }

  private static LatencyEstimator.Kind kind(TransitionBuilder step, Phase phase, int device) {
    ResolvedRequest resolved = step.resolved();
    return new LatencyEstimator.Kind(
        resolved.nameOf(device), resolved.key().name(), phase.getClass().getSimpleName());
  }
}
