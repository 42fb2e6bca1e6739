package io.countersign.deploy.local;

import io.countersign.deploy.local.RingFolder.NodeFolder;
import io.countersign.protocol.engine.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The PostgreSQL database that the coordinators of a local ring share. Each coordinator gets a copy
 * of the password file.
 *
 * @param url the JDBC URL
 * @param passwordFile holds the user's password on its first line
 */
public record SharedDatabase(String url, String user, Path passwordFile) {
  private static final Pattern GIVEN = Pattern.compile("(?m)^\\s*coordinator\\.database\\b");

  /**
   * Configures the database for every coordinator that has none.
   *
   * @return true if any configuration changed
   */
  public boolean giveTo(RingFolder ring) throws IOException {
    // The password file may be a pipe, which can be read only once.
    Path source = passwordFile;
    boolean given = false;
    for (NodeFolder node : ring.coordinators()) {
      String config = Files.readString(node.config());
      if (!GIVEN.matcher(config).find()) {
        Path copy = node.keys().resolve("database.password");
        Files.deleteIfExists(copy);
        PrivateFiles.create(copy, SecretFile.read(source));
        source = copy;
        PrivateFiles.replace(node.config(), config + text());
        given = true;
      }
    }
    return given;
  }

  private String text() {
    return """
    # Shared with the ring's other coordinators, in place of the journal.
    coordinator.database { url = "%s", user = "%s", password-file = keys/database.password }
    """
        .formatted(escaped(url), escaped(user));
  }

  private static String escaped(String text) {
    return text.replace("\\", "\\\\").replace("\"", "\\\"");
  }
}
