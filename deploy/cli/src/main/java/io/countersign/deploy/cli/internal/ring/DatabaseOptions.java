package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.ring.DatabaseSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Options for the number of coordinators in a new local ring, and the database that several of them
 * share.
 */
final class DatabaseOptions {

  @Option(
      names = "--coordinators",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of coordinators (default: 1, with an embedded journal). 3 to 9 share a"
              + " PostgreSQL database and survive the loss of any minority.")
  private int coordinators;

  @Option(names = "--database-url", paramLabel = "URL", description = "JDBC URL of the database.")
  private @Nullable String url;

  @Option(
      names = "--database-user",
      paramLabel = "NAME",
      defaultValue = "countersign",
      description = "Database user (default: countersign).")
  private String user = "countersign";

  @Option(
      names = "--database-password-file",
      paramLabel = "FILE",
      description = "File whose first line is the user's password.")
  private @Nullable Path password;

  DatabaseSettings settings() {
    return new DatabaseSettings(url, user, password);
  }

  int coordinators() {
    settings().requireFor(coordinators);
    return coordinators;
  }
}
