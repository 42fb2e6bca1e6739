package io.countersign.coordinator.http;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import io.countersign.coordinator.StatusView;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The response of {@code GET /v1/health}: the serving coordinator's readiness to sign. A standby
 * returns the problem {@code standby} instead.
 *
 * @param status {@code ready}; {@code halted}: it accepts nothing; {@code disarmed}: a key has too
 *     few devices because some are disarmed; {@code waiting-for-quorum}: a key has too few devices
 * @param detail a readable explanation; empty when ready
 */
record HealthView(String status, String detail) {
  private static final String READY = "ready";

  static HealthView of(StatusView status) {
    if (!status.halted().isEmpty()) {
      return new HealthView("halted", status.halted());
    }
    List<StatusView.KeyView> lacking =
        status.keys().stream()
            .filter(key -> !key.text().equals("deleted") && key.usable() < key.threshold())
            .toList();
    if (lacking.isEmpty()) {
      return new HealthView(READY, "");
    }
    String detail =
        lacking.stream()
            .map(key -> "key %s: %s, needs %d".formatted(key.name(), key.text(), key.threshold()))
            .collect(Collectors.joining("; "));
    long closed =
        status.devices().stream().filter(device -> device.state().equals("no-shares")).count();
    boolean disarmed = lacking.stream().anyMatch(key -> key.usable() + closed >= key.threshold());
    return new HealthView(disarmed ? "disarmed" : "waiting-for-quorum", detail);
  }

  /** Returns status 200 only when ready, so a load balancer need not parse the body. */
  HttpResponse response() {
    int code = (status.equals(READY) ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE).intValue();
    return Routes.json(code, this);
  }
}
