package io.countersign.admin.internal.signing.agenda;

import io.countersign.admin.internal.signing.OpenPgpExport;
import io.countersign.admin.internal.signing.openpgp.CertificateFiles;
import io.countersign.admin.internal.signing.openpgp.OwnCertificate;
import io.countersign.admin.internal.signing.openpgp.SubkeySource;
import io.countersign.client.FormatException;
import io.countersign.client.internal.ReleaseRequests;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.AgendaReview;
import io.countersign.sheets.internal.documents.KeySignatureReview.Signer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks an {@link Agenda} before the keys' holders meet to sign it, by making all of its OpenPGP
 * signatures except for their values. It asks no coordinator, and works on a machine that has never
 * seen the ring.
 */
public final class AgendaCheck {
  /** Stands for the primary key's name if the ring is unknown. */
  private static final String PRIMARY = "primary";

  /** Ends a minute early, because a signature that supersedes another is dated a second later. */
  private static final LocalTime END_OF_DAY = LocalTime.of(23, 59);

  private final Agenda agenda;
  private final Optional<Ring> ring;
  private final Copies copies;
  private final Instant time;
  private final List<String> lines = new ArrayList<>();

  /** The source of a ring key's OpenPGP certificate, as this laptop last saw it. */
  @FunctionalInterface
  public interface Copies {
    Optional<Octets> of(Ring.KeySet key) throws IOException, InterruptedException;
  }

  private AgendaCheck(Agenda agenda, Optional<Ring> ring, Copies copies, Instant time) {
    this.copies = copies;
    this.agenda = agenda;
    this.ring = ring;
    this.time = time;
  }

  /**
   * Returns the sheet that the holders will read, and what the key will then be like. Expiries are
   * judged at the end of the meeting's day, or now if that is later.
   *
   * @param ring the ring's records, if this machine has them
   * @throws AdminException that names each item which could not be signed
   */
  public static List<String> sheet(Agenda agenda, Optional<Ring> ring, Copies copies, Instant now)
      throws IOException, InterruptedException {
    Instant time =
        agenda
            .date()
            .map(day -> day.atTime(END_OF_DAY).toInstant(ZoneOffset.UTC))
            .filter(now::isBefore)
            .orElse(now);
    return new AgendaCheck(agenda, ring, copies, time.truncatedTo(ChronoUnit.SECONDS)).run();
  }

  private List<String> run() throws IOException, InterruptedException {
    ring.ifPresent(known -> requireCrlKey(agenda, known));
    if (agenda.published().isPresent()) {
      checkItems(agenda.published().get());
    }
    agenda
        .crl()
        .ifPresent(crl ->
            lines.add(
                "CRL       of key %s, valid for %s, until %s; its entries are shown at the meeting"
                    .formatted(
                        crl.key(),
                        Plural.count(crl.lifetime().toDays(), "day"),
                        LocalDate.ofInstant(time.plus(crl.lifetime()), ZoneOffset.UTC))));
    if (agenda.date().isEmpty()) {
      lines.add("unchecked whether a key expires before the meeting: add date = YYYY-MM-DD");
    }
    if (ring.isEmpty()) {
      lines.add("unchecked whether the ring has these keys: repeat the check on a holder's laptop");
    }
    return lines;
  }

  private void checkItems(Path published) throws IOException, InterruptedException {
    OpenPgpCertificate certificate;
    Signer signer;
    SignatureAlgorithm algorithm;
    if (ring.isPresent()) {
      OwnCertificate own = OwnCertificate.read(ring.get(), published);
      Ring.KeySet key = ring.get().key(own.key()).orElseThrow();
      certificate =
          copies
              .of(key)
              .map(copy -> OpenPgpCertificate.readOne(copy.toByteArray()))
              .filter(
                  copy -> copy.primary().fingerprint().equals(own.given().primary().fingerprint()))
              .map(own.given()::merge)
              .orElse(own.given());
      signer = Signer.of(ring.get(), own.key(), time, Optional.empty());
      algorithm = OpenPgpExport.algorithm(key);
    } else {
      certificate = OpenPgpCertificate.readOne(CertificateFiles.read(published));
      PublicKey key =
          certificate
              .primary()
              .material()
              .orElseThrow(() ->
                  new FormatException(
                      "no ring can hold the key in %s, which is neither RSA nor Ed25519: name the ring's own key in 'published'"
                          .formatted(published)));
      signer = new Signer(PRIMARY, Map.of(PRIMARY, key), time, Optional.empty());
      algorithm =
          key instanceof RSAPublicKey
              ? SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256
              : SignatureAlgorithm.ED25519;
    }
    AgendaEdits edits =
        AgendaEdits.of(
            agenda,
            new CertificateEdits(certificate, algorithm, time),
            SubkeySource::backSignature);
    var _ =
        ReleaseRequests.list(
            ReleasePart.Kind.AGENDA, signer.name(), edits.toBeSigned(), /* subjects= */ true);
    Review review =
        AgendaReview.of(
            signer,
            edits.all().stream().map(edit -> Octets.of(edit.signature().hashed())).toList(),
            Optional.of(certificate));
    lines.addAll(review.headline().orElseThrow().rows());
    review.warnings().forEach(warning -> lines.addAll(Review.warningRows(warning)));
    lines.addAll(review.lines());
    edits
        .result()
        .keys()
        .forEach(key -> lines.add("then      " + CertificateFiles.validity(key, time)));
    lines.addAll(edits.warnings());
    for (SubkeySource subkey : edits.bound()) {
      if (subkey.isInGpg()) {
        lines.add(
            "note      subkey %s comes from this machine's gpg. To sign on another, bring what 'countersign key openpgp offer' writes"
                .formatted(subkey.key().fingerprint()));
      }
    }
  }

  /** Fails unless the ring has the key of the agenda's CRL, and lets it sign one of that length. */
  static void requireCrlKey(Agenda agenda, Ring ring) {
    if (agenda.crl().isEmpty()) {
      return;
    }
    Agenda.Crl crl = agenda.crl().get();
    List<String> able =
        ring.keys().stream()
            .filter(key ->
                !key.deleted() && key.record().purposes().contains(RequestKind.CRL.purpose()))
            .map(Ring.KeySet::name)
            .toList();
    if (!able.contains(crl.key())) {
      throw agenda.mistake(
          crl.line(),
          "ring %s has no key %s that signs CRLs: %s"
              .formatted(
                  ring.name(),
                  crl.key(),
                  able.isEmpty() ? "leave out 'crl'" : "name one of " + able));
    }
    Optional<Duration> most =
        Bound.MAX_CRL_VALIDITY.in(ring.policy().limits(crl.key())).map(Duration::ofSeconds);
    if (most.isPresent() && crl.lifetime().compareTo(most.get()) > 0) {
      throw agenda.mistake(
          crl.line(),
          "a CRL of key %s may last at most %s: lower 'days'"
              .formatted(crl.key(), Plural.count(most.get().toDays(), "day")));
    }
  }
}
