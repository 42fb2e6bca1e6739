package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.request.Mandate;
import java.time.Instant;

/**
 * One person's order to stop signing for a key, a requester or the whole ring. Each device enforces
 * it until a quorum signs a {@link Resume}. It never expires, and a wrong clock neither prevents
 * nor ends it.
 *
 * @param v version, 1
 * @param ring hash of the ring's record 0, 64 hex digits
 * @param administrator true if the person acts as an administrator, so that administrators resume
 * @param scope {@link #KEY}, {@link #REQUESTER} or {@link #RING}
 * @param name the key or requester; empty for the ring
 * @param reason one line; may be empty
 * @param issued epoch seconds
 * @param nonce 16 random bytes in hex, for a new id: devices never accept an ended pause again
 */
public record Pause(
    int v,
    String ring,
    String person,
    boolean administrator,
    String scope,
    String name,
    String reason,
    long issued,
    String nonce) {
  public static final String TYPE = "countersign-pause+jws";
  public static final int VERSION = 1;
  public static final String KEY = "key";
  public static final String REQUESTER = "requester";
  public static final String RING = "ring";

  /** The check code of a request that a pause stops. */
  public static final String CHECK = "request:paused";

  public Pause {
    require(v == VERSION, "pause", Versions.unreadable(v, VERSION));
    require(
        Hex.spells(ring, 32) && Hex.spells(nonce, 16),
        "pause",
        "ring and nonce must be 32 and 16 bytes in lower-case hex");
    Name.require("person", person);
    if (scope.equals(KEY) || scope.equals(REQUESTER)) {
      Name.require(scope, name);
    } else {
      require(
          scope.equals(RING) && name.isEmpty(),
          "pause",
          "the scope must be key or requester with a name, or ring without one");
    }
    Remarks.requireText("pause", "reason", reason);
    require(issued > 0 && issued <= SigningRequest.LAST_SECOND, "pause", "issued must be a time");
  }

  /**
   * Returns a pause that the ring allows.
   *
   * @throws EvidenceException {@code pause:version}, {@code pause:target}, {@code pause:right},
   *     {@code pause:endless}
   */
  public static Pause of(
      Ring ring,
      String person,
      String scope,
      String name,
      String reason,
      Instant now,
      String nonce) {
    Resumers administrators = new Resumers(ring, RingRecord.SWA, now);
    boolean administrator = !scope.equals(KEY) || administrators.people().contains(person);
    Pause pause =
        new Pause(
            VERSION,
            ring.genesis().hex(),
            person,
            administrator,
            scope,
            name,
            reason,
            now.getEpochSecond(),
            nonce);
    pause.requireAllowed(ring, now);
    return pause;
  }

  void requireAllowed(Ring current, Instant now) {
    require(
        Feature.PAUSES.in(current.formatVersion()),
        "pause:version",
        "a pause needs record version 6: run 'countersign ring upgrade', or have each site's operator pause their device");
    require(ring.equals(current.genesis().hex()), "pause", "is for another ring");
    requireTarget(current);
    boolean ofKey = scope.equals(KEY) && !administrator;
    require(
        new Resumers(current, ofKey ? name : RingRecord.SWA, now).people().contains(person),
        "pause:right",
        "%s may not pause %s: it takes the valid card of an administrator%s"
            .formatted(person, target(), ofKey ? ", or of a person who approves for the key" : ""));
    requireResumable(current, now);
  }

  /**
   * Requires that enough people have valid cards to end this pause.
   *
   * @throws EvidenceException {@code pause:endless}
   */
  public void requireResumable(Ring current, Instant now) {
    require(
        Resumers.of(current, this, now).haveQuorum(),
        "pause:endless",
        "nobody could resume %s, because too few people have valid cards, and machines do not count: have each site's operator pause their device"
            .formatted(target()));
  }

  private void requireTarget(Ring current) {
    if (scope.equals(KEY)) {
      require(
          current.key(name).filter(key -> !key.deleted()).isPresent(),
          "pause:target",
          "the ring has no key named " + name);
      require(
          !name.equals(RingRecord.SWA),
          "pause:target",
          "the admin key signs only what repairs the ring, and is never paused: name another key");
    } else if (scope.equals(REQUESTER)) {
      require(
          current.party(name).filter(party -> party.role().submitsRequests()).isPresent(),
          "pause:target",
          "the ring has no requester named " + name);
    }
  }

  /** Signs with the person's card, and returns the compact JWS. */
  public String sign(String serial, Jws.Signer card) {
    return Jws.sign("RS256", TYPE, serial, Json.write(this), card).text();
  }

  /** Returns true if a request is in the scope, even if it is exempt as a {@link Repair}. */
  public boolean covers(SigningRequest request) {
    return scope.equals(RING)
        || name.equals(scope.equals(KEY) ? request.key() : request.requester());
  }

  /**
   * Returns true if a request must not be signed. A paused requester revokes nothing, because it
   * may be a thief, and a revocation is final.
   */
  public boolean stops(SigningRequest request, Repair repair) {
    return covers(request)
        && switch (repair) {
          case NONE -> true;
          case REVOCATION -> scope.equals(REQUESTER);
          case ADMINISTRATION -> false;
        };
  }

  /**
   * Returns true if the resumers decide whether an approved request goes on. That includes every
   * batch and grant in the scope, even one whose uses go on during the pause.
   */
  public boolean mayEnd(SigningRequest approved, Repair repair) {
    return Mandate.isMandate(approved) ? covers(approved) : stops(approved, repair);
  }

  /** Returns the scope in words, such as {@code key main}. */
  public String target() {
    return scope.equals(RING) ? "the ring" : scope + " " + name;
  }

  /** Returns the person, scope, time and reason in one line. */
  public String describe() {
    return "%s paused %s at %s%s"
        .formatted(
            person,
            target(),
            Instant.ofEpochSecond(issued),
            reason.isEmpty() ? "" : ": " + Remarks.quoted(reason));
  }

  /** Returns the message for a request that this pause stops. */
  public String refusal() {
    return describe() + "; ask again once a quorum has resumed it";
  }

  static void require(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
