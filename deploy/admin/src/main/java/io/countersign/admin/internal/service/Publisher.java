package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.client.internal.StagedFile;
import io.countersign.client.internal.link.Delivery;
import io.countersign.client.internal.link.Pieces;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.admin.PublisherActs;
import io.countersign.service.internal.link.Catalogue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The operations with which a service offers licensed packages to terminals. */
public final class Publisher {
  /**
   * A published package.
   *
   * @param file the encrypted package, or empty if only a statement was published
   * @param latest true if a latest statement was published
   */
  public record Published(String product, String version, String file, boolean latest) {}

  private Publisher() {}

  /**
   * Publishes a bundle, a latest statement, or both.
   *
   * @param mirror the directory for the encrypted package, or null for the service's own
   */
  public static Published publish(
      OperatorClient service,
      @Nullable Path bundleFile,
      @Nullable Path latestFile,
      @Nullable Path mirror,
      Listener listener)
      throws IOException, InterruptedException {
    String latest = latestFile == null ? "" : Licences.read(latestFile);
    if (bundleFile == null) {
      if (latest.isEmpty()) {
        throw Names.mistake("name a BUNDLE, a statement with --latest, or both");
      }
      Statement statement = Statement.unverified(latest);
      return offer(service, new PublisherActs.LicensedPackage(statement.product(), "", latest), "");
    }
    Path folder = mirror == null ? ownMirror(service) : mirror;
    try (Bundle bundle = Bundle.open(bundleFile)) {
      if (!(Statement.unverified(bundle.licence()) instanceof Licence licence)) {
        throw Names.mistake(bundleFile + " holds no licence: make it with 'countersign release'");
      }
      var licensed = new PublisherActs.LicensedPackage(licence.product(), bundle.licence(), latest);
      Catalogue.Encrypted form = service.post("prepare", licensed, Catalogue.Encrypted.class);
      if (!Delivery.FILE.matcher(form.file()).matches()) {
        throw new AdminException(Reason.REMOTE, "the service names no valid file: update it");
      }
      Path file = Files.createDirectories(folder).resolve(form.file());
      listener.progress("encrypting %d bytes".formatted(licence.size()));
      // The same package always gives the same file. Any other must not appear under this key.
      try (StagedFile staged = StagedFile.beside(file)) {
        Pieces pieces = new Pieces(Base64.getUrlDecoder().decode(form.key()));
        try (OutputStream out = pieces.encrypting(Files.newOutputStream(staged.path()))) {
          bundle.copyPackage(licence, out);
        }
        staged.replace();
      }
      return offer(service, licensed, file.toString());
    }
  }

  private static Path ownMirror(OperatorClient service) {
    return service
        .folder()
        .orElseThrow(() ->
            Names.mistake("the service is not on this machine: name a directory with --mirror"))
        .resolve("mirror");
  }

  private static Published offer(
      OperatorClient service, PublisherActs.LicensedPackage licensed, String file)
      throws InterruptedException {
    service.post("publish", licensed, Map.class);
    Statement what = Statement.unverified(file.isEmpty() ? licensed.latest() : licensed.licence());
    return new Published(what.product(), what.version().text(), file, !licensed.latest().isEmpty());
  }

  /** Replaces the link keys in a trust file with the service's. */
  public static void addLinkKeys(OperatorClient service, Path file)
      throws IOException, InterruptedException {
    List<Trust.Issuer> issuers = Trust.read(file).issuers();
    var link = service.post("link-keys", Map.of(), PublisherActs.PublicKeys.class);
    try (StagedFile staged = StagedFile.beside(file)) {
      Files.writeString(staged.path(), new Trust(issuers, link.keys()).encode());
      staged.replace();
    }
  }

  /** Returns a package's key and licence, encrypted to the terminal with that PEM certificate. */
  public static PublisherActs.Sealed deliver(OperatorClient service, String product, Path to)
      throws IOException, InterruptedException {
    return service.post(
        "deliver", new PublisherActs.Recipient(product, chain(to)), PublisherActs.Sealed.class);
  }

  /** Returns one delivery for all terminals. */
  public static PublisherActs.Sealed broadcast(OperatorClient service, String product)
      throws InterruptedException {
    return service.post(
        "deliver", new PublisherActs.Recipient(product, List.of()), PublisherActs.Sealed.class);
  }

  private static List<Octets> chain(Path to) throws IOException {
    List<Octets> chain = new ArrayList<>();
    for (X509Certificate certificate : PemIdentity.certificates(to)) {
      try {
        chain.add(Octets.of(certificate.getEncoded()));
      } catch (CertificateEncodingException e) {
        throw new IOException(to + " holds a damaged certificate: take another copy", e);
      }
    }
    return chain;
  }
}
