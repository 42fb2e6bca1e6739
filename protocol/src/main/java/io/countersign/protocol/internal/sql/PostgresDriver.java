package io.countersign.protocol.internal.sql;

import io.countersign.protocol.internal.text.AddressSecrets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Calls the PostgreSQL driver, which would quote a malformed URL with its password. */
public final class PostgresDriver {
  /** They write straight to standard error. Java forgets a logger to which nothing refers. */
  private static final List<Logger> URL_READERS =
      List.of(
          Logger.getLogger("org.postgresql.Driver"),
          Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

  private PostgresDriver() {}

  public static Connection connect(String url, Properties properties) throws SQLException {
    URL_READERS.forEach(logger -> logger.setLevel(Level.OFF));
    try {
      return DriverManager.getConnection(url, properties);
    } catch (SQLException e) {
      String message = String.valueOf(e.getMessage());
      throw message.contains(url)
          ? new SQLException(AddressSecrets.hide(message, List.of(url)), e.getSQLState())
          : e;
    }
  }
}
