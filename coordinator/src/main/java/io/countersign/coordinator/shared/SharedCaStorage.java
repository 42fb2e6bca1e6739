package io.countersign.coordinator.shared;

import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the CA database in the journal's table, under persistence ids that begin with {@code ca|}.
 * So it is behind the journal's write fence, and a database needs no new table or right for it.
 *
 * <p>A value is the row with the highest sequence number of its id. Numbers start at 2, because the
 * queries for requests list every id that has a number 1.
 */
final class SharedCaStorage implements CaStorage {
  private static final Logger LOG = LoggerFactory.getLogger(SharedCaStorage.class);
  private static final Duration ANSWER = Duration.ofSeconds(30);
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final Pattern ID = Pattern.compile("ca\\|(%1$s)\\|a\\|(%1$s)".formatted(NAME));

  private static final String READ =
      "SELECT event_payload FROM event_journal WHERE persistence_id = ?"
          + " ORDER BY sequence_number DESC LIMIT 1";
  private static final String APPEND =
      """
      INSERT INTO event_journal
        (persistence_id, sequence_number, writer, event_ser_id, event_ser_manifest, event_payload)
      SELECT ?, coalesce(max(sequence_number), 1) + 1, ?, 0, 'ca-entry/1', ?
        FROM event_journal WHERE persistence_id = ?
      RETURNING sequence_number
      """;
  private static final String DELETE_OLDER =
      "DELETE FROM event_journal WHERE persistence_id = ? AND sequence_number < ?";
  private static final String EMPTY_OLDER =
      "UPDATE event_journal SET event_payload = '', deleted = TRUE"
          + " WHERE persistence_id = ? AND sequence_number < ? AND NOT deleted";
  private static final String NAMES =
      "SELECT DISTINCT persistence_id FROM event_journal WHERE persistence_id > ?"
          + " AND persistence_id < ? ORDER BY persistence_id LIMIT 2000";
  private static final String LEASE = "SELECT epoch, life FROM countersign_lease";

  private final Database database;
  private @Nullable Connection session;

  private interface Work<T> {
    T on(Connection session) throws SQLException;
  }

  SharedCaStorage(Map<String, String> settings) {
    this.database =
        new Database(
            Objects.requireNonNull(settings.get("url")),
            Objects.requireNonNull(settings.get("user")),
            Objects.requireNonNull(settings.get("password")),
            Objects.requireNonNull(settings.get("life")));
  }

  /** Returns the settings, by path, that select this storage. They include the password. */
  static Map<String, Object> settings(Database database) {
    return Map.of(
        CaStorageSettings.PATH,
        Map.of(
            "class", SharedCaStorage.class.getName(),
            "url", database.url(),
            "user", database.user(),
            "password", database.password(),
            "life", database.life()));
  }

  /** The letter after the folder lets {@link #names} bound its range in any collation. */
  private static String id(String folder, String name) {
    return "ca|" + folder + "|a|" + name;
  }

  /** Writes a row to another storage, and returns false if it is no value of the CA database. */
  static boolean copyIfValue(String id, byte[] value, CaStorage target) throws IOException {
    Matcher parts = ID.matcher(id);
    if (!parts.matches()) {
      return false;
    }
    target.write(parts.group(1), parts.group(2), value);
    return true;
  }

  @Override
  public Optional<byte[]> read(String folder, String name) throws IOException {
    return run(open -> {
      try (PreparedStatement select = prepared(open, READ, id(folder, name));
          ResultSet row = select.executeQuery()) {
        return row.next() ? Optional.of(row.getBytes(1)) : Optional.empty();
      }
    });
  }

  @Override
  public void write(String folder, String name, byte[] value) throws IOException {
    String id = id(folder, name);
    run(open -> {
      try (PreparedStatement insert = prepared(open, APPEND, id, database.life(), value, id);
          ResultSet row = insert.executeQuery()) {
        if (row.next()
            && row.getLong(1) > 2
            && !permitted(open, DELETE_OLDER, id, row.getLong(1))
            && !permitted(open, EMPTY_OLDER, id, row.getLong(1))) {
          LOG.warn("replaced CRLs stay in the database: grant its user DELETE on event_journal");
        }
        return id;
      }
    });
  }

  @Override
  public void delete(String folder, String name) throws IOException {
    if (!run(open -> permitted(open, DELETE_OLDER, id(folder, name), Long.MAX_VALUE))) {
      throw new IOException("the database's user may not delete: grant it DELETE on event_journal");
    }
  }

  /** Changes the rows of an id below a sequence number. Returns false if the user may not. */
  private static boolean permitted(Connection open, String change, String id, long below)
      throws SQLException {
    try (PreparedStatement update = prepared(open, change, id, below)) {
      update.executeUpdate();
      return true;
    } catch (SQLException e) {
      if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
        throw e;
      }
      return false;
    }
  }

  /** Only the holder of the lease can write. */
  @Override
  public String generation(String folder) throws IOException {
    return run(open -> {
      try (PreparedStatement select = prepared(open, LEASE);
          ResultSet row = select.executeQuery()) {
        return row.next() ? row.getInt(1) + " " + row.getString(2) : "";
      }
    });
  }

  @Override
  public void forEachName(String folder, NameAction action) throws IOException {
    for (List<String> page = names(folder, "");
        !page.isEmpty();
        page = names(folder, page.get(page.size() - 1))) {
      for (String name : page) {
        action.accept(name);
      }
    }
  }

  private List<String> names(String folder, String after) throws IOException {
    return run(open -> {
      try (PreparedStatement select =
              prepared(open, NAMES, id(folder, after), "ca|" + folder + "|b");
          ResultSet rows = select.executeQuery()) {
        List<String> names = new ArrayList<>();
        while (rows.next()) {
          names.add(rows.getString(1).substring(id(folder, "").length()));
        }
        return names;
      }
    });
  }

  private static PreparedStatement prepared(Connection open, String sql, Object... values)
      throws SQLException {
    PreparedStatement statement = open.prepareStatement(sql);
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  /** Runs on the one connection, which is opened again if the server has ended it. */
  private synchronized <T> T run(Work<T> work) throws IOException {
    try {
      if (session == null || !session.isValid(2)) {
        close();
        session = database.connect(ANSWER);
      }
      return work.on(session);
    } catch (SQLException e) {
      throw new IOException("the database of the coordinators: " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    Connection open = session;
    session = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }
}
