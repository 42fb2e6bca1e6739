package io.countersign.admin.internal.hosts.site;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.coordinator.shared.Database;
import io.countersign.coordinator.shared.NotOurDatabase;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.protocol.engine.EngineReport;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The checks that a host makes alone. Each throws {@link AdminException}. */
final class HostCheck {
  private HostCheck() {}

  static void requireJava() {
    try {
      require(
          List.of(SSLContext.getDefault().getDefaultSSLParameters().getProtocols())
              .contains("TLSv1.3"),
          "the Java in %s has TLS 1.3 turned off: remove it from jdk.tls.disabledAlgorithms in java.security"
              .formatted(System.getProperty("java.home")));
    } catch (NoSuchAlgorithmException e) {
      throw new AdminException(
          Reason.LOCAL,
          "this Java has no TLS (%s): install a complete runtime (Debian 13: apt-get install openjdk-25-jre-headless)"
              .formatted(Causes.of(e)));
    }
  }

  static void requireLibraries(String device, boolean ed25519) {
    EngineReport openssl = Engines.report().get(0);
    require(
        openssl.usable(),
        "device %s needs OpenSSL's libcrypto to wipe its shares from memory, and this host cannot use it (%s): install it (Debian: apt-get install openssl), and repeat this command"
            .formatted(device, openssl.reason()));
    require(!ed25519 || Sodium.isUsable(), "device " + device + ": " + Sodium.MISSING);
  }

  /** Returns the database that the options name, if any. */
  static Optional<NodeConfig.DatabasePart> database(NodeSettings settings) {
    Path password = settings.password();
    if (settings.url().isEmpty() && password == null) {
      return Optional.empty();
    }
    if (password == null || !settings.url().startsWith(Database.SCHEME)) {
      throw new AdminException(Reason.LOCAL, NodeSettings.DATABASE_OPTIONS);
    }
    // It is read for the check, and again for the installation.
    require(
        Files.isRegularFile(password) && Files.isReadable(password),
        "--database-password-file: " + password + " is not a readable, regular file");
    return Optional.of(new NodeConfig.DatabasePart(settings.url(), settings.user(), password));
  }

  /**
   * Requires that a coordinator could use a database.
   *
   * @param ring the fingerprint of the ring whose tables it may have: no bytes for a new ring, and
   *     empty if the ring is not known yet
   */
  static void requireUsable(String host, NodeConfig.DatabasePart database, Optional<Octets> ring) {
    try {
      database.open().check(ring.orElse(Octets.EMPTY));
    } catch (SQLException e) {
      throw unusable(host, database, e);
    } catch (NotOurDatabase e) {
      if (ring.isPresent()) {
        throw unusable(host, database, e);
      }
    }
  }

  private static AdminException unusable(
      String host, NodeConfig.DatabasePart database, Exception cause) {
    return new AdminException(
        Reason.LOCAL,
        "%s cannot use the database %s: %s. Fix that, or the --database options, and repeat this command"
            .formatted(host, database.url().replaceFirst("\\?.*", ""), cause.getMessage()));
  }
}
