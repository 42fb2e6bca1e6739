package io.countersign.service.internal.storage;

import io.countersign.protocol.internal.io.TimedSockets;
import io.countersign.protocol.internal.sql.PostgresDriver;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Rows in one table, over one connection that is opened again when it breaks. */
final class PostgresStorage implements Storage {
  /** The format's version is in the name of the table. */
  private static final String CREATE =
      """
      DO $$ BEGIN
        IF to_regclass('countersign_service_v1') IS NULL THEN
          PERFORM pg_advisory_xact_lock(hashtext('countersign_service_v1'));
          CREATE TABLE IF NOT EXISTS countersign_service_v1 (
            domain text NOT NULL, name text COLLATE "C" NOT NULL,
            version bigint NOT NULL CHECK (version > 0), value bytea NOT NULL,
            PRIMARY KEY (domain, name));
        END IF;
      END $$
      """;

  /** Makes commits wait for the disk, whatever the server's default is. */
  private static final String SESSION_SETUP =
      "SELECT set_config('synchronous_commit',"
          + " replace(current_setting('synchronous_commit'), 'off', 'on'), false)";

  private static final String SELECT =
      "SELECT name, version, value FROM countersign_service_v1 WHERE ";
  private static final String ONE_VERSION = " WHERE name = ? AND version = ? AND domain = ?";

  /** After a failure to connect, waiting callers fail at once for this long. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final String url;
  private final String domain;
  private final Properties properties = new Properties();
  private @Nullable Connection connection;
  private @Nullable SQLException refusal;
  private long refusedAt;
  private boolean closed;

  PostgresStorage(String url, String user, String password, String domain) {
    if (!url.startsWith("jdbc:postgresql:")) {
      throw new StorageException("the database's URL must start with jdbc:postgresql:", null);
    }
    this.url = url;
    this.domain = domain;
    properties.putAll(
        Map.of(
            "user", user,
            "password", password,
            "ApplicationName", "countersign-service",
            "connectTimeout", "3",
            "socketTimeout", "10",
            "socketFactory", TimedSockets.class.getName(),
            "targetServerType", "primary",
            "logServerErrorDetail", "false"));
  }

  @Override
  public Optional<Row> get(String name) {
    return run(SELECT + "name = ? AND domain = ?", PostgresStorage::rows, name).stream()
        .findFirst();
  }

  @Override
  public List<Row> list(String prefix) {
    return run(
        SELECT + "starts_with(name, ?) AND domain = ? ORDER BY name",
        PostgresStorage::rows,
        prefix);
  }

  @Override
  public boolean put(String name, long expected, byte[] value) {
    StorageException.requireFits(name, value);
    return expected == 0
        ? change(
            "INSERT INTO countersign_service_v1 (value, name, version, domain)"
                + " VALUES (?, ?, 1, ?) ON CONFLICT DO NOTHING",
            value,
            name)
        : change(
            "UPDATE countersign_service_v1 SET version = version + 1, value = ?" + ONE_VERSION,
            value,
            name,
            expected);
  }

  @Override
  public boolean delete(String name, long expected) {
    return change("DELETE FROM countersign_service_v1" + ONE_VERSION, name, expected);
  }

  /**
   * Inserts all rows in one transaction, unless the domain has any. They keep their versions, on
   * which the keys of sealed rows depend.
   */
  void fillIfEmpty(List<Row> rows) {
    int _ =
        run(
            "INSERT INTO countersign_service_v1 (name, version, value, domain)"
                + " SELECT given.*, ? FROM unnest(?::text[], ?::bigint[], ?::bytea[]) AS given"
                + " WHERE NOT EXISTS (SELECT FROM countersign_service_v1 WHERE domain = ?)",
            PreparedStatement::executeUpdate,
            domain,
            rows.stream().map(Row::name).toArray(String[]::new),
            rows.stream().mapToLong(Row::version).toArray(),
            rows.stream().map(row -> row.value().toByteArray()).toArray(byte[][]::new));
  }

  private boolean change(String sql, Object... values) {
    return run(sql, statement -> statement.executeUpdate() == 1, values);
  }

  private static List<Row> rows(PreparedStatement statement) throws SQLException {
    List<Row> rows = new ArrayList<>();
    try (ResultSet found = statement.executeQuery()) {
      while (found.next()) {
        rows.add(new Row(found.getString(1), found.getLong(2), Octets.of(found.getBytes(3))));
      }
    }
    return rows;
  }

  private interface Execution<T> {
    T of(PreparedStatement statement) throws SQLException;
  }

  /** Runs a statement whose last parameter is the domain. */
  private synchronized <T> T run(String sql, Execution<T> execution, Object... values) {
    if (closed) {
      throw new StorageException("the connection to the database is closed", null);
    }
    try (PreparedStatement statement = connected().prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.setString(values.length + 1, domain);
      return execution.of(statement);
    } catch (SQLException e) {
      throw new StorageException(
          ("cannot use the database (%s): check that it runs, and the URL, user, password and"
                  + " privileges")
              .formatted(Printable.cause(e)),
          e);
    }
  }

  private Connection connected() throws SQLException {
    if (connection != null && connection.isValid(3)) {
      return connection;
    }
    disconnect();
    if (refusal != null && System.nanoTime() - refusedAt < PAUSE.toNanos()) {
      throw refusal;
    }
    try {
      Connection opened = PostgresDriver.connect(url, properties);
      connection = opened;
      try (Statement statement = opened.createStatement()) {
        statement.execute(SESSION_SETUP);
        statement.execute(CREATE);
      }
      return opened;
    } catch (SQLException e) {
      disconnect();
      refusal = e;
      refusedAt = System.nanoTime();
      throw e;
    }
  }

  private void disconnect() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException broken) {
      // The server ends the session of a broken connection.
    }
    connection = null;
  }

  @Override
  public boolean shared() {
    return true;
  }

  @Override
  public synchronized void close() {
    closed = true;
    disconnect();
  }
}
