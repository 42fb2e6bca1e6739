package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineJob;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The steps of a {@link ParallelRound} that differ for a slice. Each signer sends the values of all
 * entries in one message, with one receipt.
 */
final class SliceRound {
  private static final Duration CHECKING_PER_ENTRY = Duration.ofMillis(100);
  private static final Duration COMPUTING_PER_ENTRY = Duration.ofMillis(500);

  private SliceRound() {}

  /** Returns the time that a vote may take beyond that for a single request. */
  static Duration checkingTime(TransitionBuilder step) {
    return CHECKING_PER_ENTRY.multipliedBy(step.resolved().requests().size() - 1L);
  }

  /** Returns the same for the partial signatures, which are slow only with RSA. */
  static Duration computingTime(TransitionBuilder step) {
    return KeyType.of(step.resolved().key()).needsNonces()
        ? checkingTime(step)
        : COMPUTING_PER_ENTRY.multipliedBy(step.resolved().requests().size() - 1L);
  }

  private static int valueBytes(TransitionBuilder step) {
    Ring.KeySet key = step.resolved().key();
    return KeyType.of(key).needsNonces() ? FrostNonces.ENTRY_BYTES : KeyType.signatureBytes(key);
  }

  /**
   * Returns what a signer's receipt must cover.
   *
   * @throws CheckFailed {@code partial:length}
   */
  static Octets statement(TransitionBuilder step, List<Vote> votes, RequestEvent.Partial values) {
    if (values.y().length() != step.resolved().requests().size() * valueBytes(step)) {
      throw new CheckFailed("partial:length", "need one value for each entry of the slice");
    }
    return Contributions.statement(commitments(step, votes), values.y());
  }

  private static Map<Integer, Octets> commitments(TransitionBuilder step, List<Vote> votes) {
    return KeyType.of(step.resolved().key()).needsNonces()
        ? ParallelRound.commitments(votes)
        : Map.of();
  }

  static CombineJob job(TransitionBuilder step, Phase.Combining values) {
    return new CombineJob.CombineSlice(
        step.resolved(),
        Attempts.plan(step.stored()).attempt(),
        Attempts.header(step),
        commitments(step, values.votes()),
        values.partials().stream()
            .collect(
                Collectors.toMap(
                    RequestEvent.Partial::device, one -> one.y().split(valueBytes(step)))),
        ParallelRound.usesOffsets(step));
  }

  /** Returns the signers' values for one entry, or those of a single request. */
  static List<RequestEvent.Partial> ofEntry(
      TransitionBuilder step, List<RequestEvent.Partial> partials, int entry) {
    return step.resolved().slice().isEmpty()
        ? partials
        : partials.stream()
            .map(one ->
                new RequestEvent.Partial(
                    one.device(), one.y().split(valueBytes(step)).get(entry), one.signature()))
            .toList();
  }

  /**
   * Returns what the journal keeps: for a slice, only what the signers' identity keys signed, so
   * each statement takes the place of the values.
   */
  static Phase.Combining stored(TransitionBuilder step, Phase.Combining values) {
    return step.resolved().slice().isEmpty()
        ? values
        : new Phase.Combining(
            values.votes().stream()
                .map(vote -> new Vote(vote.device(), Contributions.compact(vote.signature())))
                .toList(),
            values.partials().stream()
                .map(one ->
                    new RequestEvent.Partial(
                        one.device(), statement(step, values.votes(), one), one.signature()))
                .toList(),
            List.of());
  }
}
