package io.countersign.deploy.compat;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** A release's archive of samples, unpacked, with a clock that stands a minute after the freeze. */
public final class Samples implements AutoCloseable {
  private final Path folder;
  private final String ring;
  private final Clock clock;
  private final Map<String, NodeKeys> keys = new HashMap<>();
  private final Map<String, ApproverCard> cards = new HashMap<>();

  public Samples(String release, String ring, Path folder) throws IOException {
    this.folder = folder;
    this.ring = ring;
    try (InputStream in =
            getClass().getResourceAsStream("/released/" + release + "/samples.tar.gz");
        TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(in))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        Path path = folder.resolve(entry.getName());
        if (entry.isSymbolicLink()) {
          Files.createSymbolicLink(path, Path.of(entry.getLinkName()));
        } else if (entry.isDirectory()) {
          Files.createDirectories(path);
          Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        } else {
          Files.copy(tar, path);
          Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        }
      }
    }
    Instant frozen = Instant.ofEpochSecond(Long.parseLong(text("frozen-at")));
    this.clock = Clock.fixed(frozen.plusSeconds(60), ZoneOffset.UTC);
  }

  Clock clock() {
    return clock;
  }

  Path home() {
    return folder.resolve("home");
  }

  public Path file(String name) {
    return folder.resolve("files").resolve(name);
  }

  byte[] bytes(String name) throws IOException {
    return Files.readAllBytes(file(name));
  }

  String text(String name) throws IOException {
    return Files.readString(file(name)).strip();
  }

  /** Rewrites a signing list, whose paths start at a working directory that no test can change. */
  void makePathsAbsolute(String list) throws IOException {
    Files.writeString(
        file(list),
        text(list)
            .replaceAll(
                "\\b(from|to|evidence|after|certificate) = \"?([\\w/.-]+)\"?",
                "$1 = \"" + file("$2") + "\""));
  }

  /** Returns the first object in a PEM file. */
  Octets der(String pem) throws IOException {
    return Octets.of(Base64.getMimeDecoder().decode(text(pem).split("-----", -1)[2]));
  }

  /** Resolves a path that begins with a node's name. */
  Path node(String path) {
    return home().resolve("rings/" + ring + "/nodes/" + path);
  }

  NodeConfig config(String node) {
    return NodeConfigReader.read(node(node + "/node.conf"));
  }

  /** The node's own keys, and the ring at the latest record that it has stored. */
  NodeKeys keys(String node) throws IOException {
    if (!keys.containsKey(node)) {
      keys.put(node, NodeKeys.open(config(node), clock));
    }
    return keys.get(node);
  }

  Ring ring() throws IOException {
    return keys("coordinator").ring();
  }

  /** Opens the node's audit log, and replays it into the memory. */
  NodeLog log(String node, LogMemory memory) throws IOException {
    return NodeLog.open(
        config(node).log(), LogOwners.of(node, keys(node).identity()), clock, memory::accept);
  }

  char[] pin(String person) {
    return PinFile.read(file(person + ".pin"));
  }

  ApproverCard card(String person) {
    return cards.computeIfAbsent(
        person, name -> CardLocation.of(file(name + ".card")).open(name, pin(name)));
  }

  /** Runs a command in this process, and returns its exit code. */
  static int run(Path home, Object... words) {
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("--home", home))
            .map(Object::toString)
            .toArray(String[]::new);
    return CountersignCommand.commandLine(arguments).execute(arguments);
  }

  static List<Path> list(Path parent, String pattern) throws IOException {
    try (Stream<Path> children = Files.list(parent)) {
      return children
          .filter(path -> path.getFileName().toString().matches(pattern))
          .sorted()
          .toList();
    }
  }

  @Override
  public void close() {
    keys.values().forEach(NodeKeys::close);
    cards.values().forEach(ApproverCard::close);
  }
}
