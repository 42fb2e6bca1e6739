package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.DiskReport;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns a coordinator's {@link DiskReport} into findings for {@code status}: too little free space,
 * a repair in progress, a file without a good copy, and a past repair.
 */
record DiskFindings(Member member) {
  List<Finding> all() {
    DiskReport disk = member.disk();
    List<Finding> found = new ArrayList<>();
    if (member.is(Member.FULL) || !disk.lowRoom().isEmpty()) {
      found.add(lacksRoom());
    }
    if (member.is(Member.REPAIRING)) {
      found.add(repairing());
    } else if (member.votes() && !disk.lastDamage().isEmpty()) {
      found.add(repaired());
    }
    if (!disk.unrepaired().isEmpty()) {
      found.add(unrepaired());
    }
    return found;
  }

  private Finding lacksRoom() {
    String effect =
        member.is(Member.FULL)
            ? "has a full disk, so it has no vote"
            : "has too little room, so it takes no new requests";
    return finding(
        FindingCause.COORDINATOR_DISK_FULL,
        State.NEEDS_STEP,
        effect + Wording.aside(member.disk().lowRoom()),
        repair(
            "free some space on that disk, such as journal/set-aside or old archives; it then goes on by itself"));
  }

  private Finding repairing() {
    return finding(
        FindingCause.COORDINATOR_REPAIRING,
        State.NEEDS_STEP,
        "has a damaged journal, and no vote until it has copied another's, which it does by itself"
            + Wording.aside(member.detail()),
        CoordinatorFindings.WAIT,
        Step.byHand(
                "start a new group from a coordinator that votes, as %s says"
                    .formatted(CoordinatorFindings.NEW_GROUP))
            .onlyIf("all run, none serves, and the copy keeps failing"));
  }

  private Finding repaired() {
    return finding(
        FindingCause.COORDINATOR_REPAIRED,
        State.ADVICE,
        "has repaired damage on its disk" + Wording.aside(member.disk().lastDamage()),
        repair(
            "check or replace that disk, since it may fail again; then delete journal/set-aside in the coordinator's directory"));
  }

  private Finding unrepaired() {
    return finding(
        FindingCause.COORDINATOR_DAMAGED,
        State.NEEDS_STEP,
        "has found no good copy of its damaged " + member.disk().unrepaired(),
        repair(
            "start the other coordinators; if none has a good copy, take that file from a backup, or move it away if it is an archive"));
  }

  private Finding finding(FindingCause cause, State state, String text, Step... cure) {
    return Finding.of(cause, "coordinator " + member.name(), state, text, cure);
  }

  private Step repair(String action) {
    return CoordinatorFindings.repair(member, action);
  }
}
