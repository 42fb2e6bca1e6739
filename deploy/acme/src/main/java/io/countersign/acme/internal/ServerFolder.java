package io.countersign.acme.internal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.hosts.site.ServerUnit;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StoreMove;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The directory of one ACME server: its secret, certificate and embedded storage. It is named after
 * the server's first key, and stays with the server's URL when that key is replaced.
 *
 * @param last empty until a server of this version has run here
 */
record ServerFolder(Path path, Optional<Start> last) {
  private static final String FILE = "server.json";
  private static final String STORE = "store";
  private static final String MARK = "uses-database";

  /**
   * How the server was last started.
   *
   * @param domain of its rows in PostgreSQL
   * @param database the URL, user and password file, if they were given
   */
  record Start(int v, String url, String key, String domain, List<String> database) {}

  /** Returns the directory for a server that starts. It need not exist. */
  static ServerFolder toServe(Path root, String key, String url) throws IOException {
    List<ServerFolder> all = all(root);
    List<ServerFolder> earlier = all.stream().filter(ServerFolder::ranEarlierVersion).toList();
    return Stream.of(
            all.stream().filter(one -> one.isAt(url) && one.serves(key)),
            earlier.stream().filter(one -> one.isNamed(key)),
            all.stream().filter(one -> one.isAt(url)),
            all.stream().filter(one -> one.serves(key)),
            all.stream().filter(one -> one.isNamed(key)))
        .flatMap(Function.identity())
        .findFirst()
        .orElseGet(() -> unused(root, key));
  }

  /** Returns the directory of the server that has this key, or had it first. */
  static Optional<ServerFolder> ofKey(Path root, String key) throws IOException {
    List<ServerFolder> all = all(root);
    return Stream.concat(
            all.stream().filter(one -> one.serves(key)),
            all.stream().filter(one -> one.isNamed(key)))
        .findFirst();
  }

  static ServerFolder unused(Path root, String key) {
    return new ServerFolder(root.resolve(Name.require("key", key)), Optional.empty());
  }

  static Path root(RingFolder ring) {
    return ring.client().resolve("acme");
  }

  static List<ServerFolder> all(Path root) throws IOException {
    List<ServerFolder> all = new ArrayList<>();
    if (Files.isDirectory(root)) {
      try (Stream<Path> entries = Files.list(root)) {
        for (Path path : entries.filter(Files::isDirectory).sorted().toList()) {
          all.add(new ServerFolder(path, read(path.resolve(FILE))));
        }
      }
    }
    return all;
  }

  private static Optional<Start> read(Path file) throws IOException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      byte[] json = Files.readAllBytes(file);
      Json.version("store", json, Rows.VERSION);
      return Optional.of(Json.read("store", json, Start.class));
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.LOCAL,
          "cannot read %s (%s): restore it from a backup".formatted(file, Causes.of(e)));
    }
  }

  private String name() {
    return String.valueOf(path.getFileName());
  }

  private boolean isNamed(String key) {
    return name().equals(key);
  }

  private boolean isAt(String url) {
    return last.filter(start -> start.url().equals(url)).isPresent();
  }

  private boolean serves(String key) {
    return last.filter(start -> start.key().equals(key)).isPresent();
  }

  private boolean ranEarlierVersion() {
    return last.isEmpty() && (Files.exists(path.resolve(MARK)) || ranOnFiles());
  }

  private boolean ranOnFiles() {
    return Files.exists(path.resolve(STORE).resolve("lock"));
  }

  TraceArchive archive() {
    return new TraceArchive(path.resolve("archive"));
  }

  /** Returns the key that the server had last. */
  String key() {
    return last.map(Start::key).orElse(name());
  }

  /** Returns the domain that version 0.3.0 gave to the server's first key, which may be deleted. */
  String domain(Ring ring) {
    return last.map(Start::domain)
        .orElseGet(() -> "acme:" + ring.key(name()).map(Ring.KeySet::serial).orElse(name()));
  }

  void started(String url, String key, String domain, Optional<NodeConfig.DatabasePart> database)
      throws IOException {
    List<String> given =
        database
            .map(part ->
                List.of(part.url(), part.user(), part.passwordFile().toAbsolutePath().toString()))
            .orElse(List.of());
    DurableFiles.replace(
        path.resolve(FILE), Json.write(new Start(Rows.VERSION, url, key, domain, given)));
  }

  static Optional<NodeConfig.DatabasePart> coordinatorsDatabase(RingFolder ring) {
    return ring.coordinators().stream()
        .filter(node -> Files.exists(node.config()))
        .flatMap(node ->
            NodeConfigReader.read(node.config()).part() instanceof NodeConfig.CoordinatorPart part
                ? part.database().stream()
                : Stream.empty())
        .findFirst();
  }

  /** Opens the rows for the server. With a database, it moves those in files there. */
  Storage open(Optional<NodeConfig.DatabasePart> database, String domain) throws IOException {
    Path files = PrivateFiles.folder(path).resolve(STORE);
    Path mark = path.resolve(MARK);
    if (database.isEmpty()) {
      if (Files.exists(mark)) {
        throw new AdminException(
            Reason.LOCAL,
            "the accounts are in PostgreSQL: give --database to 'countersign serve acme', or delete "
                + mark
                + " to begin without them");
      }
      return Storage.manyFiles(files);
    }
    Storage rows = connect(database.get(), domain);
    boolean opened = false;
    try {
      var _ = rows.get("connection");
      if (Files.notExists(mark)) {
        PrivateFiles.replace(mark, "");
      }
      if (Files.exists(files) && !ranOnFiles()) {
        addBindings(files, rows);
      }
      StoreMove.run(files, Storage::manyFiles, rows, entry -> {});
      opened = true;
      return rows;
    } finally {
      if (!opened) {
        rows.close();
      }
    }
  }

  private static Storage connect(NodeConfig.DatabasePart part, String domain) throws IOException {
    return Storage.postgres(
        part.url(), part.user(), new String(Secrets.chars(part.passwordFile())), domain);
  }

  /** Moves bindings that were made before the first start here to a database that may have rows. */
  private static void addBindings(Path files, Storage database) {
    try (Storage early = Storage.besideOwner(files)) {
      for (Registration binding : Registration.in(early).list("").toList()) {
        Registration.in(database).create(binding.id(), binding);
        Registration.in(early).delete(binding.id());
      }
    }
  }

  /**
   * Opens the rows where the server keeps them, whether or not it runs.
   *
   * @param otherwise the database, if the server was given none
   */
  Storage visit(Supplier<Optional<NodeConfig.DatabasePart>> otherwise, String domain)
      throws IOException {
    if (Files.notExists(path.resolve(MARK))) {
      Optional<NodeConfig.DatabasePart> database =
          ranOnFiles() ? Optional.empty() : otherwise.get();
      return database.isPresent()
          ? connect(database.get(), domain)
          : Storage.besideOwner(PrivateFiles.folder(path).resolve(STORE));
    }
    List<String> stored = last.map(Start::database).orElse(List.of());
    if (!stored.isEmpty()) {
      ServerUnit.ACME.requireConfirmed(path.resolve(FILE), stored.get(0), Path.of(stored.get(2)));
    }
    return open(
        last.map(Start::database)
            .filter(given -> !given.isEmpty())
            .map(given ->
                new NodeConfig.DatabasePart(given.get(0), given.get(1), Path.of(given.get(2))))
            .or(otherwise),
        domain);
  }
}
