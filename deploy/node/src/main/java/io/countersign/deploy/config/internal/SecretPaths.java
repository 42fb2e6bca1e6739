package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The secret files that a node needs in order to start, and that a token can protect. */
public final class SecretPaths {
  private SecretPaths() {}

  /** Returns the files that the configuration names, without the shares' passphrase. */
  public static List<Path> of(NodeConfig config) {
    List<Path> files = new ArrayList<>(config.common().secretFiles());
    if (config.part() instanceof NodeConfig.AgentsPart agents) {
      agents.cards().forEach(one -> files.addAll(List.of(one.card(), one.pinFile())));
    }
    return files;
  }
}
