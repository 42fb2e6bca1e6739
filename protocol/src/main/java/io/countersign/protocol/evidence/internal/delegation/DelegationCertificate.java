package io.countersign.protocol.evidence.internal.delegation;

import static io.countersign.protocol.evidence.internal.delegation.Checks.form;
import static io.countersign.protocol.evidence.internal.delegation.Checks.require;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * A person's signed permission for others to approve and refuse in their name, for a time.
 *
 * @param v version, 1
 * @param ring hash of the ring's configuration record 0, 64 hex digits
 * @param principal the person who delegates
 * @param card serial of the principal's card, which signs this
 * @param kind {@link #SUBSTITUTION} or {@link #PLAIN}
 * @param need the number of delegates who must act together
 * @param notBefore epoch seconds
 * @param until the last valid second
 * @param keys the keys that it covers; if empty, all but the admin key
 * @param count the most requests that it may approve, or 0 for any number; only the node that holds
 *     the key can enforce it
 * @param nonce 16 bytes in hex
 */
public record DelegationCertificate(
    int v,
    String ring,
    String principal,
    String card,
    String kind,
    List<Delegate> delegates,
    int need,
    long notBefore,
    long until,
    List<String> keys,
    int count,
    String nonce) {
  public static final String TYPE = "countersign-delegation+jws";
  public static final int VERSION = 1;

  /** The delegates' statements make the principal's held key sign. */
  public static final String SUBSTITUTION = "substitution";

  /** One delegate signs with their own card, and attaches the certificate. */
  public static final String PLAIN = "plain";

  public static final int MAX_DELEGATES = 8;
  public static final int MAX_NEED = 4;
  public static final int MAX_KEYS = 16;
  public static final int MAX_CHARS = 4 * 1024;
  public static final Duration LONGEST = Duration.ofDays(366);

  /** A person, and the serial of their card. */
  public record Delegate(String name, String serial) {
    public Delegate {
      Name.require("delegate", name);
      form(Hex.spells(serial, 16), "a card's serial must be 16 bytes in lower-case hex");
    }

    /** Returns a person of the ring with their current card. */
    public static Delegate of(Ring ring, String name) {
      return new Delegate(name, Checks.human(ring, Name.require("delegate", name)).serial());
    }
  }

  public DelegationCertificate {
    delegates = List.copyOf(delegates);
    keys = List.copyOf(keys);
    form(v == VERSION, "version " + v + ", this program knows " + VERSION);
    form(
        Hex.spells(ring, 32) && Hex.spells(card, 16) && Hex.spells(nonce, 16),
        "ring, card and nonce must be 32, 16 and 16 bytes in lower-case hex");
    Name.require("principal", principal);
    form(kind.equals(SUBSTITUTION) || kind.equals(PLAIN), "kind must be substitution or plain");
    List<String> names = delegates.stream().map(Delegate::name).toList();
    form(
        !names.isEmpty() && names.size() <= MAX_DELEGATES && distinct(names),
        "name 1 to " + MAX_DELEGATES + " different delegates");
    require(
        !names.contains(principal), "delegation:loop", principal + " cannot be their own delegate");
    int most = Math.min(MAX_NEED, names.size());
    form(need >= 1 && need <= most, "need must be 1 to " + most + ", got " + need);
    form(count >= 0, "count must not be negative");
    form(
        kind.equals(SUBSTITUTION) || (names.size() == 1 && count == 0),
        "a plain delegation has one delegate and no count");
    form(
        notBefore > 0 && until > notBefore && until <= SigningRequest.LAST_SECOND,
        "it must end after it starts");
    form(
        until - notBefore <= LONGEST.toSeconds(),
        "it may last at most " + LONGEST.toDays() + " days");
    form(keys.size() <= MAX_KEYS && distinct(keys), "name at most " + MAX_KEYS + " different keys");
    keys.forEach(key -> Name.require("key", key));
  }

  private static boolean distinct(List<String> names) {
    return Set.copyOf(names).size() == names.size();
  }

  /** Returns the SHA-256 of the payload, in hex. */
  public String id() {
    return Octets.of(Json.write(this)).sha256().hex();
  }

  /** Signs with the principal's card and returns the compact JWS. */
  public String sign(Jws.Signer signer) {
    return Jws.sign("RS256", TYPE, card, Json.write(this), signer).text();
  }

  /** Parses a certificate without verifying it. It has one encoding, and so one {@link #id}. */
  public static DelegationCertificate read(String text) {
    Octets payload = Jws.parse(text, TYPE, MAX_CHARS).payload();
    DelegationCertificate read =
        Json.read("delegation", payload.toByteArray(), DelegationCertificate.class);
    form(payload.equals(Octets.of(Json.write(read))), "the certificate's JSON is not canonical");
    return read;
  }

  /**
   * Parses a certificate, and checks its signature and {@link #requireStanding}. It checks neither
   * the time, the delegates, nor signed {@link Revocation}s.
   */
  public static DelegationCertificate verified(String text, Ring ring) {
    DelegationCertificate certificate = read(text);
    Checks.signedBy(Jws.parse(text, TYPE, MAX_CHARS), ring, certificate.principal);
    certificate.requireStanding(ring);
    return certificate;
  }

  /** Requires that it is of the principal's current card, and that no record revokes it. */
  public void requireStanding(Ring current) {
    Checks.ofRing(current, ring);
    Checks.card(current, principal, card);
    require(
        !current.policy().delegations().revoked().contains(id()),
        "delegation:revoked",
        "the delegation of " + principal + " is revoked");
  }

  /** Checks a new certificate: it has not ended, and all its delegates and keys can be used. */
  public void requireAcceptable(Ring current, Instant now) {
    requireStanding(current);
    requireUnexpired(now);
    form(
        until - now.getEpochSecond() <= LONGEST.toSeconds() + SignedRequest.CLOCK_SKEW_SECONDS,
        "it must end within " + LONGEST.toDays() + " days");
    delegates.forEach(one -> Checks.card(current, one.name(), one.serial()));
    for (String key : keys) {
      require(
          current.registrations(principal).stream().anyMatch(one -> one.keys().contains(key)),
          "delegation:key",
          principal + " may not approve for key " + key + ", and so cannot delegate that");
      requireCovers(current, key);
    }
  }

  /** Requires that it has started and not ended. */
  public void requireValidAt(Instant now) {
    require(
        now.getEpochSecond() >= notBefore - SignedRequest.CLOCK_SKEW_SECONDS,
        "delegation:early",
        "the delegation of " + principal + " starts at " + Instant.ofEpochSecond(notBefore));
    requireUnexpired(now);
  }

  private void requireUnexpired(Instant now) {
    require(
        now.getEpochSecond() <= until,
        "delegation:expired",
        "the delegation of " + principal + " ended at " + Instant.ofEpochSecond(until));
  }

  /** Returns true if its list of keys includes this one. */
  public boolean covers(String key) {
    return keys.isEmpty() ? !key.equals(RingRecord.SWA) : keys.contains(key);
  }

  /** Requires that it {@link #covers} a key, and that the key accepts delegation. */
  public void requireCovers(Ring current, String key) {
    require(
        covers(key),
        "delegation:key",
        "the delegation of " + principal + " does not cover key " + key);
    require(
        !current.settings(key).ownerConsent(),
        "delegation:key",
        "only the owners of key " + key + " choose its approvers: use a role, with their consent");
  }

  public List<String> names() {
    return delegates.stream().map(Delegate::name).toList();
  }

  /** Requires that this and another unrevoked certificate do not delegate to each other at once. */
  public void requireNoLoop(DelegationCertificate other) {
    require(
        !(names().contains(other.principal)
            && other.names().contains(principal)
            && notBefore <= other.until
            && other.notBefore <= until),
        "delegation:loop",
        "%s delegates to %s until %s, so this would be a loop: revoke that delegation first"
            .formatted(other.principal, principal, Instant.ofEpochSecond(other.until)));
  }
}
