package io.countersign.admin.internal.meeting;

import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.ceremony.Laptop;
import java.util.List;
import java.util.Optional;

/**
 * Asks the running nodes whether a meeting can open or end. For both, the laptops' coordinators
 * must vote and have the whole journal. Any majority of the laptops may hold the next meeting, so
 * each must be able to bring the journal to it.
 */
record Readiness(Session session, Laptop own) {
  /**
   * Returns why the meeting cannot open on this laptop yet, or empty if it can.
   *
   * @param isFirst true if no laptop is known to have met before
   */
  Optional<String> obstacle(boolean isFirst) throws InterruptedException {
    StatusView status;
    try {
      status = session.api().status();
    } catch (ApiException e) {
      return Optional.of(
          isFirst
              ? "the first meeting needs every laptop. If all are here, run 'countersign status'"
              : "no coordinator serves. Run 'countersign status', and check that TCP ports 7100, 7103 and 7443 are open");
    }
    boolean isOwnDown =
        status.devices().stream()
            .anyMatch(device -> device.name().equals(own.name()) && device.state().equals("down"));
    boolean canSign =
        status.keys().stream()
            .allMatch(key ->
                key.usable() >= key.threshold()
                    || !Names.activeKeys(session.ring()).contains(key.name()));
    if (isOwnDown || !canSign) {
      return Optional.of("a device is not up. Run 'countersign status'");
    }
    return isSettled(coordinators(), List.of(own))
        ? Optional.empty()
        : Optional.of("this laptop's coordinator has not caught up. Run 'countersign status'");
  }

  /** Returns the state of all coordinators as this laptop's sees it; none if it is silent. */
  CoordinatorReport coordinators() throws InterruptedException {
    for (CoordinatorConnection connection : session.api().connections().connections()) {
      if (connection.coordinator().equals(own.coordinator())) {
        return CoordinatorSurvey.reportOf(connection).orElse(CoordinatorReport.NONE);
      }
    }
    return CoordinatorReport.NONE;
  }

  /** Returns true if a coordinator serves, and those of these laptops vote and have all it has. */
  static boolean isSettled(CoordinatorReport report, List<Laptop> laptops) {
    return report.members().stream()
        .filter(member -> member.is(Member.SERVING))
        .anyMatch(leader ->
            laptops.stream()
                .flatMap(laptop -> report.member(laptop.coordinator()).stream())
                .allMatch(one -> one.votes() && one.committed() >= leader.committed()));
  }

  /** Returns those among these laptops whose coordinators are known to lack a vote or be silent. */
  static List<Laptop> withoutVote(CoordinatorReport report, List<Laptop> laptops) {
    return laptops.stream()
        .filter(
            laptop -> report.member(laptop.coordinator()).filter(one -> !one.votes()).isPresent())
        .toList();
  }
}
