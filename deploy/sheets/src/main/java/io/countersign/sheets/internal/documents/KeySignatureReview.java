package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.client.internal.openpgp.KeyStatement;
import io.countersign.client.internal.openpgp.KeyStatement.Act;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reviews an OpenPGP signature over a key by its signed packets, whatever the request calls it. */
public final class KeySignatureReview {
  public static final String KIND = "OpenPGP key";

  private static final String STATE = "state that ";
  private static final Pattern ABOUT_KEY = Pattern.compile(STATE + "key \\w+ ");

  /** How far a signature's date may lie after the start of its request without a warning. */
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);

  /**
   * The key that is asked to sign.
   *
   * @param keys the public keys of its ring, by name
   * @param asked when its request begins
   * @param seal present if only the requester can read the signature
   */
  public record Signer(
      String name, Map<String, PublicKey> keys, Instant asked, Optional<Seal> seal) {
    static Signer of(Ring ring, SigningRequest request) {
      return of(
          ring,
          request.key(),
          Instant.ofEpochSecond(request.notBefore()),
          Optional.ofNullable(request.seal()));
    }

    /** Returns the key of a ring that has this name. */
    public static Signer of(Ring ring, String name, Instant asked, Optional<Seal> seal) {
      Map<String, PublicKey> keys = new LinkedHashMap<>();
      ring.keys().forEach(key -> keys.put(key.name(), key.verificationKey()));
      return new Signer(name, keys, asked, seal);
    }

    boolean is(KeyStatement.Key key) {
      return keys.containsKey(name) && key.is(keys.get(name));
    }

    List<String> namesOf(KeyStatement.Key key) {
      return keys.entrySet().stream()
          .filter(own -> key.is(own.getValue()))
          .map(Map.Entry::getKey)
          .toList();
    }
  }

  private KeySignatureReview() {}

  /** Returns the warnings for a request in which no key signature can be seen. */
  public static List<String> unshown(SigningRequest request) {
    return KeySignatures.isDeclared(request)
            || Stream.of(KeySignatures.NAME, FirstCertification.NAME)
                .anyMatch(NamedFile.nameOf(request)::startsWith)
        ? List.of(
            "it is named as an OpenPGP key signature, but none can be shown, so it may be anything")
        : List.of();
  }

  /** Returns true for the sentence of a signature that neither revokes nor binds. */
  static boolean isRoutine(String sentence) {
    return sentence.startsWith(STATE);
  }

  /** Leaves the key out of a routine sentence that follows one about the same key. */
  static List<String> abridged(List<String> sentences) {
    List<String> all = new ArrayList<>();
    String last = "";
    for (String sentence : sentences) {
      Matcher start = ABOUT_KEY.matcher(sentence);
      boolean routine = start.lookingAt();
      all.add(
          routine && last.startsWith(start.group()) ? start.replaceFirst("that it ") : sentence);
      last = sentence;
    }
    return all;
  }

  /**
   * Returns nothing for other content, and for a key's first certification, which has its own
   * sheet.
   */
  public static Optional<Review> of(Ring ring, SigningRequest request, Octets content, Page page) {
    if (FirstCertification.behind(ring, request, content).isPresent()) {
      return Optional.empty();
    }
    Optional<Octets> hashed = hashed(request, content);
    Optional<KeyStatement> said = hashed.map(Octets::toByteArray).flatMap(KeyStatement::of);
    if (said.isPresent()) {
      return Optional.of(of(Signer.of(ring, request), hashed.orElseThrow(), said.get(), page));
    }
    unshown(request).forEach(page::warn);
    return hashed.flatMap(KeySignatures::over).map(form -> unreadable(form, page));
  }

  /** Reviews a statement, given the packets that it was read from. */
  static Review of(Signer signer, Octets hashed, KeyStatement said, Page page) {
    if (!said.unusual().isEmpty()) {
      page.detail("all subpackets", subpackets(hashed));
    }
    if (isPostdated(signer, said)) {
      page.warn(
          "it is dated in the future, and outranks what this key signs until then: ask the requester why");
    }
    return isThirdParty(signer, said)
        ? describeThirdParty(signer.name(), said, page)
        : describe(signer, said, page);
  }

  /**
   * Returns the packets that a request would have signed. An Ed25519 key signs their hash, so its
   * content is never the packets.
   */
  static Optional<Octets> hashed(SigningRequest request, Octets content) {
    return KeyType.of(request.algorithm()).signsDigest()
        ? Optional.of(content)
        : KeySignature.behind(request);
  }

  static boolean isPostdated(Signer signer, KeyStatement said) {
    return said.time().isAfter(signer.asked().plus(CLOCK_SKEW));
  }

  /** Returns the subpackets in hex. Six bytes of the trailer precede them, and six follow. */
  private static String subpackets(Octets hashed) {
    int end = hashed.length() - 6;
    int length = hashed.asBuffer().getInt(end + 2) - 6;
    return hashed.hex().substring(2 * (end - length), 2 * end);
  }

  private static Review unreadable(KeySignatures.Form form, Page page) {
    page.warn(
        "Countersign does not make such requests. It may revoke this key, or let another key sign in its name");
    return page.finish(
        "binary",
        "an OpenPGP signature over a key, of type 0x%02x and version %d"
            .formatted(form.type(), form.version()),
        List.of());
  }

  /** Returns the warning for a grant under which its key could be made to sign over itself. */
  static Optional<String> ofGrant(Ring ring, Grant grant) {
    return ring.key(grant.key())
        .filter(key ->
            grant.purposes().contains(Purposes.DOCUMENT)
                && KeySignatures.canPassUnseen(key.record()))
        .map(key ->
            "if key %s is an OpenPGP primary key, %s can use this grant to revoke it, or to add a subkey that outlasts the grant: give grants only to a subkey"
                .formatted(key.name(), grant.requester()));
  }

  /** Returns true for a certification of another key that states nothing but its user ID. */
  static boolean isThirdParty(Signer signer, KeyStatement said) {
    return said.act() == Act.CERTIFY
        && !signer.is(said.primary())
        && said.expires().isEmpty()
        && said.uses().isEmpty()
        && said.unusual().isEmpty();
  }

  private static Review describeThirdParty(String signer, KeyStatement said, Page page) {
    page.headline(
        KIND,
        "certify that key %s belongs to %s %s"
            .formatted(
                said.primary().fingerprint(), Headline.name(said.userId()), until(said.ends())));
    page.field("their key", said.primary().fingerprint());
    algorithm(said.primary(), page);
    userId(said, page);
    page.field("certified by", "key " + signer);
    page.field("expires", said.ends().map(String::valueOf).orElse("never"));
    page.field("dated", said.time());
    page.warn(
        "it certifies a key other than the one that signs: compare the fingerprint with the one that its owner gave you");
    return page.finish(
        "signing-input", "an OpenPGP signature that certifies another person's key", List.of());
  }

  private static void algorithm(KeyStatement.Key key, Page page) {
    page.field("algorithm", key.algorithm());
    weakness(key).ifPresent(page::warn);
  }

  static Optional<String> weakness(KeyStatement.Key key) {
    return key.isWeak()
        ? Optional.of(
            "key %s is %s, which is too weak to rely on"
                .formatted(key.fingerprint(), key.algorithm()))
        : Optional.empty();
  }

  private static void userId(KeyStatement said, Page page) {
    page.field("user ID", said.userId());
    SafeText.warnings("the user ID", said.userId()).forEach(page::warn);
  }

  private static String until(Optional<Instant> end) {
    return end.map(time -> "until " + time).orElse("without expiry");
  }

  private static Review describe(Signer signer, KeyStatement said, Page page) {
    page.headline(KIND, sentence(said));
    page.field("primary key", described(signer, said.primary()));
    if (!said.target().equals(said.primary())) {
      page.field("subkey", described(signer, said.target()));
      algorithm(said.target(), page);
    }
    if (!said.userId().isEmpty()) {
      userId(said, page);
    }
    switch (said.act()) {
      case CERTIFY, DESCRIBE, BIND -> {
        page.field("expires", said.expires().map(String::valueOf).orElse("never"));
        page.field("may", uses(said));
      }
      case REVOKE, REVOKE_SUBKEY, REVOKE_USER_ID -> page.field("reason", said.reason());
      case ACCEPT_PRIMARY ->
          page.note(
              "Compare the primary key's fingerprint with the one that your project publishes.");
    }
    page.field("dated", said.time());
    warn(signer, said, page);
    return page.finish(
        "signing-input", "an OpenPGP signature that " + effect(said.act()), List.of());
  }

  private static String effect(Act act) {
    return switch (act) {
      case CERTIFY -> "sets a key's user ID and expiry";
      case DESCRIBE -> "sets a key's expiry and uses";
      case BIND -> "binds a subkey and sets its expiry";
      case ACCEPT_PRIMARY -> "accepts a primary key";
      case REVOKE -> "revokes a key";
      case REVOKE_SUBKEY -> "revokes a subkey";
      case REVOKE_USER_ID -> "revokes a user ID";
    };
  }

  private static String sentence(KeyStatement said) {
    String key = "key " + said.primary().fingerprint();
    String subkey = "subkey " + said.target().fingerprint();
    String until = until(said.expires());
    String expires = said.expires().map(end -> "expires at " + end).orElse("never expires");
    return switch (said.act()) {
      case CERTIFY ->
          STATE
              + "%s has the user ID %s and %s"
                  .formatted(key, Headline.name(said.userId()), expires);
      case DESCRIBE -> STATE + "%s %s".formatted(key, expires);
      case BIND -> "let %s %s for %s %s".formatted(subkey, uses(said), key, until);
      case ACCEPT_PRIMARY -> "agree that %s belongs to %s".formatted(subkey, key);
      case REVOKE -> "revoke %s and all its subkeys for good".formatted(key);
      case REVOKE_SUBKEY -> "revoke %s of %s for good".formatted(subkey, key);
      case REVOKE_USER_ID ->
          "revoke the user ID %s of %s".formatted(Headline.name(said.userId()), key);
    };
  }

  static String uses(KeyStatement said) {
    return said.uses()
        .map(all -> all.isEmpty() ? "do nothing" : String.join(" and ", all))
        .orElse("do anything");
  }

  private static void warn(Signer signer, KeyStatement said, Page page) {
    KeyStatement.Key own = said.act() == Act.ACCEPT_PRIMARY ? said.target() : said.primary();
    if (!signer.is(own)) {
      page.warn("it certifies a key other than the one that signs");
    }
    if (said.act() == Act.BIND && signer.namesOf(said.target()).isEmpty()) {
      page.warn("the subkey is not in this ring: whoever holds it can use it without any approval");
    }
    if (said.act() == Act.REVOKE) {
      page.warn(
          signer.seal().isPresent()
              ? "the requester can publish this signature at any time, and so end the key. It is sealed, so nobody else gets it"
              : "whoever gets this signature can publish it and end the key: the requester, the coordinator, and any reader of the evidence");
    }
    Seal seal = signer.seal().orElse(null);
    if (seal != null && !seal.without().isEmpty()) {
      page.warn(
          "the requester leaves out %s, and says that it got wrong values from there"
              .formatted(String.join(", ", seal.without())));
    }
    said.ends().ifPresent(end -> page.warn("the signature itself expires at " + end));
    if (!said.unusual().isEmpty()) {
      page.warn(
          "it has subpackets that are shown only in hex, of the types %s: they may let another key revoke this one, or grant trust"
              .formatted(said.unusual()));
    }
  }

  private static String described(Signer signer, KeyStatement.Key key) {
    List<String> names = signer.namesOf(key);
    return "%s (%s)"
        .formatted(
            key.fingerprint(),
            names.isEmpty() ? "not in this ring" : "key " + String.join(", ", names));
  }
}
