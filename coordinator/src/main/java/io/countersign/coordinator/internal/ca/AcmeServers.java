package io.countersign.coordinator.internal.ca;

import io.countersign.assessment.internal.facts.AcmeServerReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The latest report of each key's ACME server. It is kept in memory only. Thread-safe. */
public final class AcmeServers {
  /** A server reports every ten seconds, unless a validator keeps it waiting. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  private record Heard(AcmeServerReport report, Instant time) {}

  private final Map<String, Heard> byKey = new ConcurrentHashMap<>();
  private final InstantSource clock;

  AcmeServers(InstantSource clock) {
    this.clock = clock;
  }

  public void heard(String key, AcmeServerReport report) {
    byKey.put(key, new Heard(report, clock.instant()));
  }

  public Optional<AcmeServerReport> of(String key) {
    return Optional.ofNullable(byKey.get(key))
        .filter(heard -> heard.time().plus(KEPT).isAfter(clock.instant()))
        .map(Heard::report);
  }
}
