package io.countersign.coordinator.shared;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.io.TimedSockets;
import io.countersign.protocol.internal.sql.PostgresDriver;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connection settings and schema of the PostgreSQL database that a ring's coordinators share. The
 * database belongs to one ring and stores the hash of its configuration record 0. Thread-safe.
 * Holds the database password.
 *
 * @param url such as {@code jdbc:postgresql://db.example:5432/countersign?sslmode=verify-full}
 * @param user owns the tables or may use them
 * @param life id of this incarnation of the process; set on every connection and checked on each
 *     journal write
 */
public record Database(String url, String user, String password, String life) {
  /** Required prefix of the URL. */
  public static final String SCHEME = "jdbc:postgresql:";

  private static final Logger LOG = LoggerFactory.getLogger(Database.class);

  /**
   * The first statement of every session; start-up options would not do, because the URL can
   * replace them and a pooler drops them. It tells the journal's fence who writes, makes commits
   * wait for the disk, and has the server end a session that is cut off or frozen, so that it does
   * not keep the others waiting.
   */
  private static final int VERSION = 1;

  private static final Duration CONNECT = Duration.ofSeconds(3);

  /** Key of the advisory lock that lets only one starting coordinator create the tables. */
  private static final long MAKING = 0x636f756e74657273L;

  /**
   * @throws IllegalArgumentException if the URL is not a PostgreSQL URL
   */
  public Database {
    if (!url.startsWith(SCHEME)) {
      throw new IllegalArgumentException(
          "the database must be PostgreSQL, with a URL that begins with " + SCHEME);
    }
  }

  /**
   * Opens a connection tagged with this incarnation's id.
   *
   * @param answer the statement timeout
   */
  Connection connect(Duration answer) throws SQLException {
    Properties properties = new Properties();
    properties.put("user", user);
    properties.put("password", password);
    properties.putAll(properties(answer));
    Connection connection;
    try {
      connection = PostgresDriver.connect(url, properties);
    } catch (SQLException e) {
      throw DatabaseChecks.explained(e);
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute(sessionSetup());
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** The statement to run on each new connection. */
  String sessionSetup() {
    return """
    SELECT set_config('countersign.life', '%s', false),
      set_config('synchronous_commit',
        replace(current_setting('synchronous_commit'), 'off', 'on'), false),
      set_config('idle_in_transaction_session_timeout', '3000', false),
      set_config('lock_timeout', '4000', false),
      set_config('tcp_keepalives_idle', '5', false),
      set_config('tcp_keepalives_interval', '2', false),
      set_config('tcp_keepalives_count', '3', false),
      set_config('tcp_user_timeout', '11000', false)
    """
        .formatted(life.replace("'", "''"));
  }

  /** Returns the JDBC driver properties for every connection. */
  Map<String, String> properties(Duration answer) {
    return Map.of(
        "ApplicationName",
        "countersign",
        "connectTimeout",
        "" + CONNECT.toSeconds(),
        "socketTimeout",
        "" + Math.max(1, answer.toSeconds()),
        "socketFactory",
        TimedSockets.class.getName(),
        // Picks the writable host. A replica lags, and the lease would look free there.
        "targetServerType",
        "primary",
        "tcpKeepAlive",
        "true",
        // Otherwise a failed statement is logged with its values, including documents.
        "logServerErrorDetail",
        "false");
  }

  /**
   * Creates the tables if they are missing.
   *
   * @param genesis hash of the ring's record number 0
   * @throws SQLException if the database cannot be used; a {@link
   *     java.sql.SQLNonTransientException} names what an operator has to change
   * @throws NotOurDatabase if it belongs to another ring, or to a later version
   */
  public void prepare(String ring, Octets genesis) throws SQLException {
    try (Connection connection = connect(Duration.ofSeconds(30));
        Statement statement = connection.createStatement()) {
      requireOwnSession(connection);
      connection.setAutoCommit(false);
      statement.execute("SELECT pg_advisory_xact_lock(" + MAKING + ")");
      if (!isThere(statement)) {
        DatabaseChecks.requireMayCreate(statement);
        statement.execute(script());
        try (PreparedStatement insert =
            connection.prepareStatement("INSERT INTO countersign_ring VALUES (1, ?, ?, ?)")) {
          insert.setInt(1, VERSION);
          insert.setString(2, ring);
          insert.setString(3, genesis.hex());
          insert.executeUpdate();
        }
      }
      requireOurs(statement, genesis);
      if (!DatabaseChecks.syncs(statement)) {
        LOG.warn(
            "the database runs with fsync = off, so a power cut can lose accepted requests: set"
                + " fsync = on in postgresql.conf");
      }
      connection.commit();
    }
  }

  private void requireOwnSession(Connection connection) throws SQLException {
    try (Connection other = connect(CONNECT)) {
      DatabaseChecks.requireOwnSessions(connection, other);
    }
  }

  /**
   * Checks that the ring could use the database, without changing it.
   *
   * @throws SQLException as {@link #prepare}
   * @throws NotOurDatabase as {@link #prepare}
   */
  public void check(Octets genesis) throws SQLException {
    try (Connection connection = connect(CONNECT);
        Statement statement = connection.createStatement()) {
      requireOwnSession(connection);
      if (isThere(statement)) {
        requireOurs(statement, genesis);
      } else {
        DatabaseChecks.requireMayCreate(statement);
      }
    }
  }

  /** Returns true if this process is the last that took the lease. */
  boolean holdsLease(Connection session) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet row = statement.executeQuery("SELECT life FROM countersign_lease")) {
      return row.next() && row.getString(1).equals(life);
    }
  }

  static boolean isThere(Statement statement) throws SQLException {
    try (ResultSet found = statement.executeQuery("SELECT to_regclass('countersign_ring')")) {
      return found.next() && found.getString(1) != null;
    }
  }

  static void requireOurs(Statement statement, Octets genesis) throws SQLException {
    DatabaseChecks.requireMayUse(statement);
    try (ResultSet row =
        statement.executeQuery("SELECT version, ring, genesis FROM countersign_ring")) {
      if (!row.next()) {
        throw new NotOurDatabase("the database has the tables of a ring, and names no ring");
      }
      if (row.getInt(1) != VERSION) {
        throw new NotOurDatabase(
            "the database's tables: " + Versions.unreadable(row.getInt(1), VERSION));
      }
      if (!row.getString(3).equals(genesis.hex())) {
        throw new NotOurDatabase(
            "the database belongs to another ring, "
                + row.getString(2)
                + ": give each ring a database of its own");
      }
    }
  }

  private static String script() {
    try (InputStream in = Database.class.getResourceAsStream("tables.sql")) {
      if (in == null) {
        throw new IllegalStateException("tables.sql is not beside its class");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return "Database[" + url.replaceFirst("\\?.*", "") + ", redacted]";
  }
}
