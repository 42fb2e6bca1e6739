package io.countersign.admin.internal.hosts;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.SecretPaths;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.TlsException;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.engine.internal.token.TokenKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogInUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Moves a stopped node's secrets to a PKCS#11 token, to another, or back to plain files, for {@code
 * node protect}. It tests the new key, lists it in {@code token.json}, rewrites each file, and only
 * then drops the former key. The node can start after any step, and the move can be repeated or
 * reversed from there.
 */
public final class SecretMove {
  /** The nodes whose secrets a token can protect. */
  public static final Set<Role> ROLES = Set.of(Role.DEVICE, Role.AGENTS);

  private final Path directory;
  private final Path conf;
  private final Path passphraseFile;
  private final NodeConfig config;
  private final Listener listener;
  private final Consumer<String> done;

  public SecretMove(Path conf, Listener listener) throws IOException {
    this(conf, listener, step -> {});
  }

  /**
   * @param done gets the name of each step that has changed the disk
   */
  SecretMove(Path conf, Listener listener, Consumer<String> done) throws IOException {
    this.directory = conf.toAbsolutePath().resolveSibling("").toRealPath();
    this.conf = directory.resolve(conf.getFileName());
    this.passphraseFile = directory.resolve("keys").resolve(ProtectedFiles.PASSPHRASE);
    this.config = NodeConfigReader.read(this.conf);
    this.listener = listener;
    this.done = done;
  }

  public String node() {
    return config.node();
  }

  /** Returns the sentence that follows a node's name. */
  public static String summary(Optional<TokenKey> key) {
    return key.map(one -> "its secrets open only with token " + one.description())
        .orElse("its secrets need no token");
  }

  /**
   * Moves the secrets, and returns the key that they are under.
   *
   * @param token empty for plain files
   */
  public Optional<TokenKey> to(Optional<TokenChoice> token, boolean needsBackup)
      throws IOException {
    require(
        ROLES.contains(config.role()),
        node() + " is neither a device nor an approvers' node: name one");
    requireOwner();
    try {
      FileLogStore lock = FileLogStore.open(config.log());
      try (lock) {
        return move(token, needsBackup);
      }
    } catch (LogInUse e) {
      throw new AdminException(Reason.LOCAL, node() + " is running: stop it first");
    } catch (TlsException | ShareFileException | TokenException e) {
      throw new AdminException(Reason.LOCAL, node() + ": " + e.getMessage());
    }
  }

  private void requireOwner() throws IOException {
    Path probe = FileAccess.temporaryFile(directory);
    try {
      require(
          Files.getOwner(probe).equals(Files.getOwner(directory)),
          "%s could not read this user's files: run this as %s"
              .formatted(node(), Files.getOwner(directory)));
    } finally {
      Files.delete(probe);
    }
  }

  private Optional<TokenKey> move(Optional<TokenChoice> token, boolean needsBackup)
      throws IOException {
    Set<Path> files = files();
    Optional<TokenKey> key =
        token.isPresent() ? token.get().find(directory, node()) : Optional.empty();
    boolean inUse = key.isPresent() && isInUse(key.get(), files);
    if (inUse) { // Its PIN or its place may have changed.
      token.orElseThrow().adopt(directory, key.orElseThrow());
    }
    Ring ring = requireReadable(files);
    boolean exposed = token.isPresent() && !ring.keysOf(node()).isEmpty();
    if (exposed && !inUse && needsBackup) {
      requireBackup(ring);
    }
    byte[] passphrase = passphrase();
    try {
      Optional<Protection> target = Optional.empty();
      if (token.isPresent()) {
        target =
            Optional.of(
                key.isPresent()
                    ? token.get().adopt(directory, key.get())
                    : token.get().enrol(directory, node()));
        done.accept(Protection.FILE);
      }
      rewrite(files, passphrase, ring, new SecretRewriter(target, done));
      Protection.retain(directory, target.map(Protection::key));
      if (exposed) {
        listener.progress(
            "start %s and rehearse. Earlier copies of its disk keep their shares until 'countersign key refresh --all', after which take new backups, and can pose as it until 'countersign device replace %s'"
                .formatted(node(), node()));
      }
      return target.map(Protection::key);
    } finally {
      Arrays.fill(passphrase, (byte) 0);
    }
  }

  /** Rewrites all secrets. The passphrase is last, since a device reports a token by that file. */
  private void rewrite(Set<Path> files, byte[] passphrase, Ring ring, SecretRewriter rewriter)
      throws IOException {
    for (Path file : files) {
      rewriter.move(file);
    }
    if (config.part() instanceof NodeConfig.DevicePart device) {
      new PassphraseRenewal(conf, device, passphraseFile, rewriter, listener)
          .run(passphrase, ring.formatVersion());
      // An interrupted move may have left this file beside a passphrase that is kept elsewhere.
      rewriter.move(passphraseFile);
    }
  }

  private boolean isInUse(TokenKey key, Set<Path> files) throws IOException {
    for (Path file : Stream.concat(files.stream(), Stream.of(passphraseFile)).toList()) {
      if (ProtectedFiles.keyId(file).equals(Optional.of(key.id()))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the secret files, without the passphrase. */
  private Set<Path> files() throws IOException {
    Set<Path> files = new TreeSet<>();
    for (Path named : SecretPaths.of(config)) {
      require(
          isGoverned(named) && !Files.isSymbolicLink(named),
          "a token cannot protect %s there: move the file itself into %s, and correct node.conf"
              .formatted(named, directory.resolve("keys")));
      files.add(named.toRealPath());
    }
    try (Stream<Path> all = Files.walk(directory, 2)) {
      // Closing a lock's file would release the lock.
      for (Path file :
          all.filter(one ->
                  Files.isRegularFile(one, LinkOption.NOFOLLOW_LINKS)
                      && !one.toString().matches(".*\\.(new|lock)"))
              .toList()) {
        if (ProtectedFiles.isSecret(directory.relativize(file).toString())
            || (isGoverned(file) && ProtectedFiles.isEncrypted(file))) {
          files.add(file);
        }
      }
    }
    if (config.part() instanceof NodeConfig.DevicePart device) {
      require(
          device.shares().toRealPath().equals(directory.resolve("shares")),
          "a token cannot protect %s there: move it to %s, and correct node.conf"
              .formatted(device.shares(), directory.resolve("shares")));
      files.remove(passphraseFile);
      files.remove(device.passphrase().file());
    }
    return files;
  }

  private boolean isGoverned(Path file) throws IOException {
    return file.toRealPath().resolve("../..").normalize().equals(directory);
  }

  /** Opens every secret before one changes, so that a lost token never leads to a new key. */
  private Ring requireReadable(Set<Path> files) throws IOException {
    for (Path file : files) {
      Arrays.fill(SecretFile.read(file), (byte) 0);
    }
    Path ceremony = ringFolder().ceremony();
    require(
        !Files.exists(ceremony.resolve("seats").resolve(node())),
        node()
            + " takes part in a ceremony, whose shares are under its present passphrase: finish it, or run 'countersign ring ceremony abort'");
    try (NodeKeys keys = NodeKeys.open(config, Clock.systemUTC())) {
      return keys.ring();
    }
  }

  /** Returns a device's passphrase, checked against a share. The caller wipes it. */
  private byte[] passphrase() throws IOException {
    if (!(config.part() instanceof NodeConfig.DevicePart device)) {
      return new byte[0];
    }
    try (Passphrase passphrase = device.passphrase().open()) {
      ShareVault.sealingKey(device.shares(), passphrase, Engines.best()).close();
      return passphrase.copy();
    }
  }

  private RingFolder ringFolder() {
    return new RingFolder(directory.resolve("../..").normalize());
  }

  private void requireBackup(Ring ring) {
    require(
        new KeptReceipts(ringFolder(), ring).confirmsCopyOf(node()),
        "%s has no current backup with a receipt on this host, and a lost token loses its shares: run 'countersign backup %s' and 'backup verify' first, or add --without-backup"
            .formatted(node(), node()));
  }
}
