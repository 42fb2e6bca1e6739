package io.countersign.deploy.node.internal;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;

/** The crypto service, which {@link java.util.ServiceLoader} finds in its own module. */
public interface ServiceRole {
  /**
   * Reads the blocks of {@code service} as {@link #run} does, and starts nothing.
   *
   * @throws io.countersign.deploy.config.ConfigException if the service would not start with them
   */
  void checkSettings(NodeConfig.ServicePart part);

  /**
   * Runs the service until the thread is interrupted, or a record revokes, moves or replaces it.
   *
   * @param conf the file of {@code config}, of which some settings may change meanwhile
   * @throws IOException if it cannot start, or cannot write its audit log
   */
  void run(Path conf, NodeConfig config, NodeConfig.ServicePart part, NodeKeys keys, Clock clock)
      throws IOException;
}
