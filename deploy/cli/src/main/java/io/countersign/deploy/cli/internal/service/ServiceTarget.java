package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.admin.internal.service.ServiceLocator;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.call.Passwords;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose one server of a crypto service, and sign in to it. */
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

  @Option(
      names = "--code",
      paramLabel = "DIGITS",
      description = "Sign in with this code of your authenticator app as the second factor.")
  private String code = "";

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "With --code: the operator, such as ldap:ada (default: the ring's requester).")
  private String user = "";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the password of --user (default: ask).")
  private @Nullable Path passwordFile;

  OperatorClient connect(RingOptions options) throws IOException, InterruptedException {
    if (user.isEmpty() ? passwordFile != null : code.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "to sign in with a password, give both --user and --code");
    }
    OperatorClient service = new ServiceLocator(node, url, trust).connect(options.existing());
    if (!code.isEmpty()) {
      char[] password =
          user.isEmpty()
              ? new char[0]
              : Passwords.read(passwordFile, "Password", options.isNonInteractive());
      try {
        service.signIn(user, password, code);
      } finally {
        Arrays.fill(password, '\0');
      }
    }
    return service;
  }
}
