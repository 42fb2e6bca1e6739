package io.countersign.service.internal.logon;

import io.countersign.service.internal.storage.Storage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The sessions that were ended, each kept until its last token has expired. Calls consult a copy in
 * memory, which {@link #refresh} keeps current. Thread-safe.
 */
final class Logoffs {
  /** The age of the copy at which tokens are no longer accepted. */
  static final Duration STALE = Duration.ofSeconds(30);

  private static final String PREFIX = "logoff/";

  private final Storage rows;
  private final Map<String, Long> ended = new ConcurrentHashMap<>();
  private volatile Instant refreshed = Instant.MIN;

  Logoffs(Storage rows) {
    this.rows = rows;
  }

  void add(String session, Instant until) {
    // A row that exists already is a concurrent logoff of the same session.
    var _ =
        rows.put(
            PREFIX + session,
            0,
            ByteBuffer.allocate(Long.BYTES).putLong(until.getEpochSecond()).array());
    ended.put(session, until.getEpochSecond());
  }

  boolean has(String session, Instant now) {
    if (rows.shared() && now.isAfter(refreshed.plus(STALE))) {
      throw Failures.unavailable("the service cannot read the logoffs from its database");
    }
    return ended.containsKey(session);
  }

  /** Reads the logoffs of other nodes, and deletes those that no longer matter. */
  void refresh(Instant now) {
    for (Storage.Row row : rows.list(PREFIX)) {
      long until = ByteBuffer.wrap(row.value().toByteArray()).getLong();
      if (until < now.getEpochSecond()) {
        var _ = rows.delete(row.name(), row.version());
      } else {
        ended.put(row.name().substring(PREFIX.length()), until);
      }
    }
    ended.values().removeIf(until -> until < now.getEpochSecond());
    refreshed = now;
  }
}
