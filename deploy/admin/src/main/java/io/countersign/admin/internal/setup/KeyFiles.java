package io.countersign.admin.internal.setup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.admin.internal.signing.OpenPgpExport;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.SubkeyOffer;
import io.countersign.client.Outcome;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.naming.ldap.Rdn;

/**
 * Obtains, during the set-up, the public files that a ring key must sign itself, and that people
 * must therefore approve: its OpenPGP certificate, or its PKCS#10 certificate request. An imported
 * key keeps the file that was published for it, and a key that is to be a subkey signs its offer.
 */
record KeyFiles(RingFolder folder, ProjectFiles files, Listener listener) {

  /** Approvers who are away get as long to answer as for a change of the ring. */
  private static final SigningOptions OPTIONS =
      SigningOptions.DEFAULT.withValidity(Duration.ofDays(4));

  /** Asks for each missing file, and waits for them together. */
  List<SetupRun.Asked> ask(Map<FormatGroup, String> keys, Duration wait)
      throws IOException, InterruptedException {
    Deadline end = Deadline.after(wait);
    List<SetupRun.Asked> asked = new ArrayList<>();
    try (Session session = Session.current(folder, listener)) {
      for (var entry : keys.entrySet()) {
        FormatGroup group = entry.getKey();
        Ring.KeySet key = session.key(entry.getValue());
        String name = ProjectFiles.publicFile(group, key.name());
        if (group == FormatGroup.OPENPGP && isUnbound(session, key.name())) {
          writeOffer(session, key.name(), end.remaining()).ifPresent(asked::add);
          continue;
        }
        boolean hasCertificate =
            (group == FormatGroup.OPENPGP && files.has(name))
                || (group == FormatGroup.CMS && files.has(ProjectFiles.certificate(key.name())));
        if (hasCertificate) {
          continue; // The published file may be gone by the time that a finished set-up is
          // repeated.
        }
        if (key.record().imported()) {
          adoptPublished(session, group, key);
        }
        if (group == FormatGroup.OPENPGP && !files.has(name)) {
          writeOpenPgpCertificate(session, key, name, end.remaining()).ifPresent(asked::add);
        } else if (group == FormatGroup.CMS
            && !files.has(name)
            && !files.has(ProjectFiles.certificate(key.name()))) {
          asked.add(writeCertificateRequest(key.name(), files.output(name), end.remaining()));
        }
      }
    }
    return asked;
  }

  /** Returns true if the key is to be a subkey, and its master key has not bound it yet. */
  private boolean isUnbound(Session session, String key) throws IOException, InterruptedException {
    Optional<Octets> known = new KeyCertificates(session.access()).get(key);
    if (files.setup().master().isEmpty()) {
      return known.isEmpty() && SubkeyOffer.awaited(session, key).isPresent();
    }
    return known.isEmpty()
        || KeyCertificates.placeOf(session.access().key(key), known.get()).isPrimary();
  }

  /** Returns the request for the key's offer to the master key, unless the offer is made. */
  private Optional<SetupRun.Asked> writeOffer(Session session, String key, Duration wait)
      throws IOException, InterruptedException {
    Optional<Path> master = files.setup().master();
    if (master.isEmpty()) {
      return Optional.empty();
    }
    OutputFile target = files.output(ProjectFiles.offer(key));
    SubkeyOffer offer = new SubkeyOffer(master.get(), target, listener::progress);
    Optional<Reply> reply = offer.ofRingKey(new KeyRequests(session, OPTIONS, wait), key);
    reply.ifPresent(one -> listener.progress(RequestOutcomes.sentence(one, target.toString())));
    return reply.map(one -> new SetupRun.Asked(one.id(), one.outcome()));
  }

  /**
   * Checks that the team's published file is that of the imported key, and takes over its
   * certificates.
   */
  private void adoptPublished(Session session, FormatGroup group, Ring.KeySet key)
      throws IOException, InterruptedException {
    if (files.setup().published().isEmpty()) {
      return;
    }
    PublishedKey published = PublishedKey.read(files.setup().published().get());
    if (group == FormatGroup.OPENPGP) {
      var _ =
          new KeyCertificates(session.access())
              .put(key.name(), published.content(), /* replace= */ false);
    } else if (!published.holds(key.verificationKey())) {
      throw new AdminException(
          Reason.LOCAL,
          "the imported key %s is not the one in %s: correct setup.published in the ring file, or add the right key with 'countersign key add'"
              .formatted(key.name(), published.file()));
    } else if (group == FormatGroup.CMS) {
      Optional<String> chain = published.chain();
      if (chain.isPresent()) {
        files.add(ProjectFiles.certificate(key.name()), chain.get());
      }
    }
  }

  /**
   * Writes the certificate that the ring has stored, or else returns the request to sign a new one.
   */
  private Optional<SetupRun.Asked> writeOpenPgpCertificate(
      Session session, Ring.KeySet key, String name, Duration wait)
      throws IOException, InterruptedException {
    OutputFile target = files.output(name);
    Optional<Octets> known = new KeyCertificates(session.access()).get(key.name());
    if (known.isPresent() && !JobSigning.isPending(target)) {
      target.write(Octets.of(KeyCertificates.armored(known.get())));
      return Optional.empty();
    }
    // On one machine, an imported OpenPGP key has brought its certificate, so this key is none. At
    // sites, the key's file is on another host, and may be one.
    boolean neverPublished = files.setup().custodians().isEmpty();
    Reply reply =
        new OpenPgpExport(session, key, files.setup().publisher(), neverPublished)
            .run(OPTIONS, wait, target, armored -> target.write(Octets.of(armored)));
    listener.progress(RequestOutcomes.sentence(reply, target.toString()));
    return Optional.of(new SetupRun.Asked(reply.id(), reply.outcome()));
  }

  private SetupRun.Asked writeCertificateRequest(String key, OutputFile target, Duration wait)
      throws IOException, InterruptedException {
    try (CertificateAuthority ca = CertificateAuthority.open(folder.clientConfig(), key)) {
      CaResult<Octets> result =
          ca.certificateRequest("CN=" + Rdn.escapeValue(SetupReview.commonName(files.setup())))
              .pendingFile(JobSigning.pendingFile(target).orElseThrow())
              .options(OPTIONS)
              .onProgress(listener::progress)
              .run(wait, der -> target.write(Octets.of(PkiFile.REQUEST.pem(der.toByteArray()))));
      RequestStatus status = result.status().orElseThrow();
      listener.progress(
          "the request for %s is %s%s"
              .formatted(
                  target, status.state(), status.reason().isEmpty() ? "" : ": " + status.reason()));
      return new SetupRun.Asked(
          status.id(), result.value().isPresent() ? Outcome.DONE : Reply.whyNotDone(status));
    }
  }
}
