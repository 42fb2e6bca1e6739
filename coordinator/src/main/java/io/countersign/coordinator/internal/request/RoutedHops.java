package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.RouteHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedRefusal;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The coordinator's part when message servers pass a serial attempt's hops from signer to signer.
 * Each signer reports its hop with its input, so reports may be lost or overtake each other. Only a
 * request's first attempt has routes: whatever goes wrong with them, the next one goes through the
 * coordinator.
 */
final class RoutedHops {
  /** The wait for a signer that was passed a hop, before the coordinator asks it too. */
  static final Duration FALLBACK = Duration.ofMillis(500);

  private RoutedHops() {}

  /** Tells signers their neighbours. This precedes the votes, so that no hop overtakes it. */
  static void announce(TransitionBuilder step) {
    RequestEvent.AttemptPlanned plan = Attempts.plan(step.stored());
    for (int at = 0; at < plan.order().size(); at++) {
      if (hasRoute(step, at)) {
        step.effect(
            new RequestEffect.ToDevice(
                splitDevice(step, at),
                new RouteHop(
                    step.resolved().id(),
                    plan.attempt(),
                    splitDevice(step, at - 1),
                    splitDevice(step, at + 1))));
      }
    }
  }

  /** Returns how much longer than usual a signer may take, because its input may have been lost. */
  static Duration allowance(TransitionBuilder step, int device) {
    return !(step.progress().phase() instanceof Phase.Voting) && isRouted(step, device)
        ? FALLBACK
        : Duration.ZERO;
  }

  static boolean isRouted(TransitionBuilder step, int device) {
    return hasRoute(step, position(step, device));
  }

  /** Returns the wait for a signer whom the previous one has asked. */
  static Pending awaited(TransitionBuilder step, Duration deadline) {
    Instant fallback = step.now().plus(FALLBACK);
    return new Pending(step.now(), step.now(), fallback.plus(deadline), fallback, false, false);
  }

  static void onHop(TransitionBuilder step, int device, RoutedHop report) {
    List<Hop> hops = With.added(report.earlier(), report.signed().hop());
    if (!(step.progress().phase() instanceof Phase.Chaining phase)
        || !isAwaited(step, phase, device, report.earlier())
        || !verify(step, phase, device, hops)) {
      return;
    }
    if (!report.passedOn() || !hasRoute(step, hops.size())) {
      SerialRound.proceed(step, phase.votes(), hops);
      return;
    }
    Pending pending = awaited(step, step.limits().hopDeadline());
    int next = Attempts.plan(step.stored()).order().get(hops.size());
    step.phase(new Phase.Chaining(phase.votes(), hops, Map.of(next, pending)));
  }

  /**
   * Examines an accusation. Any other refusal may be the previous signer's fault, so the
   * coordinator asks the device itself.
   */
  static void onRefusal(TransitionBuilder step, int device, RoutedRefusal report) {
    List<Hop> hops = report.earlier();
    if (!(step.progress().phase() instanceof Phase.Chaining phase)
        || report.refused().attempt() != Attempts.plan(step.stored()).attempt()
        || hops.isEmpty()
        || !isAwaited(step, phase, device, hops)
        || !verify(step, phase, device, hops)) {
      return;
    }
    Refusal refusal = report.refused().refusal();
    if (refusal.code() == Refusal.Code.BAD_CONTRIBUTION
        && !refusal.check().equals("vote:signature")) {
      step.note(
          step.resolved().nameOf(device)
              + " refused: "
              + refusal.check()
              + ": "
              + refusal.detail());
      SerialRound.onAccusation(step, device, new Phase.Chaining(phase.votes(), hops, Map.of()));
    } else if (phase.waiting().containsKey(device)) {
      Attempts.ask(step, phase); // The deadline stays, or the device could stall the attempt.
    } else {
      SerialRound.next(step, phase.votes(), hops);
    }
  }

  private static boolean isAwaited(
      TransitionBuilder step, Phase.Chaining phase, int device, List<Hop> earlier) {
    int at = position(step, device);
    return hasRoute(step, at) && at == earlier.size() && at >= phase.hops().size();
  }

  /**
   * Returns true if the hops are signed in the planned order and continue the known ones. Otherwise
   * it fails the attempt, and blames only a device that signed two values for one input.
   */
  private static boolean verify(
      TransitionBuilder step, Phase.Chaining phase, int reporter, List<Hop> hops) {
    if (areSigned(step, hops)) {
      for (int at = 0; at < phase.hops().size(); at++) {
        if (!hops.get(at).y().equals(phase.hops().get(at).y())) {
          Attempts.failBecauseOf(step, hops.get(at).device(), "hop:two");
          return false;
        }
      }
      return true;
    }
    Attempts.fail(
        step,
        "the hops that "
            + step.resolved().nameOf(reporter)
            + " reports are not signed as planned; retrying through the coordinator",
        List.of(),
        List.of());
    return false;
  }

  private static boolean areSigned(TransitionBuilder step, List<Hop> hops) {
    List<Integer> planned = Attempts.plan(step.stored()).order().subList(0, hops.size());
    var header = Attempts.header(step).hash();
    try {
      return hops.stream().map(Hop::device).toList().equals(planned)
          && SerialRound.chain(step, hops, Map.of()).stream()
              .allMatch(hop ->
                  Attempts.signedBy(
                      step,
                      hop.device(),
                      SignedOctets.hop(step.resolved().record(), header, hop),
                      hops.get(hop.position() - 1).signature()));
    } catch (CheckFailed malformed) {
      return false;
    }
  }

  private static int position(TransitionBuilder step, int device) {
    return Attempts.plan(step.stored()).order().indexOf(device);
  }

  private static boolean hasRoute(TransitionBuilder step, int at) {
    return step.resolved().mode() == SigningMode.SERIAL
        && !step.resolved().isUnwrap()
        && Attempts.plan(step.stored()).attempt() == 1
        && !splitDevice(step, at).isEmpty()
        && !(splitDevice(step, at - 1).isEmpty() && splitDevice(step, at + 1).isEmpty());
  }

  /** Returns the signer at a position, from 0; empty unless it has a separate message server. */
  private static String splitDevice(TransitionBuilder step, int at) {
    List<Integer> order = Attempts.plan(step.stored()).order();
    if (at < 0 || at >= order.size()) {
      return "";
    }
    String name = step.resolved().nameOf(order.get(at));
    return step.ring().messageServerOf(name).isPresent() ? name : "";
  }
}
