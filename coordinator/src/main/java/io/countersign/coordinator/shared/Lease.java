package io.countersign.coordinator.shared;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The database lease that decides which coordinator process serves the ring. Another process can
 * take it when the holder has not renewed it for {@link #LIFE}, by the database's clock, or as soon
 * as the holder dies: the holder also has an advisory lock, which the database releases with its
 * connection.
 *
 * <p>The lease alone does not stop a former holder from writing. A trigger in {@code tables.sql}
 * does, by checking the writer's incarnation. Not thread-safe.
 */
public final class Lease implements AutoCloseable {
  /** Time after which a lease that is not renewed expires. */
  public static final Duration LIFE = Duration.ofSeconds(10);

  private static final Duration ANSWER = Duration.ofSeconds(5);

  /** First half of the advisory lock key; the second half is the lease's epoch. */
  private static final int LOCKS = 0x6373; // "cs"

  private final Database database;
  private final String coordinator;
  private final String api;
  private @Nullable Connection connection;

  /** True if the session holds the advisory lock of this process's epoch. */
  private boolean locked;

  /** The serving coordinator and its API address. */
  public record Holder(String coordinator, String api) {}

  private record Row(int epoch, String life, boolean fresh, Holder holder) {}

  /**
   * @param coordinator this coordinator's name
   * @param api its API address, to which standbys refer clients
   */
  public Lease(Database database, String coordinator, String api) {
    this.database = database;
    this.coordinator = coordinator;
    this.api = api;
  }

  /** Returns the other process that holds the lease; empty if this one may take it. */
  public Optional<Holder> holder() throws SQLException {
    return with(session -> {
      Row row = row(session, "");
      return isFree(session, row) ? Optional.empty() : Optional.of(row.holder());
    });
  }

  /** Returns how far the local clock is ahead of the database's; negative if it is behind. */
  public Duration ahead(InstantSource clock) throws SQLException {
    return with(session -> {
      try (Statement statement = session.createStatement();
          ResultSet row = statement.executeQuery("SELECT clock_timestamp()")) {
        if (!row.next()) {
          throw new SQLException("the database returned no time");
        }
        return Duration.between(row.getTimestamp(1).toInstant(), clock.instant());
      }
    });
  }

  /**
   * Takes the lease if it is free.
   *
   * @return true if this process now holds it
   */
  public boolean take() throws SQLException {
    return with(session -> {
      if (!isFree(session, row(session, ""))) {
        return false; // Seen without a lock that others would wait for.
      }
      session.setAutoCommit(false);
      Row row = row(session, " FOR UPDATE");
      boolean free = isFree(session, row);
      if (free) {
        begin(session, row.epoch() + 1);
      }
      session.commit();
      session.setAutoCommit(true);
      return free;
    });
  }

  private void begin(Connection session, int epoch) throws SQLException {
    try (PreparedStatement update =
        session.prepareStatement(
            """
            UPDATE countersign_lease SET epoch = ?, coordinator = ?, api = ?, life = ?,
              until = clock_timestamp() + ? * interval '1 ms'
            """)) {
      update.setInt(1, epoch);
      update.setString(2, coordinator);
      update.setString(3, api);
      update.setString(4, database.life());
      update.setLong(5, LIFE.toMillis());
      update.executeUpdate();
    }
    locked = lock(session, "pg_try_advisory_lock", epoch);
  }

  /**
   * Renews the lease, even after expiry if no other process has taken it.
   *
   * @return true if this process still holds it
   */
  public boolean renew() throws SQLException {
    return with(session -> {
      try (PreparedStatement update =
          session.prepareStatement(
              """
              UPDATE countersign_lease SET until = clock_timestamp() + ? * interval '1 ms'
              WHERE life = ? RETURNING epoch
              """)) {
        update.setLong(1, LIFE.toMillis());
        update.setString(2, database.life());
        try (ResultSet ours = update.executeQuery()) {
          if (!ours.next()) {
            return false;
          }
          // The lock of a session that was lost may be held for a while yet.
          locked = locked || lock(session, "pg_try_advisory_lock", ours.getInt(1));
          return true;
        }
      }
    });
  }

  private static Row row(Connection session, String how) throws SQLException {
    String sql =
        "SELECT epoch, life, until > clock_timestamp(), coordinator, api FROM countersign_lease"
            + how;
    try (Statement statement = session.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      if (!row.next()) {
        throw new SQLException("the table countersign_lease is empty");
      }
      return new Row(
          row.getInt(1),
          row.getString(2),
          row.getBoolean(3),
          new Holder(row.getString(4), row.getString(5)));
    }
  }

  /** Returns true if the lease has expired, is ours, or its holder's session has ended. */
  private boolean isFree(Connection session, Row row) throws SQLException {
    if (!row.fresh() || row.life().equals(database.life())) {
      return true;
    }
    // A shared lock, so that standbys do not mistake each other for the holder.
    boolean gone = lock(session, "pg_try_advisory_lock_shared", row.epoch());
    if (gone) {
      var _ = lock(session, "pg_advisory_unlock_shared", row.epoch());
    }
    return gone;
  }

  private static boolean lock(Connection session, String function, int epoch) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet got =
            statement.executeQuery("SELECT " + function + "(" + LOCKS + ", " + epoch + ")")) {
      return got.next() && got.getBoolean(1);
    }
  }

  private interface Work<T> {
    T of(Connection session) throws SQLException;
  }

  /** Runs the work in the lease's session. After a failure, the next call reconnects. */
  private <T> T with(Work<T> work) throws SQLException {
    Connection session = connection;
    if (session == null) {
      session = database.connect(ANSWER);
      connection = session;
    }
    boolean done = false;
    try {
      T result = work.of(session);
      done = true;
      return result;
    } finally {
      if (!done) {
        leave();
      }
    }
  }

  @Override
  public void close() {
    leave();
  }

  /** Closes the session, which lets another process take the lease at once. */
  public void leave() {
    Connection session = connection;
    connection = null;
    locked = false;
    if (session != null) {
      try {
        session.close();
      } catch (SQLException e) {
        // The database ends the session when it sees the closed socket.
      }
    }
  }
}
