package io.countersign.admin.internal.hosts;

import static io.countersign.admin.internal.Mistakes.require;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.PassphraseSource;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogInUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The move of a stopped device's passphrase to exactly one of three places. It stores the
 * passphrase, reads it back, changes the configuration, and only then destroys the old copy.
 *
 * @param toCredential the file of a systemd credential
 * @param toToken the PKCS#11 URI of an object
 * @param pinFile the file from which the device reads that token's PIN
 */
public record PassphraseMove(
    @Nullable Path toCredential,
    @Nullable String toToken,
    @Nullable Path toFile,
    @Nullable Path pinFile) {
  /** The device, and a sentence on what happened and what is left to do. */
  public record Result(String node, String summary) {}

  public PassphraseMove {
    require(
        Stream.of(toCredential != null, toToken != null, toFile != null).filter(one -> one).count()
            == 1,
        "give one of --to-credential, --to-token and --to-file");
    require((toToken == null) == (pinFile == null), "--to-token and --pin-file go together");
  }

  /** Moves the passphrase of the device with this configuration file. */
  public Result applyTo(Path file) throws IOException {
    NodeConfig config = NodeConfigReader.read(file);
    if (!(config.part() instanceof NodeConfig.DevicePart device)) {
      throw new AdminException(Reason.LOCAL, config.node() + " is not a device: name one");
    }

    require(
        Protection.of(file.toAbsolutePath().resolveSibling("")).isEmpty(),
        config.node() + " keeps all its secrets under a token: use 'countersign node protect'");
    try {
      FileLogStore lock = FileLogStore.open(config.log());
      try (lock) {
        return new Result(config.node(), move(device.passphrase(), new ConfigFile(file)));
      }
    } catch (LogInUse e) {
      throw new AdminException(Reason.LOCAL, config.node() + " is running: stop it first");
    } catch (TlsException e) {
      throw new AdminException(Reason.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  private String move(PassphraseSource old, ConfigFile config) throws IOException {
    byte[] passphrase = old.bytes();
    PassphraseSource next;
    try {
      next = store(old, passphrase);
    } finally {
      Arrays.fill(passphrase, (byte) 0);
    }
    PassphraseSource.SETTINGS.forEach(setting -> config.remove("device." + setting));
    String result = "the passphrase has moved";
    if (toCredential != null) {
      config.set("device.passphrase-credential", ConfigUtil.quoteString(next.credential()));
      result +=
          "; add LoadCredential=%s:%s to the device's unit"
              .formatted(next.credential(), absolute(toCredential));
    } else {
      String setting = toToken == null ? "device.passphrase-file" : "device.pin-file";
      config.set(setting, ConfigUtil.quoteString(next.file().toString()));
    }
    if (toToken != null) {
      config.set("device.passphrase-token", ConfigUtil.quoteString(toToken));
    }
    config.save();
    if (old.plainFile().isEmpty()) {
      return result + "; delete the old " + (old.token().isEmpty() ? "credential" : "token object");
    }
    Destruction.ofTree(old.file().toRealPath());
    Files.deleteIfExists(old.file());
    return result + "; " + old.file() + " is destroyed";
  }

  private PassphraseSource store(PassphraseSource old, byte[] passphrase) throws IOException {
    if (toToken != null && pinFile != null) {
      require(
          toToken.contains("module-path="),
          "add ?module-path=FILE to the URI, so that the device finds the token's library");
      PassphraseSource token = new PassphraseSource(absolute(pinFile), "", toToken);
      requireApart(old, token.file());
      requirePrivate("PIN of the token", token.file());
      token.storeOnToken(passphrase);
      requireSame(passphrase, token.bytes(), "that object of the token");
      return token;
    }
    Path target = absolute(toCredential == null ? toFile : toCredential);
    String credential = toCredential == null ? "" : String.valueOf(target.getFileName());
    require(
        toCredential == null || PassphraseSource.isCredentialName(credential),
        "a credential's name may have only letters, digits and ._@-: rename the file");
    requireApart(old, target);
    if (Files.notExists(target)) {
      require(
          Files.isDirectory(target.resolveSibling("")),
          target.resolveSibling("") + " is missing: create it with mode 0700");
      DurableFiles.create(target, passphrase);
      DurableFiles.syncParent(target);
    }
    requireSame(passphrase, Secrets.octets(target), target.toString());
    if (toFile != null) {
      requirePrivate("passphrase of the shares", target);
    }
    return new PassphraseSource(target, credential, "");
  }

  private static Path absolute(@Nullable Path path) {
    return Objects.requireNonNull(path).toAbsolutePath().normalize();
  }

  private static void requireApart(PassphraseSource old, Path target) throws IOException {
    require(
        old.plainFile().isEmpty() || !Files.exists(target) || !Files.isSameFile(old.file(), target),
        target + " holds the passphrase now: name another file");
  }

  private static void requirePrivate(String what, Path file) {
    ProblemList problems = new ProblemList();
    problems.secret(what, file);
    ConfigException.throwIfAny("the device would not start", problems);
  }

  private static void requireSame(byte[] passphrase, byte[] stored, String place) {
    boolean same = MessageDigest.isEqual(passphrase, stored);
    Arrays.fill(stored, (byte) 0);
    require(same, place + " holds something else, and is not replaced: choose another");
  }
}
