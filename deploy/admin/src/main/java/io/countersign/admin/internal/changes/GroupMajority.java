package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.evidence.Role;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a change of the ring that would leave the coordinators' Raft group without a majority. A
 * configuration record that revokes, moves or re-keys a coordinator takes it out of the group at
 * once, and only a majority can then remove it or take it back.
 *
 * @param before the coordinators of the current record
 * @param after the coordinators after the change
 */
record GroupMajority(List<PartyEntry> before, List<PartyEntry> after) {
  static GroupMajority of(RingRecord before, RingRecord after) {
    return new GroupMajority(coordinators(before), coordinators(after));
  }

  private static List<PartyEntry> coordinators(RingRecord record) {
    return record.parties().stream()
        .filter(party -> party.role().equals(Role.COORDINATOR.label()) && !party.revoked())
        .toList();
  }

  /**
   * Throws if the group would stop. It asks the coordinators for their state only if the change
   * takes one of several out.
   */
  void require(Session session) throws InterruptedException {
    if (before.size() == 1 || leaving().isEmpty()) {
      return;
    }
    Optional<String> objection =
        objection(CoordinatorSurvey.of(session.api().connections(), session.ring()).report());
    if (objection.isPresent()) {
      throw new AdminException(AdminException.Reason.CANNOT_SUCCEED, objection.get());
    }
  }

  /** Returns why the change would stop the group, with the next step; empty if it is safe. */
  Optional<String> objection(CoordinatorReport report) {
    List<String> leaving = leaving();
    List<String> staying =
        before.stream().map(PartyEntry::name).filter(name -> !leaving.contains(name)).toList();
    List<String> healthy = report.names(CoordinatorReport.Member::couldServe);
    List<String> unhealthy = staying.stream().filter(name -> !healthy.contains(name)).toList();
    int majority = Math.max(before.size(), after.size()) / 2 + 1;
    if (!report.isGroup() || leaving.isEmpty() || staying.size() - unhealthy.size() >= majority) {
      return Optional.empty();
    }
    String step;
    if (staying.size() >= majority) {
      step =
          "first bring back or replace %s, as 'countersign status' says".formatted(list(unhealthy));
    } else if (after.size() > before.size()) {
      step =
          "first add the new coordinators in a change of their own. When they have joined, change the others one at a time";
    } else if (before.size() == 2) {
      step = "first add a third coordinator with 'countersign node add'";
    } else {
      step = "change one coordinator at a time, and wait until it is back";
    }
    return Optional.of(
        "this change would stop the ring, because the coordinators have no majority without %s: %s"
            .formatted(list(leaving), step));
  }

  /** Returns the coordinators that the change takes out of the group. */
  private List<String> leaving() {
    return before.stream()
        .filter(was -> after.stream().noneMatch(now -> staysInGroup(was, now)))
        .map(PartyEntry::name)
        .toList();
  }

  /**
   * Returns true if the coordinator stays in the group. Certificates are not compared, because a
   * coordinator holds its new TLS key before the record that renews it takes effect.
   */
  private static boolean staysInGroup(PartyEntry was, PartyEntry now) {
    return was.name().equals(now.name())
        && was.identity().equals(now.identity())
        && was.address().equals(now.address());
  }

  private static String list(List<String> names) {
    return String.join(", ", names);
  }
}
