package io.countersign.admin.internal.changes.renewal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.WaitingNote;
import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.local.RenewedTls;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.KeyProof;
import io.countersign.protocol.internal.x509.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A new TLS key and certificate for one party.
 *
 * @param certificate a PEM file from the party's machine; null to generate the key on this one
 * @param stolen true if the previous key is to be refused at once
 */
public record PartyRenewal(
    String party, @Nullable Path certificate, Duration validity, boolean stolen, Clock clock) {
  public ChangeResult apply(RingUpdater updater) throws IOException, InterruptedException {
    if (certificate != null) {
      return replace(read(certificate), updater);
    }
    if (!Name.isValid(party)) {
      throw new AdminException(
          Reason.LOCAL, "'" + Name.printable(party) + "' is not a valid member name");
    }
    WaitingNote note =
        new WaitingNote(
            updater.session().keys().records(),
            "renew-" + party + "-" + validity.toDays() + (stolen ? "-stolen" : ""));
    Optional<X509Certificate> current = updater.ring().party(party).map(Ring.Party::tls);
    Optional<X509Certificate> waiting =
        note.read().flatMap(line -> resumable(line, current)).filter(this::isRecent);
    X509Certificate renewed = waiting.isPresent() ? waiting.get() : make(updater.folder());
    note.write(
        RingRenewal.hex(renewed) + current.map(tls -> " " + RingRenewal.hex(tls)).orElse(""));
    return note.endWith(replace(renewed, updater));
  }

  /**
   * Returns the noted certificate, unless another change has given the party a new key meanwhile.
   * The noted key may then be gone, or stolen with the one before.
   *
   * @param line the certificate, then the one that it was to replace, which earlier builds left out
   */
  Optional<X509Certificate> resumable(String line, Optional<X509Certificate> current) {
    List<X509Certificate> noted =
        Stream.of(line.split(" ")).map(hex -> RecordKeys.certificate(party, hex)).toList();
    boolean overtaken =
        noted.size() > 1
            && current.isPresent()
            && noted.stream()
                .noneMatch(one -> one.getPublicKey().equals(current.get().getPublicKey()));
    return overtaken ? Optional.empty() : Optional.of(noted.get(0));
  }

  private boolean isRecent(X509Certificate generated) {
    Instant now = clock.instant();
    Instant made = generated.getNotBefore().toInstant();
    return made.isBefore(now)
        && made.plus(RingRenewal.REPEAT).isAfter(now)
        && generated.getNotAfter().toInstant().isAfter(now);
  }

  private ChangeResult replace(X509Certificate renewed, RingUpdater updater)
      throws IOException, InterruptedException {
    updater.ring().party(party).ifPresent(known -> checkReplacement(known, renewed, stolen));
    return updater.apply(
        current -> Changes.renew(current, party, renewed, !stolen),
        party + " has a new certificate until " + renewed.getNotAfter().toInstant());
  }

  /** Catches the mistakes that devices cannot tell from an intended change. */
  static void checkReplacement(Ring.Party party, X509Certificate renewed, boolean stolen) {
    if (party.tls().equals(renewed)) {
      return; // The command was repeated.
    }
    String advice = ": make one where it runs, with 'countersign node new-certificate'";
    boolean sameKey = renewed.getPublicKey().equals(party.tls().getPublicKey());
    if (stolen && sameKey) {
      throw new AdminException(
          Reason.REFUSED, "the certificate is for the stolen key of " + party.name() + advice);
    }
    boolean dropsAnotherKey =
        party
            .formerTls()
            .filter(former -> !former.getPublicKey().equals(party.tls().getPublicKey()))
            .isPresent();
    if (dropsAnotherKey && !KeyProof.isIn(party.tls(), party) && !KeyProof.isIn(renewed, party)) {
      throw new AdminException(
          Reason.REFUSED,
          "neither this certificate nor the current one proves that %s holds its key, so it could be locked out%s"
              .formatted(party.name(), advice));
    }
  }

  private X509Certificate make(RingFolder folder) throws IOException {
    NodeKeys.Sources files =
        new LocalParties(folder)
            .files(party)
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL,
                    "there is no directory of "
                        + party
                        + " here: make the certificate where it runs with 'countersign node"
                        + " new-certificate' and name it with --certificate"));
    return RenewedTls.make(files, clock.instant(), validity);
  }

  private static X509Certificate read(Path pem) throws IOException {
    try {
      return Certificates.read(CertificateReader.read(pem).get(0));
    } catch (CertificateException e) {
      throw new AdminException(Reason.LOCAL, pem + " is not a certificate: " + e.getMessage());
    }
  }
}
