package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.SharedDatabase;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Options for the number of coordinators in a new local ring, and the database that several of them
 * share.
 */
final class DatabaseOptions {
  static final String URL = "--database-url";
  private static final String PASSWORD = "--database-password-file";
  private static final String HOW =
      URL + " jdbc:postgresql://HOST:5432/NAME, --database-user and " + PASSWORD;

  @Option(
      names = "--coordinators",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of coordinators (default: 1, with an embedded journal). 3 to 9 share a"
              + " PostgreSQL database and survive the loss of any minority.")
  private int coordinators;

  @Option(names = URL, paramLabel = "URL", description = "JDBC URL of the database.")
  private @Nullable String url;

  @Option(
      names = "--database-user",
      paramLabel = "NAME",
      defaultValue = "countersign",
      description = "Database user (default: countersign).")
  private String user = "countersign";

  @Option(
      names = PASSWORD,
      paramLabel = "FILE",
      description = "File whose first line is the user's password.")
  private @Nullable Path password;

  /**
   * Returns the number of coordinators.
   *
   * @throws CommandFailure if there are several and no database is given
   */
  int coordinators() {
    if (coordinators > 1 && (url == null || password == null)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "several coordinators share a PostgreSQL database: add " + HOW);
    }
    return coordinators;
  }

  /** Configures the ring's coordinators to use the database, if one is given. */
  void giveTo(RingFolder ring) throws IOException {
    String where = url;
    Path secret = password;
    if (where == null || secret == null) {
      if (where != null || secret != null) {
        throw new CommandFailure(ExitCode.LOCAL, "a database needs " + HOW);
      }
      return;
    }
    if (!new SharedDatabase(where, user, secret).giveTo(ring)) {
      Console.say("the ring's coordinators already have a database: " + URL + " is ignored");
    }
  }
}
