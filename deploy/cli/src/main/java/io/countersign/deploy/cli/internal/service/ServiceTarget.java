package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.admin.internal.service.ServiceLocator;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose one server of a crypto service. */
final class ServiceTarget {
  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "The service's node, if the ring has several.")
  private String node = "";

  @Option(
      names = "--service",
      paramLabel = "URL",
      description = "The node's address (default: from its node.conf, or from the ring's record).")
  private @Nullable URI url;

  @Option(
      names = "--trust",
      paramLabel = "FILE",
      description =
          "PEM file with the service's certificate or its CA (default: the node's own if it is on"
              + " this machine, or else Java's CAs).")
  private @Nullable Path trust;

  OperatorClient connect(RingOptions options) throws IOException {
    return new ServiceLocator(node, url, trust).connect(options.existing());
  }
}
