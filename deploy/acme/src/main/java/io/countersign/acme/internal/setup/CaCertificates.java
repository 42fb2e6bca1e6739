package io.countersign.acme.internal.setup;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Reply;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.publisher.internal.CaPublisher;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Obtains the certificates of the root and of the ACME issuing key.
 *
 * @param rootKey the name of the root's key
 * @param name the start of both common names
 * @param output receives the root's certificate
 */
public record CaCertificates(String rootKey, String name, OutputFile output) {
  static final String ROOT = "root";
  private static final Duration COMPARISON = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofSeconds(1);

  /** Certifies under the key {@code root}. */
  public CaCertificates(String name, OutputFile output) {
    this(ROOT, name, output);
  }

  public CaCertificates {
    require(
        name.matches("[\\p{L}\\p{N}][\\p{L}\\p{N} .&'-]{0,49}"),
        "--name takes up to 50 letters, digits, spaces and . & ' -");
  }

  /**
   * Checks, before any key is made, that the requester can have an existing root sign certificates,
   * and that the output may be written.
   */
  void requireFit(Ring ring, String requester) {
    Optional<Ring.KeySet> root = ring.key(rootKey);
    if (ring.key(AcmeChange.KEY).isEmpty()) {
      require(
          root.isEmpty() || hasRoot(ring),
          "the ring's key root signs no certificates: take the single steps of docs/sign/acme.md");
      require(
          root.isEmpty() || RequesterRights.hasKey(ring.policy(), requester, rootKey),
          requester + " may not ask the key root: see 'countersign member rights'");
      output.requireReplaceable(content -> root.isPresent());
    }
  }

  private boolean hasRoot(Ring ring) {
    return ring.key(rootKey)
        .filter(key -> !key.deleted() && key.record().purposes().contains("x509"))
        .isPresent();
  }

  /**
   * Waits until the CA database is compared with the devices' copies, or time runs out. A key gets
   * no first certificate until the devices confirm that it had none.
   */
  private static void awaitComparison(RingUpdater updater, String key)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(COMPARISON);
    try (CertificateAuthority ca =
        Drafts.get().open(updater.folder().clientConfig(), key, updater.patience())) {
      while (Searches.of(ca).compared().flatMap(known -> known.copies().doubt()).isPresent()
          && !deadline.hasPassed()) {
        deadline.pause(POLL);
      }
    }
  }

  /**
   * Requests the missing CA certificates, and writes the root's. Returns false if the request is
   * open or refused.
   */
  public boolean obtain(RingUpdater updater) throws IOException, InterruptedException {
    if (!hasRoot(updater.ring())) {
      return true; // The issuing key was set up in single steps, under another root.
    }
    awaitComparison(updater, rootKey);
    awaitComparison(updater, AcmeChange.KEY);
    CaResult<List<X509Certificate>> result;
    try (CertificateAuthority root =
        Drafts.get().open(updater.folder().clientConfig(), rootKey, updater.patience())) {
      result =
          Drafts.get()
              .hierarchy(root, "CN=" + name + " Root", AcmeChange.KEY, "CN=" + name + " Servers")
              .pendingFile(updater.folder().client().resolve(AcmeChange.KEY + PendingFile.SUFFIX))
              .options(
                  SigningOptions.DEFAULT.withValidity(updater.validity()).withNote(updater.note()))
              .onProgress(updater::progress)
              .run(updater.timeout());
    }
    if (result.value().isEmpty()) {
      RequestStatus status = result.status().orElseThrow();
      updater.progress(
          status.hasEnded()
              ? "request %s is %s: %s. Repeat this command to ask again"
                  .formatted(status.id(), status.state(), status.reason())
              : "request %s for the CA certificates stays open: repeat this command once it is approved"
                  .formatted(status.id()));
      updater.report("request", status.id());
      updater.laterSteps().leaveOpen(status.id());
      updater.endWith(Reply.whyNotDone(status));
      return false;
    }
    List<X509Certificate> chain = result.value().get();
    output.write(
        Octets.of(
            PkiFile.CERTIFICATE.pem(CaPublisher.der(chain.get(chain.size() - 1)).toByteArray())));
    updater.progress("Clients must trust " + output);
    updater.report("root", output.toString());
    return true;
  }
}
