package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.StandbyReceipts;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports for {@code status} the hot standbys that may be unable to take over. A hot standby is a
 * spare host that keeps a current copy of a signing device, and confirms that every minute with a
 * signed receipt.
 */
public record StandbyFindings(Ring ring, CopyReceipts receipts, Instant now) {

  public List<Finding> find() {
    List<Finding> found = new ArrayList<>();
    for (Custody.Copy copy : HotStandbys.all(ring.policy().custody())) {
      CopyState state = new StandbyReceipts(ring, receipts, now).judge(CopyState.of(ring, copy));
      if (state.state().equals(CopyState.STALE)) {
        found.add(finding(copy, State.NEEDS_STEP, state.reason()));
      } else if (state.current() && receipts.lastRenewed(copy).isEmpty()) {
        found.add(finding(copy, State.ADVICE, "has never confirmed its copy"));
      }
    }
    return found;
  }

  private static Finding finding(Custody.Copy copy, State state, String text) {
    return Finding.of(
        FindingCause.STANDBY_STALE,
        "hot standby of " + copy.party(),
        state,
        text,
        Step.byHand(
            "keep 'countersign backup restore --when-down' running on the standby, where 'countersign doctor' names the cause"));
  }
}
