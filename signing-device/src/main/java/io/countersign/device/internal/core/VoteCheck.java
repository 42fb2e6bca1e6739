package io.countersign.device.internal.core;

import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;

/**
 * Verifies that all t signers have signed the header hash H with their identity keys. A device
 * hands out nothing before that.
 */
final class VoteCheck {
  private final SessionHeaders sessions;

  VoteCheck(SessionHeaders sessions) {
    this.sessions = sessions;
  }

  /**
   * Checks that there is exactly one valid vote from each signer of the attempt.
   *
   * @param signatures the number that the attempt makes
   * @throws RefusalException {@code votes} for a missing, duplicate or foreign voter; {@code
   *     vote:signature} for an invalid signature
   */
  void check(Ring.KeySet key, Attempt attempt, List<Vote> votes, int signatures) {
    List<Integer> voters = votes.stream().map(Vote::device).sorted().toList();
    if (!voters.equals(attempt.plan().signers())) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "votes",
          "need one vote of each signer " + attempt.plan().signers() + ", got " + voters);
    }
    for (Vote vote : votes) {
      if (signatures == 1
          && vote.device() == attempt.index()
          && vote.signature().equals(attempt.vote())) {
        continue; // This device's own vote, unchanged.
      }
      Ring.Party voter = sessions.party(key, vote.device());

      if (!Contributions.isVote(
          key,
          voter,
          attempt.header(),
          vote.device(),
          vote.signature(),
          signatures * NonceCommitment.BYTES)) {
        throw new RefusalException(
            Code.BAD_CONTRIBUTION,
            "vote:signature",
            "the vote of " + voter.name() + " is not signed by its identity key");
      }
    }
  }
}
