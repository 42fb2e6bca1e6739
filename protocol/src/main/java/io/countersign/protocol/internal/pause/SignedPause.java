package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** A {@link Pause} with the JWS that its person signed. Parsing does not check the JWS. */
public record SignedPause(Jws jws, Pause pause) {
  public static final int MAX_CHARS = 4 * 1024;

  /** The quota of one card's pauses in force. There is no common limit for a thief to use up. */
  public static final int MAX_PER_CARD = 32;

  /** The quota of a card that may no longer pause, since it may have been stolen. */
  public static final int MAX_PER_FORMER_CARD = 4;

  /** Parses a pause without verifying it. */
  public static SignedPause read(String text) {
    Jws jws = Jws.parse(text, Pause.TYPE, MAX_CHARS);
    return new SignedPause(jws, Json.read("pause", jws.payload().toByteArray(), Pause.class));
  }

  /**
   * Parses a pause, and verifies that its person's current card signed it and may do so.
   *
   * @throws EvidenceException {@code pause:signature}, or as {@link Pause#of}
   */
  public static SignedPause verified(String text, Ring ring, Instant now) {
    SignedPause read = read(text);
    read.pause.requireAllowed(ring, now);
    requireSigned(read.jws, read.pause.person(), ring);
    return read;
  }

  static void requireSigned(Jws jws, String person, Ring ring) {
    Ring.Agent card =
        ring.agent(person)
            .orElseThrow(
                () -> new EvidenceException("pause:right", person + " has no card in this ring"));
    jws.verify("RS256", card.serial(), card::verify, "pause:signature");
  }

  /** Returns true if {@link #verified} would accept this pause. */
  public boolean verifies(Ring ring, Instant now) {
    return passes(() -> {
      pause.requireAllowed(ring, now);
      requireSigned(jws, pause.person(), ring);
    });
  }

  /** Returns true if {@link #requireAuthentic} accepts this pause. No later record undoes that. */
  public boolean isAuthentic(Ring ring) {
    return passes(() -> requireAuthentic(ring));
  }

  /**
   * Requires that a current or former card of its person signed this pause, for a target that the
   * ring has or had.
   *
   * @throws EvidenceException {@code pause}, {@code pause:signature}, {@code pause:target}
   */
  public void requireAuthentic(Ring ring) {
    Pause.require(pause.ring().equals(ring.genesis().hex()), "pause", "is for another ring");
    Ring.Agent card =
        ring.card(pause.person(), jws.keyId())
            .orElseThrow(() ->
                new EvidenceException("pause:signature", pause.person() + " never had this card"));
    jws.verify("RS256", card.serial(), card::verify, "pause:signature");
    Pause.require(hasTarget(ring), "pause:target", "the ring has no " + pause.target());
  }

  /** Returns false if the ring never had the key or requester, so that nothing is stopped. */
  public boolean hasTarget(Ring ring) {
    return pause.scope().equals(Pause.RING)
        || (pause.scope().equals(Pause.KEY) ? ring.key(pause.name()) : ring.party(pause.name()))
            .isPresent();
  }

  private static boolean passes(Runnable check) {
    try {
      check.run();
      return true;
    } catch (EvidenceException failed) {
      return false;
    }
  }

  /** Applies {@link #requireRoom(Collection, int)} with {@link #MAX_PER_CARD}. */
  public void requireRoom(Collection<SignedPause> inForce) {
    requireRoom(inForce, MAX_PER_CARD);
  }

  /**
   * Requires that this pause's card is within its quota, or has not stopped this target yet. A
   * coordinator could otherwise use up the quota at a new device, with pauses that have ended.
   *
   * @throws EvidenceException {@code quota:pauses}
   */
  public void requireRoom(Collection<SignedPause> inForce, int quota) {
    List<SignedPause> own =
        inForce.stream().filter(other -> other.jws.keyId().equals(jws.keyId())).toList();
    Pause.require(
        own.size() < quota || own.stream().noneMatch(other -> other.includes(this)),
        "quota:pauses",
        "the card of %s has %d pauses in force: resume some, or have another person pause"
            .formatted(pause.person(), own.size()));
  }

  /**
   * Returns true if this pause stops all that another does. A requester's stops revocations too.
   */
  public boolean includes(SignedPause other) {
    return pause.target().equals(other.pause.target())
        || (pause.scope().equals(Pause.RING) && other.pause.scope().equals(Pause.KEY));
  }

  /** Returns the SHA-256 of the payload, in hex. */
  public String id() {
    return jws.payloadSha256().hex();
  }

  public String text() {
    return jws.text();
  }
}
