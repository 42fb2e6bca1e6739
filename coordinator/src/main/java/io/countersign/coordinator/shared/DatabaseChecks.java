package io.countersign.coordinator.shared;

import java.io.FileNotFoundException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Checks of the database's configuration. A fault that retrying cannot fix is thrown as a {@link
 * SQLNonTransientException} whose message names the cause and the next step.
 */
final class DatabaseChecks {
  private static final int POOLER_PROBES = 8;

  /** The GRANT statements that the user lacks. */
  private static final String MISSING_GRANTS =
      """
      SELECT format('GRANT %s ON %s TO %I', privilege, object, current_user)
      FROM (VALUES ('SELECT', 'countersign_ring'),
          ('SELECT', 'countersign_lease'), ('UPDATE', 'countersign_lease'),
          ('SELECT', 'countersign_record'), ('INSERT', 'countersign_record'),
          ('SELECT', 'event_journal'), ('INSERT', 'event_journal')) AS needed (privilege, object)
      WHERE NOT has_table_privilege(object, privilege)
      UNION ALL
      SELECT format('GRANT USAGE ON SEQUENCE event_journal_ordering_seq TO %I', current_user)
      WHERE NOT has_sequence_privilege('event_journal_ordering_seq', 'USAGE, UPDATE')
      """;

  private DatabaseChecks() {}

  /** Adds the next step to a connection failure whose cause is a known mistake. */
  static SQLException explained(SQLException failure) {
    String step = nextStep(failure);
    if (step == null) {
      return failure;
    }
    // Not as its cause: callers report the innermost message.
    SQLException explained =
        new SQLNonTransientException(failure.getMessage() + " - " + step, failure.getSQLState());
    explained.addSuppressed(failure);
    return explained;
  }

  private static @Nullable String nextStep(SQLException failure) {
    if (failure.getCause() instanceof FileNotFoundException) {
      return "to verify the server, add sslrootcert=FILE to the URL, with the certificate of the"
          + " authority that issued the server's";
    }
    if (failure.getCause() instanceof SSLHandshakeException) {
      return "check that sslrootcert=FILE in the URL has the certificate of the authority that"
          + " issued the server's";
    }
    return switch (String.valueOf(failure.getSQLState())) {
      case "28000", "28P01" -> "check the user, the password file and the server's pg_hba.conf";
      case "3D000" -> "create the database, or correct its name in the URL";
      case "42501" -> "grant the user CONNECT on the database";
      default -> null;
    };
  }

  /**
   * Refuses a pooler that shares server sessions between its clients. The lease is a lock of the
   * session and the fence reads a setting of the session: neither would say who serves.
   */
  static void requireOwnSessions(Connection one, Connection other) throws SQLException {
    int first = serverProcess(one);
    int second = serverProcess(other);
    boolean own = first != second;
    for (int i = 0; own && i < POOLER_PROBES; i++) {
      // In uneven turns, so that a pool that rotates its sessions cannot keep step.
      own = i % 3 == 2 ? serverProcess(other) == second : serverProcess(one) == first;
    }
    if (!own) {
      throw new SQLNonTransientException(
          "a connection pooler shares server sessions between its clients: connect to PostgreSQL"
              + " directly, or set the pooler to session mode (PgBouncer: pool_mode = session)");
    }
  }

  private static int serverProcess(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
      return row.next() ? row.getInt(1) : 0;
    }
  }

  /** Requires the right to create the tables. */
  static void requireMayCreate(Statement statement) throws SQLException {
    requireGrants(
        statement,
        "may not create tables",
        """
        SELECT format('GRANT USAGE, CREATE ON SCHEMA %s TO %I',
          coalesce(quote_ident(current_schema()), '<the schema in its search_path>'), current_user)
        WHERE has_schema_privilege(current_schema(), 'CREATE') IS NOT TRUE
        """);
  }

  /** Requires the rights to use tables that exist. */
  static void requireMayUse(Statement statement) throws SQLException {
    requireGrants(statement, "may not use the ring's tables", MISSING_GRANTS);
  }

  private static void requireGrants(Statement statement, String fault, String query)
      throws SQLException {
    List<String> grants = new ArrayList<>();
    try (ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        grants.add(rows.getString(1));
      }
    }
    if (!grants.isEmpty()) {
      throw new SQLNonTransientException(
          "the database user " + fault + ": have the owner run " + String.join("; ", grants));
    }
  }

  /** Returns false if the server runs with {@code fsync = off}, which no session can override. */
  static boolean syncs(Statement statement) throws SQLException {
    try (ResultSet row = statement.executeQuery("SELECT current_setting('fsync')::boolean")) {
      return row.next() && row.getBoolean(1);
    }
  }
}
