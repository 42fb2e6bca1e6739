package io.countersign.admin.internal.changes.join;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.hosts.ConfigFile;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.SatelliteBook;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Puts a replaced party's new keys into its existing directory. Its settings, cards and journal
 * stay. One key seals a log from its first entry, so the old log is set aside and a new one begins.
 */
record KeySwap(
    Ring ring,
    Ring.Party party,
    Welcome welcome,
    Newcomer newcomer,
    Clock clock,
    Listener listener) {
  /** Swaps the keys, then destroys the newcomer's copy of them. Until then it can be repeated. */
  void in(Path place, NodeSettings settings) throws IOException {
    if (party.role() == Role.REQUESTER) {
      swapKeys(NodeConfigReader.readClient(place.resolve("client.conf")).sources());
      // Unfinished requests are signed with the former key.
      PrivateFiles.deleteTree(place.resolve("requests"));
    } else {
      inNode(new RingFolder.NodeFolder(place), settings);
    }
    Files.delete(newcomer.path().resolve(Newcomer.REQUEST));
    Destruction.ofTree(newcomer.path());
  }

  private void inNode(RingFolder.NodeFolder node, NodeSettings settings) throws IOException {
    finishMove(node.path().resolve("log"));
    NodeConfig config = NodeConfigReader.read(node.config());
    requireSameToken(node.path());
    NodeProcess process = new NodeProcess(node);
    if (process.alive().isEmpty() && process.find().isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          party.name()
              + " still runs with its former keys: stop it, and run 'countersign node install'"
              + " again");
    }
    process.hold();
    process.kill();
    swapLog(config.log());
    swapKeys(NodeKeys.Sources.of(config));
    ConfigFile file = new ConfigFile(node.config());
    if (party.role() == Role.COORDINATOR) {
      file.set(
          "coordinator.api",
          "{ " + ConfigFile.fields(Endpoint.parse(newcomer.request().api())) + " }");
    }
    settings.applyTo(file, party.role(), listener);
    file.save();
    process.release();
  }

  /** The new keys take the protection of the directory, which must not be less than they have. */
  private void requireSameToken(Path place) throws IOException {
    Optional<String> wanted = Protection.of(newcomer.path()).map(one -> one.key().id());
    if (wanted.isPresent() && !wanted.equals(Protection.of(place).map(one -> one.key().id()))) {
      throw new AdminException(
          Reason.LOCAL,
          "the new keys of %1$s are under a token that %2$s does not use: run 'countersign node protect %1$s' with that token, or move the directory away if its own token is lost; then repeat this command"
              .formatted(party.name(), place));
    }
  }

  private void swapKeys(NodeKeys.Sources old) throws IOException {
    welcome.copyTo(old.recordFile());
    Path keys = newcomer.keys();
    Path keystore = old.tls().keystore();
    String renewed = String.valueOf(TlsKeys.beside(keystore, "*").getFileName());
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(keystore.resolveSibling(""), renewed)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    NodeSettings.copySecret(keys.resolve("tls.p12"), keystore);
    NodeSettings.copySecret(keys.resolve("tls.passphrase"), old.tls().passphraseFile());
    Path agreement = old.agreement();
    if (agreement != null) {
      NodeSettings.copySecret(keys.resolve("agreement.pem"), agreement);
    }
    NodeSettings.copySecret(keys.resolve("identity.pem"), old.identity());
  }

  private static Path next(Path log) {
    return log.resolveSibling(log.getFileName() + ".new");
  }

  /**
   * Recovers from a crash between the two moves of {@link #swapLog}, when the new log is complete.
   * It comes first because a configuration without its log cannot be read.
   */
  private static void finishMove(Path log) throws IOException {
    if (Files.notExists(log) && Files.exists(next(log))) {
      PrivateFiles.move(next(log), log);
    }
  }

  private void swapLog(Path log) throws IOException {
    String former =
        LogVerification.claimed(log)
            .map(NodeIdentity::serial)
            .orElse("unreadable-" + ring.sequence());
    if (former.equals(party.serial())) {
      return;
    }
    Collection<LogEntry> switches =
        party.role() == Role.SATELLITE ? switches(log, former) : List.of();
    Path next = next(log);
    PrivateFiles.deleteTree(next);
    try (IdentitySigner identity = PartyFiles.identity(newcomer.keys());
        NodeLog begun = NodeLog.create(next, LogOwners.of(party.name(), identity), clock)) {
      for (LogEntry entry : switches) {
        begun.commit(List.of(entry));
      }
    }
    Path aside = log.resolveSibling(log.getFileName() + "-" + former);
    PrivateFiles.move(log, aside);
    PrivateFiles.move(next, log);
    listener.progress("the former log of " + party.name() + " is kept in " + aside);
  }

  /** Returns a satellite's last switch of each device, so that new keys switch no device on. */
  private Collection<LogEntry> switches(Path log, String serial) throws IOException {
    Map<String, LogEntry> last = new TreeMap<>();
    Ring.Party writer =
        ring.history(party.name()).stream()
            .filter(was -> was.serial().equals(serial))
            .findFirst()
            .orElseThrow(() -> damaged(log, "its first entry names no key of this satellite"));
    LogVerification.Result result =
        LogVerification.of(
            log,
            new NodeIdentity(party.name(), serial),
            writer::verify,
            new LogVerification.Visitor() {
              @Override
              public void record(LogRecord record) {
                if (record.kind().equals(SatelliteBook.SWITCHED)) {
                  last.put(record.text("device"), LogEntry.of(record.kind(), record.body()));
                }
              }

              @Override
              public void seal(LogHead head) {}
            });
    if (result instanceof LogVerification.Damaged damage) {
      throw damaged(log, damage.file() + ", line " + damage.line() + ": " + damage.reason());
    }
    return last.values();
  }

  private AdminException damaged(Path log, String why) {
    return new AdminException(
        Reason.INTEGRITY,
        ("the new keys of %s are not installed: its log is damaged (%s), so devices that it"
                + " switched off could come on. Restore %s from a backup and repeat this command."
                + " Without a backup, move the node's whole directory elsewhere and repeat this"
                + " command with --operators: its operators must then switch each device on")
            .formatted(party.name(), why, log));
  }
}
