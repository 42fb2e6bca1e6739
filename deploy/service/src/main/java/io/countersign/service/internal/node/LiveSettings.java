package io.countersign.service.internal.node;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The settings of {@code node.conf} that change while a service runs, because a restart would seal
 * it. Not thread-safe.
 */
final class LiveSettings {
  private final Path file;
  private String text = "";
  private NodeConfig.ServicePart part;
  private Duration confirmWithin;

  LiveSettings(Path file, NodeConfig.ServicePart part) {
    this.file = file;
    this.part = part;
    this.confirmWithin = confirmWithin(part);
  }

  static Duration confirmWithin(NodeConfig.ServicePart part) {
    return part.block("policy", (policy, problems) -> RecordAge.limit(policy));
  }

  /** Reads the file again if it has changed. If that fails, the earlier settings stay. */
  void reread() throws IOException {
    String now = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    if (!now.equals(text)
        && NodeConfigReader.read(file).part() instanceof NodeConfig.ServicePart changed) {
      confirmWithin = confirmWithin(changed);
      part = changed;
      text = now;
    }
  }

  Duration confirmWithin() {
    return confirmWithin;
  }

  /** Returns the API address of each coordinator that the record knows. */
  Map<String, String> addresses(Ring ring) {
    Map<String, String> addresses = new LinkedHashMap<>();
    part.api().stream()
        .filter(one -> ring.party(one.name()).isPresent())
        .forEach(
            one -> addresses.put(one.name(), Moves.port(ring, one.name(), one.api()).toString()));
    return addresses;
  }
}
