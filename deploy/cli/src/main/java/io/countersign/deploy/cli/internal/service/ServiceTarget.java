package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.policy.Names;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.AnchoredTls;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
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

  static ServiceTarget named(String node) {
    ServiceTarget target = new ServiceTarget();
    target.node = node;
    return target;
  }

  AdminClient connect(RingOptions options) throws IOException {
    return connect(options.existing());
  }

  AdminClient connect(RingFolder ring) throws IOException {
    if (url != null && (!"https".equals(url.getScheme()) || url.getHost() == null)) {
      throw Names.mistake("write --service as https://HOST:PORT");
    }
    try (Session session = Session.open(ring)) {
      TlsIdentity own =
          session
              .keys()
              .tls()
              .inForce(session.ring())
              .orElseThrow(
                  () -> Names.mistake("the requester's TLS key is not the ring's: run 'doctor'"));
      if (url != null && node.isEmpty()) {
        return client(url, Optional.empty(), Optional.ofNullable(trust), own);
      }
      Ring.Party party = party(session.ring());
      URI address = URI.create("https://" + party.address());
      Optional<Path> anchors = Optional.ofNullable(trust);
      Optional<Path> folder = Optional.empty();
      Path config = ring.node(party.name()).config();
      if (Files.exists(config)
          && NodeConfigReader.read(config).part() instanceof NodeConfig.ServicePart local) {
        folder = Optional.of(local.folder());
        address = local.url().orElse(address);
        anchors = anchors.or(() -> Optional.of(certificate(local, party.name())));
      }
      return client(url == null ? address : url, folder, anchors, own);
    }
  }

  private Ring.Party party(Ring ring) {
    List<String> names = ring.inForce(Role.SERVICE).stream().map(Ring.Party::name).toList();
    if (names.isEmpty()) {
      throw Names.mistake(
          "the ring has no crypto service: add one with 'countersign up --service'");
    }
    if (node.isEmpty() && names.size() > 1) {
      throw Names.mistake("choose a service with --node: " + Names.listed(names));
    }
    String name = node.isEmpty() ? names.get(0) : Names.one(ring, "service", node, names);
    return ring.party(name).orElseThrow();
  }

  private static Path certificate(NodeConfig.ServicePart local, String name) {
    Path file =
        local
            .tls()
            .map(NodeConfig.PemFiles::certificate)
            .orElse(local.folder().resolve(WebCertificate.GENERATED));
    if (Files.notExists(file)) {
      throw new CommandFailure(
          ExitCode.REMOTE, name + " has not started yet: start it with 'countersign up'");
    }
    return file;
  }

  private static AdminClient client(
      URI address, Optional<Path> folder, Optional<Path> trusted, TlsIdentity own)
      throws IOException {
    List<X509Certificate> anchors =
        trusted.isPresent() ? PemIdentity.certificates(trusted.get()) : List.of();
    try {
      return new AdminClient(address, folder, AnchoredTls.client(anchors, own));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }
}
