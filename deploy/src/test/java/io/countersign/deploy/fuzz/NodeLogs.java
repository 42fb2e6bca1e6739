package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Fuzzes audit logs as an auditor reads them. */
final class NodeLogs implements Entry {
  private static final Ring.Party NODE = Scene.RING.party("device-1").orElseThrow();

  private final NodeIdentity identity = new NodeIdentity(NODE.name(), NODE.serial());
  private final Path folder = ScratchFile.folder("log");
  private final Path segment = folder.resolve("log-000001.jsonl");
  private final byte[] good;

  NodeLogs() {
    LogOwner owner = new LogOwner(identity, Scene.MEMORY.identity(NODE.name())::sign, NODE::verify);
    try {
      try (NodeLog log = NodeLog.create(folder, owner, Scene.CLOCK)) {
        for (int i = 0; i < 3; i++) {
          log.commit(
              List.of(
                  LogEntry.of("vote", Scene.REQUEST.id().hex(), Map.of("attempt", i, "key", "a")),
                  LogEntry.of("note", Map.of("list", List.of("x", "\u00e9")))));
        }
      }
      good = Files.readAllBytes(segment);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Form form() {
    return Form.LINES;
  }

  @Override
  public List<byte[]> samples() {
    return List.of(good);
  }

  @Override
  public boolean take(byte[] octets) throws IOException {
    Files.write(segment, octets);
    LogVerification.claimed(folder);
    return LogVerification.of(folder, identity, NODE::verify) instanceof LogVerification.Sound;
  }
}
