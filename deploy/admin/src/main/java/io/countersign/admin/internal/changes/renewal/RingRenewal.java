package io.countersign.admin.internal.changes.renewal;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.record.KeyProof;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The change that extends all cards and TLS certificates of a ring.
 *
 * <p>Every party keeps its key, so nothing has to be fetched from other machines. A certificate is
 * signed with its own key where that is on this machine, and with a one-time key otherwise.
 */
public final class RingRenewal {
  /** How long after a renewal was begun the same command still counts as a repetition. */
  public static final Duration REPEAT = Duration.ofDays(14);

  private static final String DRAFT_FILE = "renewal.json";

  private final Ring ring;
  private final Draft draft;

  /**
   * The stored form. Approvals can take days, and a repeated command must ask for the same record.
   *
   * @param after hash of the parties whose certificates it renews
   * @param until seconds since 1970
   * @param certificates DER in hex, by party
   */
  record Draft(String after, int days, long until, Map<String, String> certificates) {}

  private RingRenewal(Ring ring, Draft draft) {
    this.ring = ring;
    this.draft = draft;
  }

  /**
   * Resumes the renewal that was started with the same number of days, or starts one.
   *
   * @param folder where the draft is kept
   */
  public static RingRenewal prepare(
      Ring ring, LocalParties local, Path folder, Instant now, int days) throws IOException {
    Path file = folder.resolve(DRAFT_FILE);
    // Not the record's hash: in a very large ring one renewal takes several records.
    String parties = Octets.of(Json.write(ring.record().parties())).sha256().hex();
    Optional<Draft> started =
        read(file)
            .filter(old -> old.after().equals(parties) && old.days() == days)
            .filter(old -> isFirstHalf(old, now));
    if (started.isPresent() && !new RingRenewal(ring, started.get()).isEmpty()) {
      return new RingRenewal(ring, started.get());
    }
    Optional<Draft> applied =
        read(file).filter(old -> old.days() == days && wasApproved(old, ring, now));
    if (applied.isPresent()) {
      return new RingRenewal(ring, new Draft(parties, days, applied.get().until(), Map.of()));
    }
    Instant until = now.plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.DAYS);
    Draft draft = new Draft(parties, days, until.getEpochSecond(), reissue(ring, local, until));
    PrivateFiles.folder(folder);
    PrivateFiles.replace(file, new String(Json.write(draft), StandardCharsets.UTF_8));
    return new RingRenewal(ring, draft);
  }

  /**
   * Returns true if more than half of the draft's validity remains. An older draft would renew for
   * much less than was asked.
   */
  private static boolean isFirstHalf(Draft draft, Instant now) {
    long left = draft.until() - now.getEpochSecond();
    long asked = Duration.ofDays(draft.days()).toSeconds();
    return left > asked / 2 && left <= asked;
  }

  /** Returns true if people approved a recent draft, so that a later day must not renew again. */
  private static boolean wasApproved(Draft draft, Ring ring, Instant now) {
    Instant until = Instant.ofEpochSecond(draft.until());
    return !ring.policy().people().isEmpty()
        && isFirstHalf(draft, now)
        && until.minus(Duration.ofDays(draft.days())).plus(REPEAT).isAfter(now)
        && ring.parties().stream()
            .allMatch(
                party -> party.revoked() || !party.tls().getNotAfter().toInstant().isBefore(until));
  }

  private static Optional<Draft> read(Path file) throws IOException {
    try {
      return Optional.of(Json.read("renewal", Files.readAllBytes(file), Draft.class));
    } catch (NoSuchFileException | EvidenceException none) {
      return Optional.empty();
    }
  }

  private static Map<String, String> reissue(Ring ring, LocalParties local, Instant until) {
    TlsIdentity oneTime = SelfSigned.identity("renewal", until, Duration.ofDays(1));
    Map<String, String> certificates = new TreeMap<>();
    for (Ring.Party party : ring.parties()) {
      if (!party.revoked() && party.tls().getNotAfter().toInstant().isBefore(until)) {
        Optional<TlsIdentity> own =
            local.tlsKey(party.name(), ring).filter(key -> isOf(party, key.certificate()));
        X509Certificate kept = toKeep(party, own.map(TlsIdentity::certificate));
        X509Certificate renewed =
            own.filter(key -> key.certificate().equals(kept)).orElse(oneTime).reissue(kept, until);
        certificates.put(party.name(), hex(renewed));
      }
    }
    return certificates;
  }

  /**
   * Chooses the certificate whose key is recertified. The current certificate becomes the former
   * one, so choosing it drops the former key. That requires proof that the party holds the current
   * key.
   */
  private static X509Certificate toKeep(Ring.Party party, Optional<X509Certificate> held) {
    X509Certificate current = party.tls();
    if (KeyProof.isIn(current, party) || held.equals(Optional.of(current))) {
      return current;
    }
    return party.formerTls().orElse(current);
  }

  private static boolean isOf(Ring.Party party, X509Certificate certificate) {
    return party.tls().equals(certificate) || party.formerTls().equals(Optional.of(certificate));
  }

  public static String hex(X509Certificate certificate) {
    try {
      return HexFormat.of().formatHex(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a fresh certificate has no encoding", e);
    }
  }

  public Instant until() {
    return Instant.ofEpochSecond(draft.until());
  }

  /** Returns true if every card and certificate already lasts that long. */
  public boolean isEmpty() {
    return draft.certificates().isEmpty() && cards().isEmpty();
  }

  /** Returns the change of the current record. */
  public RingChange of(Ring current) {
    RingChange change = RingChange.of(current);
    cards().forEach(agent -> change.extend(agent, until()));
    draft
        .certificates()
        .forEach((party, hex) -> change.renew(party, RecordKeys.certificate(party, hex), true));
    return change;
  }

  private List<String> cards() {
    return ring.record().cards().entrySet().stream()
        .filter(card -> card.getValue() < draft.until())
        .map(Map.Entry::getKey)
        .filter(agent -> !ring.revokes(ring.agent(agent).orElseThrow()))
        .toList();
  }

  /** Extends all cards and certificates of a ring. */
  public static ChangeResult apply(RingUpdater updater, Instant now, int days)
      throws IOException, InterruptedException {
    RingRenewal renewal =
        prepare(
            updater.ring(),
            new LocalParties(updater.folder()),
            updater.session().keys().records().path(),
            now,
            days);
    return updater.apply(
        renewal::of, "all cards and certificates last until " + renewal.until() + " or longer");
  }
}
