package io.countersign.deploy.cli.internal.member;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.host.ConfigFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.PassphraseSource;
import io.countersign.deploy.config.Problems;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogInUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign node move-passphrase}: stores the passphrase, reads it back, changes the
 * configuration, and only then destroys the old copy.
 */
@Command(
    name = "move-passphrase",
    description = {
      "Move a device's passphrase away from its shares.",
      "It moves to a systemd credential, a PKCS#11 token or another file. Stop the device first."
          + " See docs/installing.md.",
      "Example: countersign node move-passphrase amber --to-credential /mnt/keys/amber.shares",
      "Exit codes: 0 moved; 1 usage or local error."
    },
    mixinStandardHelpOptions = true)
public final class MovePassphraseCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Parameters(arity = "0..1", paramLabel = "NAME", description = "A device of the local ring.")
  private String name = "";

  @Option(
      names = "--conf",
      paramLabel = "FILE",
      description = "The device's configuration, instead of NAME.")
  private @Nullable Path conf;

  @Option(
      names = "--to-credential",
      paramLabel = "FILE",
      description = "Write it to this file for systemd. The credential has the file's name.")
  private @Nullable Path toCredential;

  @Option(
      names = "--to-token",
      paramLabel = "pkcs11:URI",
      description = "Store it on this token, labelled as object= in the URI says.")
  private @Nullable String toToken;

  @Option(
      names = "--to-file",
      paramLabel = "FILE",
      description = "Write it to this file, which the device then reads.")
  private @Nullable Path toFile;

  @Option(
      names = "--pin-file",
      paramLabel = "FILE",
      description = "With --to-token: the file from which the device reads the token's PIN.")
  private @Nullable Path pinFile;

  @Override
  public Integer call() throws IOException {
    require(name.isEmpty() != (conf == null), "give either the device's NAME or --conf FILE");
    require(
        Stream.of(toCredential != null, toToken != null, toFile != null).filter(one -> one).count()
            == 1,
        "give one of --to-credential, --to-token and --to-file");
    require((toToken == null) == (pinFile == null), "--to-token and --pin-file go together");
    Path file = conf == null ? options.node(name).config() : conf;
    NodeConfig config = NodeConfigReader.read(file);
    if (!(config.part() instanceof NodeConfig.DevicePart device)) {
      throw new CommandFailure(ExitCode.LOCAL, config.node() + " is not a device: name one");
    }
    String result;
    try {
      FileLogStore lock = FileLogStore.open(config.log());
      try (lock) {
        result = move(device.passphrase(), new ConfigFile(file));
      }
    } catch (LogInUse e) {
      throw new CommandFailure(ExitCode.LOCAL, config.node() + " is running: stop it first");
    } catch (TlsException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
    if (options.json()) {
      Console.json(Map.of("node", config.node(), "result", result));
    } else {
      Console.say(config.node() + ": " + result);
    }
    return ExitCode.DONE.code();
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
    Problems problems = new Problems();
    problems.secret(what, file);
    problems.throwIfAny("the device would not start");
  }

  private static void requireSame(byte[] passphrase, byte[] stored, String place) {
    boolean same = MessageDigest.isEqual(passphrase, stored);
    Arrays.fill(stored, (byte) 0);
    require(same, place + " holds something else, and is not replaced: choose another");
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CommandFailure(ExitCode.LOCAL, otherwise);
    }
  }
}
