package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.ConsentVotes;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A key's consent to a change that widens access to it. A key with {@link
 * AccessPolicy.Key#ownerConsent} signs it, in a request of purpose {@code admin} that its own
 * approvers decide, and the configuration record carries the signature. So the admin key's owners
 * cannot give themselves another owner's key.
 *
 * <p>The document holds the whole change and names the record that it starts from. It has no date,
 * so the same change always gives the same document.
 *
 * <p>A record of version 4 carries {@link ConsentVotes} with each signature. Devices sign no
 * earlier version of a record that needs a consent, but stored ones stay valid.
 */
public final class OwnerConsent {
  public static final String TYPE = "countersign-consent+jws";

  /** Name of the check that fails if a consent is missing, invalid or out of date. */
  public static final String CHECK = "ring-record:consent";

  private static final int VERSION = 1;

  /**
   * @param sequence number of the last record that took effect; early parts of a change do not
   * @param previous SHA-256 of that record's payload, hex
   * @param changes the change, without any consents
   */
  @ReadsUpTo(VERSION)
  private record Payload(
      int v, String ring, String key, long sequence, String previous, ConfigurationDelta changes) {
    String title() {
      return "consent of key %s to a change of record %d".formatted(key, sequence);
    }
  }

  private final Ring.KeySet key;
  private final Payload payload;
  private final Configuration configuration;
  private final List<String> reasons;

  private OwnerConsent(
      RingView before,
      Ring.KeySet key,
      Configuration next,
      ConfigurationDelta changes,
      List<String> reasons) {
    this.key = key;
    this.configuration = next;
    this.reasons = List.copyOf(reasons);
    this.payload =
        new Payload(
            VERSION,
            before.record.ring(),
            key.name(),
            before.settled(),
            before.hashes.get((int) before.settled()).hex(),
            changes);
  }

  /**
   * Returns the consents that a change needs, in the order of the keys. Pass their signatures to
   * {@link RecordDraft}.
   *
   * @param next from {@link RingChange#configuration}
   */
  public static List<OwnerConsent> needed(Ring ring, Configuration next) {
    return needed(ring, next, versionFor(ring.view(), next));
  }

  /** Like {@link #needed(Ring, Configuration)}, by the rules of one version of records. */
  public static List<OwnerConsent> needed(Ring ring, Configuration next, int version) {
    return needed(ring.view(), next, version);
  }

  private static List<OwnerConsent> needed(RingView before, Configuration next, int version) {
    if (KeyEpochs.anyLater(before.record, next.record())) {
      return List.of(); // A commit does only what its order says, and that had the consent.
    }
    List<OwnerConsent> needed = new ArrayList<>();
    Lazy<ConfigurationDelta> changes =
        new Lazy<>(() -> ConfigurationDelta.between(before.configuration(), next));
    List<String> builds =
        Feature.VOTED_CONSENTS.in(version) ? Widening.builds(before, next) : List.of();
    Map<String, List<String>> cards =
        Feature.CARD_REQUESTS.in(version) ? Widening.requestingCards(before, next) : Map.of();
    for (KeyRecord record :
        builds.isEmpty() && cards.isEmpty()
            ? AffectedKeys.ignoringExpiry(before.configuration(), next)
            : next.keyRecords()) {
      Ring.KeySet key = before.keys.get(record.name());
      if (key == null) {
        continue;
      }
      List<String> reasons = new ArrayList<>();
      if (before.settings(key.name()).ownerConsent()) {
        reasons.addAll(Widening.of(before, next, key.record()));
        reasons.addAll(builds);
        reasons.addAll(cards.getOrDefault(key.name(), List.of()));
      } else {
        // Like its purposes, a key's formats are never the administrators' alone to widen.
        reasons.addAll(
            FileLimits.relaxed(before.policy.limits(key.name()), next.policy().limits(key.name())));
      }
      if (!reasons.isEmpty()) {
        needed.add(new OwnerConsent(before, key, next, changes.get(), reasons));
      }
    }
    return List.copyOf(needed);
  }

  /**
   * Returns true if another configuration gives wider access to any key that both have, whether or
   * not that key asks for consent.
   */
  public static boolean widens(Ring ring, Configuration other) {
    RingView view = ring.view();
    return !Widening.builds(view, other).isEmpty()
        || (Feature.CARD_REQUESTS.in(view.formatVersion)
            && !Widening.requestingCards(view, other).isEmpty())
        || other.keyRecords().stream()
            .flatMap(key -> ring.key(key.name()).stream())
            .anyMatch(key -> !key.deleted() && !Widening.of(view, other, key.record()).isEmpty());
  }

  /**
   * Requires exactly the consents that a change needs.
   *
   * @param signatures in hex, by key name; all empty if the consents follow the record
   * @return the consents that must follow the record, which the caller verifies
   */
  static List<OwnerConsent> requireGiven(
      RingView before, Configuration next, Map<String, String> signatures, int version) {
    List<OwnerConsent> needed = needed(before, next, version);
    if (Feature.ATTACHED_CONSENTS.in(before.formatVersion)
        && signatures.size() == needed.size()
        && needed.stream().allMatch(consent -> "".equals(signatures.get(consent.key())))) {
      return List.copyOf(needed);
    }
    for (OwnerConsent consent : needed) {
      consent.requireGiven(before, signatures.getOrDefault(consent.key(), ""), version);
    }
    require(signatures.size() == needed.size(), "it carries a consent that it does not need");
    return List.of();
  }

  /**
   * Verifies this consent's {@link #proof}, given in hex, against the ring before the change.
   *
   * @throws EvidenceException {@code ring-record:consent}
   */
  public void requireProof(Ring before, String hex) {
    requireGiven(before.view(), hex, Versions.PROOFS);
  }

  private void requireGiven(RingView before, String hex, int version) {
    int length = KeyType.signatureBytes(key);
    boolean voted = Feature.VOTED_CONSENTS.in(version);
    require(
        voted
            ? hex.length() > 2 * length && Hex.spells(hex, hex.length() / 2)
            : Hex.spells(hex, length),
        "key %s has not consented to this change, in which %s".formatted(key(), reasons.get(0)));
    byte[] given = Octets.ofHex(hex).toByteArray();
    KeySignature.verify(key, unsigned().with(Arrays.copyOf(given, length)), CHECK);
    if (voted) {
      Json.read(CHECK, Arrays.copyOfRange(given, length, given.length), ConsentVotes.class)
          .require(new Ring(before), key, unsigned().octets());
    }
  }

  /** Returns a consent as a record of version 4 carries it. The type of the votes is internal. */
  public static Octets proof(Octets signature, ConsentVotes votes) {
    byte[] json = Json.write(votes);
    return Octets.of(
        ByteBuffer.allocate(signature.length() + json.length)
            .put(signature.asBuffer())
            .put(json)
            .array());
  }

  /** Tells whether a document is the signing input of a consent, valid or not. */
  public static boolean isConsent(byte[] octets) {
    try {
      return parse(octets).type().equals(TYPE);
    } catch (EvidenceException e) {
      return false;
    }
  }

  /**
   * Checks that a request asks a key for its own consent, under the name that says so. Only {@link
   * #read} can check the change.
   *
   * @throws EvidenceException {@code jws}, {@code jws:type}, {@code ring-record:consent}
   */
  public static void requireRequest(Ring.KeySet key, SigningRequest request, byte[] content) {
    Payload given = payload(content);
    SignatureAlgorithm algorithm = KeySignature.algorithm(key.record());
    require(
        given.key().equals(key.name())
            && Arrays.equals(content, KeySignature.unsigned(key, TYPE, Json.write(given)).octets())
            && request.algorithm() == algorithm,
        "the consent must be that of key " + key.name() + ", signed with " + algorithm.label());
    require(
        request.name().equals(given.title()), "the request must be named '" + given.title() + "'");
  }

  /**
   * Parses a document and validates its change against the current record.
   *
   * @throws EvidenceException {@code ring-record:consent} if it is out of date or not needed; as
   *     {@link Ring#next(String)} if the change is not allowed
   */
  public static OwnerConsent read(byte[] octets, Ring ring) {
    RingView before = ring.view();
    Payload given = payload(octets);
    require(
        given.previous().equals(before.hashes.get((int) before.settled()).hex()),
        "the consent is for a change of record %d, which is not this ring's current one: run the command again"
            .formatted(given.sequence()));
    Configuration next =
        given
            .changes()
            .applyTo(before.configuration(), RingSuccession.following(before, before.record));
    int version = versionFor(before, next);
    var _ = before.next(next, Octets.of(octets).sha256(), version);
    return needed(before, next, version).stream()
        .filter(consent -> Arrays.equals(octets, consent.unsigned().octets()))
        .findFirst()
        .orElseThrow(
            () -> new EvidenceException(CHECK, "it is not a consent that this change needs"));
  }

  /** A consent names no version. Only an upgrade changes nothing else. */
  private static int versionFor(RingView before, Configuration next) {
    return next.hasSameContent(before.configuration())
        ? Versions.RECORDS
        : Math.max(before.formatVersion, Versions.PROOFS);
  }

  private static Jws parse(byte[] octets) {
    // Add the dummy signature that the parser requires.
    return Jws.parse(new String(octets, StandardCharsets.ISO_8859_1) + ".AA", TYPE, Jws.MAX_CHARS);
  }

  private static Payload payload(byte[] octets) {
    return Json.read(CHECK, parse(octets).payload().toByteArray(), Payload.class);
  }

  /** Returns the name of the key that consents. */
  public String key() {
    return key.name();
  }

  /** Returns the configuration after the change. */
  public Configuration configuration() {
    return configuration;
  }

  /** Returns how the change widens access to the key, as clauses. */
  public List<String> reasons() {
    return reasons;
  }

  /** Returns the document name of the request, which approvers see. */
  public String title() {
    return payload.title();
  }

  /** Returns the algorithm of the request. */
  public SignatureAlgorithm algorithm() {
    return KeySignature.algorithm(key.record());
  }

  /** Returns the JWS for the key to sign. */
  public Jws.Unsigned unsigned() {
    return KeySignature.unsigned(key, TYPE, Json.write(payload));
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
