package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;
import java.util.Collection;

/** A {@link Pause} with the JWS that its person signed. Only {@link #verified} checks the JWS. */
public record SignedPause(Jws jws, Pause pause) {
  public static final int MAX_CHARS = 4 * 1024;

  /** The most pauses of one card in force. There is no common limit for a thief to use up. */
  public static final int MAX_PER_CARD = 32;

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

  /**
   * Requires that this pause's card has fewer than {@link #MAX_PER_CARD} pauses in force.
   *
   * @throws EvidenceException {@code quota:pauses}
   */
  public void requireRoom(Collection<SignedPause> inForce) {
    Pause.require(
        inForce.stream().filter(other -> other.jws.keyId().equals(jws.keyId())).count()
            < MAX_PER_CARD,
        "quota:pauses",
        "the card of %s has %d pauses in force: resume some, or have another person pause"
            .formatted(pause.person(), MAX_PER_CARD));
  }

  /** Returns the SHA-256 of the payload, in hex. */
  public String id() {
    return jws.payloadSha256().hex();
  }

  public String text() {
    return jws.text();
  }
}
