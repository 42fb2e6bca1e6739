package io.countersign.protocol.internal.io;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The PostgreSQL driver's own log, which goes straight to standard error. */
public final class PostgresLog {
  /** Java forgets the level of a logger to which nothing refers. */
  private static final List<Logger> URL_READERS =
      List.of(
          Logger.getLogger("org.postgresql.Driver"),
          Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

  private PostgresLog() {}

  /** Stops the driver from printing a malformed URL with its password. It still throws for one. */
  public static void hideUrls() {
    URL_READERS.forEach(logger -> logger.setLevel(Level.OFF));
  }
}
