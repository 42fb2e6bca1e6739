package io.countersign.admin.internal.approving.console;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.console.internal.LocalConsole;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.evidence.Role;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The node behind a local console.
 *
 * @param trusted a PEM file of certificates; if empty, the system's are trusted
 */
public record ConsoleNode(URI url, Optional<Path> trusted) {
  /**
   * Finds a node of a ring on this machine.
   *
   * @param name empty for the only one that serves a console
   */
  public static ConsoleNode in(RingFolder ring, String name) {
    List<NodeConfig.Console> found =
        ring.nodeNames().stream()
            .filter(one -> name.isEmpty() || one.equals(name))
            .map(ring::node)
            .filter(one -> one.role().equals(Optional.of(Role.AGENTS)))
            .map(one -> (NodeConfig.AgentsPart) NodeConfigReader.read(one.config()).part())
            .flatMap(part -> part.console().stream())
            .toList();
    if (found.size() != 1) {
      throw new AdminException(
          Reason.LOCAL,
          found.isEmpty()
              ? "no such node on this machine serves a console: give the address from your"
                  + " invitation, as --node https://HOST:PORT"
              : "several nodes here serve a console: choose one with --node NAME");
    }
    NodeConfig.Console console = found.get(0);
    Path certificate =
        console
            .tls()
            .map(NodeConfig.PemFiles::certificate)
            .orElse(console.folder().resolve(WebCertificate.GENERATED));
    if (!Files.exists(certificate)) {
      throw new AdminException(
          Reason.REMOTE, "the node has not started its console yet: start or restart the node");
    }
    return new ConsoleNode(console.url(), Optional.of(certificate));
  }

  /**
   * Starts a console on loopback that leads to this node.
   *
   * @param port 0 for any free one
   */
  public LocalConsole serve(int port) throws InterruptedException {
    try {
      return new LocalConsole(url, tls(), port, Clock.systemUTC());
    } catch (Refusal e) {
      String detail = SafeText.line(String.valueOf(e.getMessage()));
      throw new AdminException(
          Reason.REMOTE,
          isUntrusted(e)
              ? "the certificate of %s is not trusted: get it from the node's operator, and add --node-certificate FILE"
                  .formatted(url)
              : "no console answers at %s: %s".formatted(url, detail));
    } catch (IOException | GeneralSecurityException e) {
      throw new AdminException(Reason.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  private static boolean isUntrusted(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertPathBuilderException) {
        return true;
      }
    }
    return false;
  }

  private SSLContext tls() throws IOException, GeneralSecurityException {
    if (trusted.isEmpty()) {
      return SSLContext.getDefault();
    }
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate certificate : PemIdentity.certificates(trusted.get())) {
      store.setCertificateEntry("trusted-" + store.size(), certificate);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
