package io.countersign.sheets.internal.documents;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.KeyStatement;
import io.countersign.client.internal.openpgp.KeyStatement.Act;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.certificates.CrlReview;
import io.countersign.sheets.internal.documents.KeySignatureReview.Signer;
import java.security.PublicKey;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the sheet that approvers read for one batch of a meeting's agenda. The sheet is made from
 * the bytes to be signed, and is never shortened. Signatures over OpenPGP keys are grouped by their
 * effect, with the gravest first, so that a new subkey cannot hide among hundreds of
 * certifications. Each line of a user ID is quoted and indented, so that it cannot pass for a
 * fingerprint or a heading.
 */
public final class AgendaReview {
  private static final String INDENT = "    ";

  /** The effects of a signature, in the order in which they are shown. */
  private enum Effect {
    UNUSUAL("make", "unusual signature"),
    REVOKE_SUBKEY("revoke", "subkey"),
    REVOKE_USER_ID("revoke", "user ID"),
    NEW_SUBKEY("bind", "subkey"),
    NEW_USER_ID("add", "user ID"),
    PRIMARY("renew", "self-signature"),
    SUBKEY("renew", "subkey"),
    CERTIFY("certify", "other key");

    private final String verb;
    private final String noun;

    Effect(String verb, String noun) {
      this.verb = verb;
      this.noun = noun;
    }
  }

  private final Signer signer;
  private final Optional<OpenPgpCertificate> known;

  /** The rows under each heading, by effect. */
  private final Map<Effect, Map<String, List<String>>> sections = new EnumMap<>(Effect.class);

  /** The distinct keys, user IDs or signatures that each effect concerns. */
  private final Map<Effect, Set<Object>> subjects = new EnumMap<>(Effect.class);

  /** The subkeys that this batch revokes. */
  private final Set<KeyStatement.Key> revokedHere = new HashSet<>();

  private final Set<String> warnings = new LinkedHashSet<>();
  private Optional<KeyStatement.Key> primary = Optional.empty();

  /**
   * Holds the heading and the fingerprint of the last certification, so that a key with several
   * user IDs is printed once.
   */
  private String lastCertified = "";

  private AgendaReview(Signer signer, Optional<OpenPgpCertificate> known) {
    this.signer = signer;
    this.known = known;
  }

  /**
   * Reviews a batch, which holds either one CRL or signatures over keys.
   *
   * @param earlier the key's last CRL or its OpenPGP certificate, as the coordinator sent it. It
   *     counts only if the key signed it
   * @throws EvidenceException if an entry is anything else, whatever its name says
   */
  public static Review of(Ring ring, Mandate batch, Optional<Octets> earlier) {
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    SigningRequest first = batch.entries().getFirst();
    if (entries.size() == 1 && RequestKind.of(first) == RequestKind.CRL) {
      Octets crl = entries.getFirst().content();
      return CrlReview.of(ring, first, crl, new CrlContext(earlier, List.of()), /* full= */ true)
          .filter(_ -> MandateReview.isShown(ring, batch, 0))
          .orElseThrow(() -> unreadable(0));
    }
    List<Octets> packets = new ArrayList<>();
    for (SigningRequest entry : batch.entries()) {
      int slot = packets.size();
      packets.add(
          entries
              .get(slot)
              .enclosed()
              .filter(_ -> RequestKind.of(entry) == RequestKind.DOCUMENT)
              .flatMap(content -> KeySignatureReview.hashed(entry, content))
              .orElseThrow(() -> unreadable(slot)));
    }
    Optional<OpenPgpCertificate> known =
        ring.key(first.key())
            .flatMap(key -> earlier.flatMap(file -> certificateOf(key.verificationKey(), file)));
    return of(Signer.of(ring, first), packets, known);
  }

  /**
   * Reviews signatures over keys.
   *
   * @param packets the bytes that each signature hashes
   * @param known the signer's certificate before the change. Whatever it lacks is shown as new
   * @throws EvidenceException if one cannot be read, or revokes a whole key
   */
  public static Review of(Signer signer, List<Octets> packets, Optional<OpenPgpCertificate> known) {
    AgendaReview review = new AgendaReview(signer, known);
    List<KeyStatement> all = new ArrayList<>();
    for (int slot = 0; slot < packets.size(); slot++) {
      Optional<KeyStatement> said = KeyStatement.of(packets.get(slot).toByteArray());
      if (said.isEmpty()) {
        throw unreadable(slot);
      }
      if (said.get().act() == Act.REVOKE) {
        throw new EvidenceException(
            "mandate:purpose",
            "entry %d revokes the whole key %s, which no agenda may do: refuse the agenda"
                .formatted(slot + 1, said.get().primary().fingerprint()));
      }
      if (said.get().act() == Act.REVOKE_SUBKEY) {
        review.revokedHere.add(said.get().target());
      }
      all.add(said.get());
    }
    for (int slot = 0; slot < packets.size(); slot++) {
      review.add(packets.get(slot), all.get(slot));
    }
    return review.finish(packets.size());
  }

  /** Returns the certificate in a file that this key has signed as its primary key. */
  private static Optional<OpenPgpCertificate> certificateOf(PublicKey key, Octets file) {
    try {
      return OpenPgpCertificate.readAll(file.toByteArray()).stream()
          .filter(one ->
              KeyCertificates.proved(one, key)
                  .filter(OpenPgpCertificate.Key::isPrimary)
                  .isPresent())
          .findFirst();
    } catch (FormatException damaged) {
      return Optional.empty();
    }
  }

  private static EvidenceException unreadable(int slot) {
    return new EvidenceException(
        "mandate:purpose",
        "entry %d cannot be shown as a signature over an OpenPGP key, or as its batch's only CRL, so it may be anything: refuse the agenda"
            .formatted(slot + 1));
  }

  private void add(Octets packets, KeyStatement said) {
    boolean revives = renewsRevokedKey(said);
    if (revives) {
      warnings.add(
          "it renews the revoked key %s, which some programs would then accept again"
              .formatted(said.target().fingerprint()));
    }
    if (revives || !isUsual(said)) {
      Review whole = KeySignatureReview.of(signer, packets, said, new Page(/* full= */ true));
      warnings.addAll(whole.warnings());
      String heading = "Read this one closely: " + whole.title();
      List<String> rows = new ArrayList<>(whole.body().stream().map("  "::concat).toList());
      rows.add("  --");
      list(Effect.UNUSUAL, packets, heading, rows);
      return;
    }
    warnings.addAll(
        SafeText.warnings("the user ID " + Headline.name(said.userId()), said.userId()));
    KeySignatureReview.weakness(said.target()).ifPresent(warnings::add);
    if (KeySignatureReview.isThirdParty(signer, said)) {
      addCertification(said);
    } else {
      primary = Optional.of(said.primary());
      warnIfShortened(said);
      addSelfSignature(said);
    }
  }

  /** Returns true for a new self-signature of a key that is revoked, already or by this batch. */
  private boolean renewsRevokedKey(KeyStatement said) {
    return Set.of(Act.BIND, Act.CERTIFY, Act.DESCRIBE).contains(said.act())
        && (revokedHere.contains(said.target())
            || known
                .flatMap(own -> own.find(said.target().fingerprint()))
                .flatMap(OpenPgpCertificate.Key::revocation)
                .isPresent());
  }

  /**
   * Returns true if a statement can be listed in short form, under a shared heading. Any other is
   * shown in full, because the short form would leave out some of its effect.
   */
  private boolean isUsual(KeyStatement said) {
    if (KeySignatureReview.isPostdated(signer, said) || !said.unusual().isEmpty()) {
      return false;
    }
    if (KeySignatureReview.isThirdParty(signer, said)) {
      return true;
    }
    String fingerprint = said.primary().fingerprint();
    return said.act() != Act.ACCEPT_PRIMARY
        && said.ends().isEmpty()
        && signer.is(said.primary())
        && known.stream().allMatch(own -> own.primary().fingerprint().equals(fingerprint))
        && primary.stream().allMatch(said.primary()::equals);
  }

  private void addCertification(KeyStatement said) {
    String heading =
        "Certify that these keys have these owners, " + until(said.ends()) + dated(said);
    String certified = heading + said.primary().fingerprint();
    List<String> rows = new ArrayList<>();
    if (!certified.equals(lastCertified)) {
      rows.addAll(keyRows(said.primary()));
    }
    lastCertified = certified;
    rows.addAll(userIdRows(said, INDENT + "  "));
    list(Effect.CERTIFY, said.primary(), heading, rows);
  }

  private void addSelfSignature(KeyStatement said) {
    String terms = KeySignatureReview.uses(said) + " " + until(said.expires());
    switch (said.act()) {
      case REVOKE_SUBKEY ->
          listSubkey(
              Effect.REVOKE_SUBKEY,
              said,
              "REVOKE these subkeys for good. Reason: " + said.reason());
      case REVOKE_USER_ID ->
          listUserId(
              Effect.REVOKE_USER_ID, said, "REVOKE these user IDs. Reason: " + said.reason());
      case BIND -> {
        Optional<OpenPgpCertificate.Key> old =
            known.flatMap(own -> own.find(said.target().fingerprint()));
        if (old.isPresent()) {
          listSubkey(Effect.SUBKEY, said, "Let these subkeys " + terms + was(old.get()));
        } else {
          listSubkey(
              Effect.NEW_SUBKEY,
              said,
              "Let these NEW subkeys " + terms + ", for whoever holds them");
        }
      }
      case CERTIFY, DESCRIBE -> {
        String heading = "Let the key " + terms + known.map(own -> was(own.primary())).orElse("");
        if (isNewUserId(said)) {
          listUserId(Effect.NEW_USER_ID, said, heading + ", under these NEW user IDs");
        } else {
          listUserId(Effect.PRIMARY, said, heading + ", under its user IDs");
        }
      }
      case REVOKE, ACCEPT_PRIMARY -> throw new IllegalStateException("not a usual statement");
    }
  }

  /** Warns of an "extension" that ends a key sooner, which is usually a mistake in the agenda. */
  private void warnIfShortened(KeyStatement said) {
    String fingerprint = said.target().fingerprint();
    Optional<Instant> before =
        known.flatMap(own -> own.find(fingerprint)).flatMap(OpenPgpCertificate.Key::expires);
    if (before.isPresent() && said.expires().filter(before.get()::isAfter).isPresent()) {
      warnings.add("key %s will expire sooner than it does now".formatted(fingerprint));
    }
  }

  /** Returns true unless the key has a valid user ID or photo with exactly these bytes. */
  private boolean isNewUserId(KeyStatement said) {
    return said.act() == Act.CERTIFY
        && known.stream()
            .flatMap(own ->
                (said.isPhoto() ? own.photos(signer.asked()) : own.userIds(signer.asked()))
                    .stream())
            .noneMatch(one -> one.raw().equals(said.rawUserId()));
  }

  private void listSubkey(Effect effect, KeyStatement said, String heading) {
    list(effect, said.target(), heading + dated(said), keyRows(said.target()));
  }

  private void listUserId(Effect effect, KeyStatement said, String heading) {
    Object subject = List.of(said.act(), said.isPhoto(), said.rawUserId());
    list(effect, subject, heading + dated(said), userIdRows(said, "  "));
  }

  private void list(Effect effect, Object subject, String heading, List<String> rows) {
    subjects.computeIfAbsent(effect, _ -> new HashSet<>()).add(subject);
    sections
        .computeIfAbsent(effect, _ -> new LinkedHashMap<>())
        .computeIfAbsent(heading, _ -> new ArrayList<>())
        .addAll(rows);
  }

  private static List<String> keyRows(KeyStatement.Key key) {
    return Page.rows("  " + described(key), INDENT);
  }

  private static String described(KeyStatement.Key key) {
    return "%s %s, created %s".formatted(key.fingerprint(), key.algorithm(), day(key.created()));
  }

  private static List<String> userIdRows(KeyStatement said, String indent) {
    String text =
        said.act() == Act.DESCRIBE
            ? "(the key itself)"
            : said.isPhoto() ? said.userId() : SafeText.quoted(said.userId());
    return Page.rows(indent + text, indent + INDENT);
  }

  private static String was(OpenPgpCertificate.Key key) {
    return " (now " + until(key.expires()) + ")";
  }

  private static String until(Optional<Instant> end) {
    return end.map(time -> "until " + day(time)).orElse("WITHOUT EXPIRY");
  }

  /** Returns the words for a signature that is dated on another day than its request. */
  private String dated(KeyStatement said) {
    return day(said.time()).equals(day(signer.asked())) ? "" : ", dated " + day(said.time());
  }

  private static LocalDate day(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }

  private Review finish(int count) {
    List<String> body = new ArrayList<>();
    primary
        .map(AgendaReview::described)
        .or(() -> known.map(own -> own.primary().fingerprint()))
        .ifPresent(key -> body.addAll(List.of("The OpenPGP key that signs:", "  " + key)));
    for (Map<String, List<String>> section : sections.values()) {
      section.forEach((heading, rows) -> {
        body.add("");
        // A revocation's comment is the requester's text, so a heading's further rows are marked.
        body.addAll(Page.rows(SafeText.line(heading) + ":", "... "));
        body.addAll(rows);
      });
    }
    String sentence =
        subjects.entrySet().stream()
            .map(one ->
                one.getKey().verb + " " + Plural.count(one.getValue().size(), one.getKey().noun))
            .collect(Collectors.joining(", "));
    return new Review(
        Batch.PURPOSE,
        "%s over OpenPGP keys, dated %s; all dates are in UTC"
            .formatted(Plural.count(count, "signature"), day(signer.asked())),
        List.of(),
        List.copyOf(body),
        List.of(new Review.Item("text", "", String.join("\n", body))),
        /* cut= */ false,
        List.copyOf(warnings),
        Optional.of(new Headline(KeySignatureReview.KIND, sentence)));
  }
}
