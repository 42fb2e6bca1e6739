package io.countersign.admin.internal.backup.content;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.parser.ConfigDocument;
import com.typesafe.config.parser.ConfigDocumentFactory;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.admin.internal.hosts.SecretMove;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.coordinator.internal.ca.Inventory;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.PassphraseSource;
import io.countersign.deploy.config.internal.SecretPaths;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.device.internal.log.CertificateCopies;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.log.LogArchive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The files of a party, arranged so that they work in one directory anywhere: what its
 * configuration names elsewhere is taken in, and the setting rewritten.
 *
 * <p>The party may be running. Its files are replaced atomically or only grow, and a cut-off end is
 * treated like an interrupted write. They are read in the reverse of the order in which a node
 * writes them, so the audit log covers everything else. Only the console's accounts follow it,
 * because one that is older than the log is never used.
 */
public final class PartyContent {
  public static final String RECORD = "ring.jws";
  public static final String PASSPHRASE = "keys/shares.passphrase";

  /** The file that names the restore which made this directory. No backup includes it. */
  public static final String TICKET = "restored";

  public static final String SHARES = "shares";
  private static final String LOG = "log";

  /** The number of bytes at the start of a file that show if an HSM protects it. */
  private static final int START_BYTES = 16;

  private static final int MAX_CONFIG_BYTES = 256 * 1024;

  /**
   * Process state, locks, temporary files, the indexes that a coordinator derives from its journal,
   * the copies of certificates that it sends to a device again, and the records, which a backup has
   * in its public part. A coordinator's Raft log and id are left out too, because a restored member
   * that kept its id could vote twice. So are the journals that it has set aside.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          CertificateCopies.FOLDER
              + "(/.*)?|run(/.*)?|journal/("
              + RequestHistory.FOLDER
              + "|"
              + Inventory.FOLDER
              + "|raft|raft-[^/]*|set-aside)(/.*)?|"
              + TICKET
              + "|"
              + Protection.OWN_FILES
              + "|ring\\.jws|records/[^/]*\\.jws|(log|journal)/[^/]*\\.lock|log/archive/.*\\.part|.*\\.(new|next|tmp)");

  private final Path directory;
  private final Path conf;
  private final Map<String, Path> files = new TreeMap<>();
  private final Map<String, String> settings = new LinkedHashMap<>();
  private Optional<NodeConfig.DevicePart> device = Optional.empty();
  private Optional<Path> accounts = Optional.empty();
  private Optional<FormerProtection> protection = Optional.empty();

  private Optional<Path> log = Optional.empty();
  private int archived;

  private PartyContent(Path conf, NodeKeys.Sources party) throws IOException {
    this.directory = conf.toAbsolutePath().resolveSibling("").toRealPath();
    this.conf = conf;
    addTree("", directory);
    settings.put("record.file", RECORD);
    add("identity", "keys/identity.pem", party.identity());
    Path keystore = party.tls().keystore();
    String stem = String.valueOf(keystore.getFileName()).replaceFirst("\\.p12$", "");
    try (DirectoryStream<Path> renewed =
        Files.newDirectoryStream(keystore.resolveSibling(""), "*-*.p12")) {
      for (Path file : renewed) {
        if (String.valueOf(file.getFileName()).startsWith(stem + "-")) {
          move("keys/" + file.getFileName(), file);
        }
      }
    }
    add("tls.keystore", "keys/" + keystore.getFileName(), keystore);
    add("tls.passphrase-file", "keys/tls.passphrase", party.tls().passphraseFile());
  }

  public static PartyContent of(Path conf, ClientConfig client) throws IOException {
    return new PartyContent(conf, client.sources());
  }

  public static PartyContent of(Path conf, NodeConfig node) throws IOException {
    PartyContent content = new PartyContent(conf, NodeKeys.Sources.of(node));
    content.add("agreement", "keys/agreement.pem", node.agreement());
    content.log = Optional.of(node.log());
    content.archived = LogArchive.marked(node.log());
    content.add(LOG, LOG, node.log());
    content.addLinkedArchive(node.log().resolve(LogArchive.FOLDER));
    if (node.part() instanceof NodeConfig.DevicePart device) {
      content.addDevice(device);
    } else if (node.part() instanceof NodeConfig.CoordinatorPart coordinator) {
      content.add("coordinator.journal", "journal", coordinator.journal());
      content.addDatabase("coordinator", coordinator.database());
    } else if (node.part() instanceof NodeConfig.ServicePart service) {
      content.add("service.folder", "service", service.folder());
      content.addDatabase("service", service.database());
      content.addTls("service", service.tls());
    } else if (node.part() instanceof NodeConfig.AgentsPart agents) {
      for (NodeConfig.CardFiles card : agents.cards()) {
        content.requireInside(card.card());
        content.requireInside(card.pinFile());
      }
      // A restored copy of held keys would undo their destruction, and give new PIN tries.
      content.remove(content.directory.resolve(HeldFolder.NAME));
      if (agents.heldKeys().isPresent()) {
        content.remove(agents.heldKeys().get().folder());
        content.settings.put("held-keys.folder", HeldFolder.NAME);
      }
      Path usual = content.directory.resolve(ConsoleFolder.NAME);
      content.remove(usual);
      content.accounts =
          Optional.of(agents.console().map(NodeConfig.Console::folder).orElse(usual));
      if (agents.console().isPresent()) {
        content.addConsole(agents.console().get());
      }
    }
    if (SecretMove.ROLES.contains(node.role())) {
      content.protection = Optional.of(content.protectionOf(node));
    }
    return content;
  }

  private FormerProtection protectionOf(NodeConfig node) throws IOException {
    List<Path> secrets = new ArrayList<>();
    for (Path secret : SecretPaths.of(node)) {
      if (Files.exists(secret)) {
        secrets.add(secret.toRealPath());
      }
    }
    Optional<Path> passphrase =
        device.flatMap(part -> part.passphrase().plainFile()).filter(Files::exists);
    return new FormerProtection(
        Files.exists(directory.resolve(Protection.FILE)),
        device.isPresent()
            && (passphrase.isEmpty() || !passphrase.get().toRealPath().startsWith(directory)),
        files.keySet().stream().filter(name -> secrets.contains(files.get(name))).toList());
  }

  /** Takes only the log's files, because the other storage may hold more. */
  private void addLinkedArchive(Path link) throws IOException {
    if (Files.isSymbolicLink(link) && Files.isDirectory(link)) {
      String prefix = LOG + "/" + LogArchive.FOLDER + "/";
      files.put(prefix, link);
      try (DirectoryStream<Path> segments = Files.newDirectoryStream(link, "log-*.jsonl")) {
        for (Path segment : segments) {
          addTree(prefix + segment.getFileName(), segment);
        }
      }
    }
  }

  /** Leaves out the audit log's archive, which is too large for a backup that is made often. */
  public void leaveOutArchivedLog() {
    files.keySet().removeIf(name -> name.startsWith(LOG + "/" + LogArchive.FOLDER + "/"));
  }

  /** Returns true if files of the audit log have moved since they were listed. */
  public boolean wasArchivedMeanwhile() throws IOException {
    return log.isPresent() && LogArchive.marked(log.get()) != archived;
  }

  private void addConsole(NodeConfig.Console console) throws IOException {
    remove(console.folder());
    settings.put("console.folder", ConsoleFolder.NAME);
    addTls("console", console.tls());
  }

  private void addDatabase(String block, Optional<NodeConfig.DatabasePart> database)
      throws IOException {
    if (database.isPresent()) {
      add(
          block + ".database.password-file",
          "keys/database.password",
          database.get().passwordFile());
    }
  }

  private void addTls(String block, Optional<NodeConfig.PemFiles> given) throws IOException {
    if (given.isPresent()) {
      NodeConfig.PemFiles tls = given.get();
      String key = "keys/" + block + "-key.pem";
      add(block + ".key", key, tls.key());
      if (tls.certificate().equals(tls.key())) {
        settings.put(block + ".certificate", key);
      } else {
        add(block + ".certificate", "keys/" + block + "-chain.pem", tls.certificate());
      }
    }
  }

  private void addDevice(NodeConfig.DevicePart part) throws IOException {
    device = Optional.of(part);
    add("device.shares", SHARES, part.shares());
    // The pause lies beside the shares, which may be outside the directory.
    Path paused = PauseFile.beside(part.shares()).path();
    addTree(String.valueOf(paused.getFileName()), paused);
    if (part.guard().isPresent()) {
      add("device.guard.folder", "guard", part.guard().get().folder());
    }
    // A second file with the passphrase would outlive an erasure.
    if (part.passphrase().credential().isEmpty()) {
      remove(part.passphrase().file());
    }
    files.remove(PASSPHRASE);
    settings.put("device.passphrase-file", PASSPHRASE);
  }

  /**
   * Returns the value of the shares' passphrase, because its source may be lost with the machine.
   */
  private static byte[] passphrase(NodeConfig.DevicePart device) throws IOException {
    PassphraseSource source = device.passphrase();
    // Such a token's failure is an IOException, after which a renewal is tried again.
    return ProtectedFiles.isEncrypted(source.file())
        ? SecretFile.firstLine(source.file())
        : source.bytes();
  }

  private void requireInside(Path file) throws IOException {
    if (!files.containsValue(file.toRealPath()) || Files.isSymbolicLink(file)) {
      throw new AdminException(
          Reason.LOCAL,
          "%s would be missing from the backup: move it into %s".formatted(file, directory));
    }
  }

  private void add(String setting, String name, Path source) throws IOException {
    settings.put(setting, name);
    move(name, source);
  }

  /** Takes a file or directory in under a name, and under no other. */
  private void move(String name, Path source) throws IOException {
    if (Files.exists(source)) {
      remove(source);
      addTree(name, source.toRealPath());
    }
  }

  private void remove(Path source) throws IOException {
    if (Files.exists(source)) {
      Path real = source.toRealPath();
      files.values().removeIf(file -> file.startsWith(real));
    }
  }

  private void addTree(String name, Path source) throws IOException {
    if (LEFT_OUT.matcher(name).matches()) {
      return;
    }
    if (Files.isRegularFile(source, LinkOption.NOFOLLOW_LINKS)) {
      files.put(name, source);
    } else if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
      String prefix = name.isEmpty() ? "" : name + "/";
      if (!prefix.isEmpty()) {
        files.put(prefix, source);
      }
      try (DirectoryStream<Path> children = Files.newDirectoryStream(source)) {
        for (Path child : children) {
          addTree(prefix + child.getFileName(), child);
        }
      }
    }
  }

  /** Gives each entry of the backup to a visitor. */
  public void visit(Archive.Visitor visitor) throws IOException {
    String confName = String.valueOf(conf.getFileName());
    visitor.entry(confName, new ByteArrayInputStream(configuration()));
    if (protection.isPresent()) {
      visitor.entry(FormerProtection.ENTRY, new ByteArrayInputStream(Json.write(protection.get())));
    }
    if (device.isPresent()) {
      byte[] passphrase = passphrase(device.get());
      try {
        visitor.entry(PASSPHRASE, new ByteArrayInputStream(passphrase));
      } finally {
        Arrays.fill(passphrase, (byte) 0);
      }
    }
    for (String name :
        files.keySet().stream().sorted(Comparator.comparingInt(PartyContent::turn)).toList()) {
      if (name.endsWith("/")) {
        visitor.entry(name, InputStream.nullInputStream());
      } else if (!name.equals(confName)) {
        visitFile(name, Objects.requireNonNull(files.get(name)), visitor);
      }
    }
    visitNewArchives(visitor);
    if (accounts.filter(Files::isDirectory).isPresent()) {
      visitAccounts(accounts.get(), visitor);
    }
  }

  /**
   * Visits the archives to which requests have moved between the listing and the reading of the
   * journal.
   */
  private void visitNewArchives(Archive.Visitor visitor) throws IOException {
    Path journal = files.get("journal/");
    if (journal != null) {
      for (Path archive : ArchiveBatch.archivesIn(journal)) {
        String name = "journal/" + archive.getFileName();
        if (!files.containsKey(name) && Files.isRegularFile(archive, LinkOption.NOFOLLOW_LINKS)) {
          visitFile(name, archive, visitor);
        }
      }
    }
  }

  private void visitAccounts(Path folder, Archive.Visitor visitor) throws IOException {
    String prefix = ConsoleFolder.NAME + "/";
    visitor.entry(prefix, InputStream.nullInputStream());
    for (String name : new ConsoleFolder(folder).filesToBackUp()) {
      if (Files.isRegularFile(folder.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
        visitFile(prefix + name, folder.resolve(name), visitor);
      }
    }
  }

  /**
   * Returns true if only the operator can have chosen a file's token. A node could write a
   * token.json into a subdirectory, whose library would then run with all secrets of the host.
   */
  private boolean mayNeedToken(String name, Path file) {
    return ProtectedFiles.isSecret(name) || file.resolve("../..").normalize().equals(directory);
  }

  private void visitFile(String name, Path file, Archive.Visitor visitor) throws IOException {
    PushbackInputStream in;
    try {
      in = new PushbackInputStream(Files.newInputStream(file), START_BYTES);
    } catch (NoSuchFileException deletedMeanwhile) {
      return;
    }
    try (in) {
      byte[] start = in.readNBytes(START_BYTES);
      in.unread(start);
      if (!ProtectedFiles.isEncrypted(ByteBuffer.wrap(start)) || !mayNeedToken(name, file)) {
        visitor.entry(name, in);
        return;
      }
      // A backup must outlive the token.
      byte[] secret = ProtectedFiles.open(file, in.readAllBytes());
      try {
        visitor.entry(name, new ByteArrayInputStream(secret));
      } finally {
        Arrays.fill(secret, (byte) 0);
      }
    }
  }

  private static int turn(String name) {
    return name.endsWith(FileJournalStore.NAME) ? 0 : name.startsWith(LOG + "/") ? 2 : 1;
  }

  private byte[] configuration() throws IOException {
    String text = new String(TextFile.bytes(conf, MAX_CONFIG_BYTES), StandardCharsets.UTF_8);
    Config before = ConfigFactory.parseString(text);
    ConfigDocument document = ConfigDocumentFactory.parseString(text);
    for (String source : PassphraseSource.SETTINGS) {
      String path = "device." + source;
      if (before.hasPath(path) && !settings.containsKey(path)) {
        document = document.withoutPath(path); // The backup brings the passphrase as a file.
      }
    }
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      if (!before.hasPath(setting.getKey())
          || !before.getString(setting.getKey()).equals(setting.getValue())) {
        document =
            document.withValueText(setting.getKey(), ConfigUtil.quoteString(setting.getValue()));
      }
    }
    return document.render().getBytes(StandardCharsets.UTF_8);
  }
}
