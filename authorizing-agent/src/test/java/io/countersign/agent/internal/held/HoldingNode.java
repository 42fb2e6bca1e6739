package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** A held-key service with a real folder and audit log. */
final class HoldingNode implements AutoCloseable {
  final String name;
  final Path directory;
  final HeldFolder folder;
  private final TestRing made;
  private final Ring ring;
  private NodeLog log;
  private HeldHistory history = new HeldHistory();
  private HeldKeyService service;

  HoldingNode(TestRing made, Ring ring, String name, Path directory) throws IOException {
    this.made = made;
    this.ring = ring;
    this.name = name;
    this.directory = directory;
    this.folder = new HeldFolder(directory.resolve(HeldFolder.NAME));
    log = NodeLog.create(directory.resolve("log"), owner(), Clock.systemUTC());
    service = started();
  }

  private HeldKeyService started() {
    log.remember(history);
    return new HeldKeyService(
        new HeldKeyService.Parts(
            name, ring, made.agreement(name), folder, log, history, Clock.systemUTC(), 2048));
  }

  private LogOwner owner() {
    IdentitySigner identity = made.identity(name);
    return new LogOwner(
        new NodeIdentity(name, identity.publicKey().serial()),
        identity::sign,
        ring.party(name).orElseThrow()::verify);
  }

  HeldKeyService service() {
    return service;
  }

  NodeLog log() {
    return log;
  }

  /** Restarts the node after putting back some files, and removing none. */
  void restart(Map<Path, byte[]> older) throws IOException {
    log.close();
    for (Map.Entry<Path, byte[]> file : older.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
    history = new HeldHistory();
    log = NodeLog.open(directory.resolve("log"), owner(), Clock.systemUTC(), history::accept);
    service = started();
  }

  /** Returns the files under a part of the node's directory. */
  Map<Path, byte[]> files(String part) throws IOException {
    Map<Path, byte[]> all = new HashMap<>();
    try (Stream<Path> files = Files.walk(directory.resolve(part))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.put(file, Files.readAllBytes(file));
      }
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
