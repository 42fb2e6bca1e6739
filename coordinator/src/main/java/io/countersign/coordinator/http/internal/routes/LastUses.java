package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Stores when each card was last used, beside the CA database, which standbys share. The time is
 * only shown, so no call waits for the storage or fails with it. Thread-safe.
 */
final class LastUses {
  private static final String FOLDER = "uses";

  /**
   * The least time between two writes for one card. Writes are rationed, because signatures wait
   * for the same thread.
   */
  private static final Duration PRECISION = Duration.ofHours(1);

  private final CaService service;
  private final Ring ring;
  private final InstantSource clock;
  private final Map<String, Instant> written = new HashMap<>();

  LastUses(CaService service, Ring ring, InstantSource clock) {
    this.service = service;
    this.ring = ring;
    this.clock = clock;
  }

  /** Passes on each holder's name with the age of the stored use, in the background. */
  void read(BiConsumer<String, Duration> found) {
    for (RingRecord.AgentEntry entry : ring.record().agents()) {
      ring.agent(entry.name())
          .ifPresent(card ->
              service.reading(storage -> {
                storage
                    .read(FOLDER, card.serial())
                    .filter(value -> value.length == Long.BYTES)
                    .map(value ->
                        Duration.ofMillis(clock.millis() - ByteBuffer.wrap(value).getLong()))
                    .filter(age -> !age.isNegative())
                    .ifPresent(age -> found.accept(entry.name(), age));
                return true;
              }));
    }
  }

  /** Notes a call, if the name is that of a card's holder. */
  void note(String name) {
    ring.agent(name).ifPresent(card -> write(card.serial(), clock.instant()));
  }

  private synchronized void write(String serial, Instant now) {
    if (Duration.between(written.getOrDefault(serial, Instant.EPOCH), now)
            .abs()
            .compareTo(PRECISION)
        >= 0) {
      written.put(serial, now);
      service.writing(storage -> {
        storage.write(
            FOLDER, serial, ByteBuffer.allocate(Long.BYTES).putLong(now.toEpochMilli()).array());
        return true;
      });
    }
  }
}
