package io.countersign.admin.internal.meeting;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The end date of something that only a meeting can extend: an OpenPGP key or subkey, a CA's
 * certificate or CRL, cards, or TLS certificates.
 *
 * @param subject what expires, such as {@code the CRL of key root}
 * @param soon the cause of its finding before that date
 * @param past the cause of its finding after it
 * @param cure the step that extends it
 */
record Expiry(String subject, Instant end, FindingCause soon, FindingCause past, Step cure) {
  /** The time until the next meeting, for a ring that meets once a year. */
  static final Duration NEXT_MEETING = Duration.ofDays(366);

  /** Returns the ends of the ring's cards and TLS certificates, one entry for each kind and day. */
  static List<Expiry> ofMembers(Ring ring) {
    List<Expiry> all = new ArrayList<>(byDay("card", ExpiryFindings.cardEnds(ring)));
    all.addAll(byDay("TLS certificate", ExpiryFindings.certificateEnds(ring)));
    return all;
  }

  private static List<Expiry> byDay(String kind, Map<String, Instant> ends) {
    return ends.keySet().stream()
        .collect(
            Collectors.groupingBy(
                name -> dayOf(ends.getOrDefault(name, Instant.EPOCH)),
                TreeMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(names ->
            new Expiry(
                names.size() > 1 && names.size() == ends.size()
                    ? "all %ss".formatted(kind)
                    : "the %s%s of %s"
                        .formatted(kind, names.size() == 1 ? "" : "s", Wording.list(names)),
                Collections.min(names.stream().map(ends::get).toList()),
                FindingCause.EXPIRY,
                FindingCause.EXPIRY,
                ExpiryFindings.RENEW))
        .toList();
  }

  /** Returns the ends of a key's certificate chain and of its newest CRL. */
  static List<Expiry> ofAuthority(String key, AuthorityFacts.Stored stored) {
    List<Expiry> all = new ArrayList<>();
    stored
        .chain()
        .ifPresent(chain ->
            all.add(
                new Expiry(
                    "the CA certificate of key " + key,
                    chain.end(),
                    FindingCause.CA_CERTIFICATE_EXPIRING,
                    FindingCause.CA_CERTIFICATE_EXPIRED,
                    chain.signer().isEmpty()
                        ? Step.byHand("have its parent renew it, and run 'countersign ca import'")
                        : Step.run("ca", "init", "--renew", "--key", key, "-o", "NEW.pem"))));
    stored
        .crl()
        .flatMap(AuthorityFacts.Crl::until)
        .ifPresent(until ->
            all.add(
                new Expiry(
                    "the CRL of key " + key,
                    until,
                    FindingCause.CRL_EXPIRING,
                    FindingCause.CRL_EXPIRED,
                    onAgenda("crl = { key = %s, days = 400 }".formatted(key)))));
    return all;
  }

  /**
   * Returns the ends of an OpenPGP key and its subkeys. It leaves out whatever is revoked, a subkey
   * that ends only with the primary key, and an expired subkey that a valid one has replaced.
   *
   * @param hasPrimary true if the ring holds the primary key, and so can extend them
   */
  static List<Expiry> ofOpenPgp(OpenPgpCertificate certificate, boolean hasPrimary, Instant now) {
    List<Expiry> all = new ArrayList<>();
    for (OpenPgpCertificate.Key key : certificate.keys()) {
      boolean isCovered =
          !key.isPrimary()
              && (key.expires().equals(certificate.primary().expires())
                  || isReplaced(key, certificate, now));
      if (key.expires().isPresent() && key.revocation().isEmpty() && !isCovered) {
        String item =
            key.isPrimary()
                ? "expires = 2y"
                : "subkey = \"%s\", expires = 400d".formatted(key.fingerprint());
        all.add(
            new Expiry(
                "the OpenPGP %s %s"
                    .formatted(key.isPrimary() ? "key" : "subkey", key.fingerprint()),
                key.expires().get(),
                FindingCause.OPENPGP_EXPIRY,
                FindingCause.OPENPGP_EXPIRY,
                hasPrimary
                    ? onAgenda("extend = [ { %s } ]".formatted(item))
                    : Step.byHand(
                        "extend it with its primary key, and run 'countersign key openpgp adopt'")));
      }
    }
    return all;
  }

  private static boolean isReplaced(
      OpenPgpCertificate.Key subkey, OpenPgpCertificate certificate, Instant now) {
    return subkey.lapse(now).isPresent()
        && certificate.keys().stream()
            .anyMatch(other ->
                !other.isPrimary()
                    && other.signs() == subkey.signs()
                    && other.created().isAfter(subkey.created())
                    && other.lapse(now).isEmpty());
  }

  private static Step onAgenda(String line) {
    return Step.byHand("sign an agenda with the line " + line);
  }

  /** Returns a finding for each that has expired, or does so within the given time. */
  static List<Finding> within(Duration ahead, List<Expiry> all, Instant now) {
    return all.stream()
        .filter(one -> one.end().isBefore(now.plus(ahead)))
        .map(one -> one.finding(now))
        .toList();
  }

  /** Returns a warning for each that does not last until the next meeting. */
  static List<String> warnings(List<Expiry> all, Instant now) {
    return within(NEXT_MEETING, all, now).stream()
        .map(found -> "warning: %s: %s".formatted(found.subject(), found.sentence()))
        .toList();
  }

  /** Returns the sentence that says by when the holders must meet again. */
  static Optional<String> deadline(List<Expiry> all, Instant now) {
    return all.stream()
        .min(Comparator.comparing(Expiry::end))
        .map(first ->
            first.end().isAfter(now)
                ? "The next meeting is due before %s, for %s."
                    .formatted(first.day(), first.subject())
                : "A meeting is overdue since %s, for %s.".formatted(first.day(), first.subject()));
  }

  private Finding finding(Instant now) {
    return end.isAfter(now)
        ? Finding.of(soon, subject, Finding.State.ADVICE, "will expire on " + day(), cure)
        : Finding.of(past, subject, Finding.State.NEEDS_STEP, "expired on " + day(), cure);
  }

  LocalDate day() {
    return dayOf(end);
  }

  private static LocalDate dayOf(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }
}
