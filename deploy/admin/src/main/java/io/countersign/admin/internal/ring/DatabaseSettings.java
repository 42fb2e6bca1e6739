package io.countersign.admin.internal.ring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.SharedDatabase;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The database, if any, that a local ring's coordinators share.
 *
 * @param password the file with the user's password
 */
public record DatabaseSettings(@Nullable String url, String user, @Nullable Path password) {
  private static final String URL = "--database-url";
  private static final String PASSWORD = "--database-password-file";
  private static final String HOW =
      URL + " jdbc:postgresql://HOST:5432/NAME, --database-user and " + PASSWORD;

  /**
   * Checks that these settings suit a number of coordinators.
   *
   * @throws AdminException if there are several and no database is given
   */
  public void requireFor(int coordinators) {
    if (coordinators > 1 && (url == null || password == null)) {
      throw new AdminException(
          Reason.LOCAL, "several coordinators share a PostgreSQL database: add " + HOW);
    }
  }

  /** Configures the ring's coordinators to use the database, if one is given. */
  void giveTo(RingFolder ring, Listener listener) throws IOException {
    String where = url;
    Path secret = password;
    if (where == null || secret == null) {
      if (where != null || secret != null) {
        throw new AdminException(Reason.LOCAL, "a database needs " + HOW);
      }
      return;
    }
    if (!new SharedDatabase(where, user, secret).giveTo(ring)) {
      listener.progress("the ring's coordinators already have a database: " + URL + " is ignored");
    }
  }
}
