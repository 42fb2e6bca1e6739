package io.countersign.device.internal.core;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.core.AttemptCheck.Known;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.DeviceEvent.HopStarted;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.ProveHop;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.Refusal.Code;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides on a device's hop in serial mode, where each signer exponentiates the result of the
 * previous one. Per attempt a device accepts one position and one input, and gives one answer. See
 * docs/cryptography.md.
 *
 * <pre>
 *   state         request                        result
 *   not started   any position                   log hop-start, compute
 *   started       same position, still running   wait for the result
 *   started       same position, below t         compute again: nothing was sent
 *   started       same position, t               refuse, hop:lost
 *   answered      same position                  send the same bytes
 *   started       other position or input        refuse, hop:reuse
 * </pre>
 */
final class SerialSigning {
  private final AttemptCheck attempts;
  private final VoteCheck votes;
  private final HopCheck hops;
  private final ComputationLimiter computations;

  SerialSigning(
      AttemptCheck attempts, VoteCheck votes, HopCheck hops, ComputationLimiter computations) {
    this.attempts = attempts;
    this.votes = votes;
    this.hops = hops;
    this.computations = computations;
  }

  /**
   * Requests precomputation after a vote if this device will verify the first hop's proof. With
   * more than two signers, all but the last do.
   */
  static Step expect(Step step, SessionHeaders sessions, PrepareChecks.Checked voted) {
    DeviceProtocol.Plan plan = voted.plan();
    int t = plan.signers().size();
    SignedRequest request = voted.request();
    if (!plan.mode().equals(SigningMode.SERIAL.label())
        || t <= 2
        || AttemptPlan.order(plan.signers(), request.id(), plan.attempt()).get(t - 1)
            == voted.index()) {
      return step;
    }
    return step.effect(
        new Effect.ExpectProof(
            sessions.header(
                voted.key(), request.request(), request.id(), plan, voted.grantSlot())));
  }

  /**
   * Checks a {@code SignHop} message, then starts the hop or repeats the earlier answer.
   *
   * @throws RefusalException or CheckFailed, for the first check that fails
   */
  Step hop(Step step, String from, SignHop sign, Instant now) {
    Known known =
        attempts.require(
            step.state(), sign.request(), sign.attempt(), sign.header(), SigningMode.SERIAL, now);
    votes.check(known.key(), known.attempt(), sign.votes(), 1);
    List<Hop> earlier = verified(known, sign.earlier());
    Attempt.Place place = new Attempt.Place(earlier.size() + 1, HopCheck.digest(sign.earlier()));
    requirePlace(known.attempt(), place);
    Optional<DeviceProtocol.Hop> answered = known.attempt().hop();
    if (answered.isPresent()) {
      return step.send(from, Replies.hopSigned(known.request(), known.attempt(), answered.get()));
    }
    return compute(step, from, sign, known, place, earlier);
  }

  /**
   * Checks a request for the proof of hop t-1, which is given only for the input that hop used.
   *
   * @throws RefusalException or CheckFailed, for the first check that fails
   */
  Step prove(Step step, String from, ProveHop prove, Instant now) {
    Known known =
        attempts.require(
            step.state(),
            prove.request(),
            prove.attempt(),
            prove.header(),
            SigningMode.SERIAL,
            now);
    int position = prove.earlier().size() + 1;
    if (known.attempt().hop().isEmpty() || position != known.record().threshold().t() - 1) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "prove:released",
          "this device did not compute the next-to-last hop of the attempt");
    }
    requirePlace(known.attempt(), new Attempt.Place(position, HopCheck.digest(prove.earlier())));
    Job job =
        new Job.HopProof(
            known.request(),
            known.number(),
            known.record().keyId(),
            known.header(),
            verified(known, prove.earlier()));
    return computations.prove(step, from, job, known.attempt());
  }

  private List<Hop> verified(Known known, List<DeviceProtocol.Hop> earlier) {
    BigInteger u = known.record().base(known.record().encode(known.header()));
    return hops.verified(known.key(), known.record(), known.attempt(), u, earlier);
  }

  private Step compute(
      Step step, String from, SignHop sign, Known known, Attempt.Place place, List<Hop> earlier) {
    Job job =
        new Job.NextHop(
            known.request(), known.number(), known.record().keyId(), known.header(), earlier);
    boolean begun = known.attempt().place().isPresent();
    boolean last = place.position() == known.record().threshold().t();
    if (begun && last && !ComputationLimiter.runs(step.state(), job)) {
      throw new RefusalException(
          Code.ATTEMPT_USED,
          "hop:lost",
          "the last hop of the attempt was started but its result is lost: plan a new attempt");
    }
    HopStarted act =
        new HopStarted(
            known.request(),
            known.number(),
            known.attempt().header(),
            place.position(),
            place.earlier(),
            sign.votes());
    return computations.begin(
        CrlSigning.beforeHandout(step, known),
        from,
        job,
        begun ? Optional.empty() : Optional.of(act));
  }

  private static void requirePlace(Attempt attempt, Attempt.Place asked) {
    attempt
        .place()
        .filter(begun -> !begun.equals(asked))
        .ifPresent(begun -> {
          throw new RefusalException(
              Code.ATTEMPT_USED,
              "hop:reuse",
              "this device began hop "
                  + begun.position()
                  + " of the attempt with earlier hops "
                  + begun.earlier()
                  + ", got hop "
                  + asked.position()
                  + " with "
                  + asked.earlier());
        });
  }
}
