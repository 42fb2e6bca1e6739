package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.site.UnitReport.Unit;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Turns the systemd state of a node's or server's unit into findings for {@code doctor}. */
record UnitFindings(String subject, Unit unit) {
  /** A process must last this long to count as running. */
  private static final Duration STEADY = Duration.ofSeconds(30);

  Step restart() {
    return Step.system("systemctl", "restart", unit.name());
  }

  List<Step> start() {
    Step enable = Step.system("systemctl", "enable", "--now", unit.name());
    return unit.get("UnitFileState").startsWith("masked")
        ? List.of(Step.system("systemctl", "unmask", unit.name()), enable)
        : List.of(enable);
  }

  Finding fault(FindingCause cause, String text, List<Step> cure) {
    return new Finding(cause, subject, State.NEEDS_STEP, text, cure);
  }

  Finding unknown(String text, Step... cure) {
    return Finding.of(FindingCause.UNIT_UNKNOWN, subject, State.UNKNOWN, text, cure);
  }

  /** Returns a finding if the unit is failing, stopped or not yet steady. */
  Optional<Finding> down(Duration uptime) {
    String cause =
        unit.get("Cause").isEmpty()
            ? "see 'sudo journalctl -u " + unit.name() + "'"
            : unit.get("Cause");
    long restarts = unit.number("NRestarts");
    if (unit.isFailing()) {
      String how = unit.get("ActiveState").equals("failed") ? "has failed" : "crashes in a loop";
      String end =
          unit.number("ExecMainStatus") == 0
              ? ""
              : (unit.exit() == 0 ? " on signal " : " with exit code ")
                  + unit.get("ExecMainStatus");
      return Optional.of(
          fault(
              FindingCause.UNIT_FAILING,
              "%s%s (%s)".formatted(how, end, cause),
              List.of(Step.byHand("remove that cause").onlyIf("it persists"), restart())));
    }
    if (unit.isStarting() || unit.isEnding()) {
      return Optional.of(unsettled(unit.isEnding() ? "is ending" : "is still starting"));
    }
    if (!unit.isActive()) {
      return Optional.of(
          fault(
              FindingCause.UNIT_STOPPED,
              unit.isEnabled() ? "is stopped" : "is stopped, and not enabled at boot",
              start()));
    }
    return restarts > 1 && isNew(uptime)
        ? Optional.of(unsettled("has only just started, after %d restarts".formatted(restarts)))
        : Optional.empty();
  }

  boolean isNew(Duration uptime) {
    Duration age = uptime.minusMillis(unit.number("ExecMainStartTimestampMonotonic") / 1000);
    return age.compareTo(STEADY) < 0;
  }

  Finding unsettled(String text) {
    return unknown(text, Step.run("doctor").asRoot());
  }

  Optional<Finding> disabled() {
    return unit.isEnabled()
        ? Optional.empty()
        : Optional.of(
            fault(FindingCause.UNIT_DISABLED, "runs, but would not start at boot", start()));
  }
}
