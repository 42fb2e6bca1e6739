package io.countersign.coordinator.http.internal.routes;

import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.coordinator.StatusView;
import io.countersign.web.internal.Reply;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The response of {@code GET /v1/health}: the serving coordinator's readiness to sign. A standby
 * returns the problem {@code standby} instead.
 *
 * @param status {@code ready}; {@code halted}: it accepts nothing; {@code disarmed}: a key has too
 *     few devices because some are disarmed; {@code waiting-for-quorum}: a key has too few devices
 *     with a usable share and a quorum
 * @param detail a readable explanation; empty when ready
 */
record HealthView(String status, String detail) {
  private static final String READY = "ready";

  static HealthView of(Facts facts) {
    Facts.Reports reports = facts.reports().orElseThrow();
    StatusView status = reports.status();
    if (!status.halted().isEmpty()) {
      return new HealthView("halted", status.halted());
    }
    // A share that people must still unlock counts, because they need this coordinator for that.
    List<Margin> lacking =
        status.record() != facts.ring().sequence()
            ? List.of()
            : Margin.ofNodes(status, reports.locks(), facts.ring()).stream()
                .filter(one -> one.spare() < 0)
                .toList();
    if (lacking.isEmpty()) {
      return new HealthView(READY, "");
    }
    String detail = lacking.stream().map(Margin::text).collect(Collectors.joining("; "));
    long closed =
        status.devices().stream().filter(device -> device.state().equals("no-shares")).count();
    boolean disarmed = lacking.stream().anyMatch(margin -> margin.spare() + closed >= 0);
    return new HealthView(disarmed ? "disarmed" : "waiting-for-quorum", detail);
  }

  /** Returns status 200 only when ready, so a load balancer need not parse the body. */
  Reply response() {
    int code = status.equals(READY) ? 200 : 503;
    return Routes.json(code, this);
  }
}
