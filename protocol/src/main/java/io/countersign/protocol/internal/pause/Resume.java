package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * One person's consent to end some {@link Pause}s, which takes a quorum of {@link Resumers}. It
 * also says which of the stopped requests end or go on; the resumers' lists need not agree.
 *
 * @param v version, 1
 * @param ring hash of the ring's record 0, 64 hex digits
 * @param pauses the ids of the pauses
 * @param end the requests, batches and grants that devices refuse afterwards, if any resumer lists
 *     them
 * @param keep the open requests that go on, if every resumer lists them
 * @param issued epoch seconds
 */
public record Resume(
    int v,
    String ring,
    String person,
    List<String> pauses,
    List<String> end,
    List<String> keep,
    long issued) {
  public static final String TYPE = "countersign-resume+jws";
  public static final int VERSION = 1;
  public static final int MAX_PAUSES = 64;
  public static final int MAX_REQUESTS = 100;
  public static final int MAX_CHARS = 28 * 1024;

  public Resume {
    Pause.require(v == VERSION, "pause", Versions.unreadable(v, VERSION));
    Pause.require(Hex.spells(ring, 32), "pause", "ring must be 32 bytes in lower-case hex");
    Name.require("person", person);
    pauses = ids("pauses", pauses, MAX_PAUSES);
    end = ids("end", end, MAX_REQUESTS);
    keep = ids("keep", keep, MAX_REQUESTS);
    Pause.require(!pauses.isEmpty(), "pause", "names no pause to resume");
    Pause.require(
        Collections.disjoint(end, keep), "pause", "a request cannot be both ended and kept");
    Pause.require(
        issued > 0 && issued <= SigningRequest.LAST_SECOND, "pause", "issued must be a time");
  }

  private static List<String> ids(String field, List<String> ids, int most) {
    Pause.require(
        ids.size() <= most && ids.stream().allMatch(id -> Hex.spells(id, 32)),
        "pause",
        field + " must list at most " + most + " ids of 64 lower-case hex digits");
    return ids.stream().distinct().toList();
  }

  public static Resume of(
      Ring ring,
      String person,
      List<String> pauses,
      List<String> end,
      List<String> keep,
      Instant now) {
    return new Resume(
        VERSION, ring.genesis().hex(), person, pauses, end, keep, now.getEpochSecond());
  }

  /** Signs with the person's card, and returns the compact JWS. */
  public String sign(String serial, Jws.Signer card) {
    return Jws.sign("RS256", TYPE, serial, Json.write(this), card).text();
  }

  /** Parses a statement without verifying it. */
  public static Resume read(String text) {
    return Json.read(
        "pause", Jws.parse(text, TYPE, MAX_CHARS).payload().toByteArray(), Resume.class);
  }

  /** Parses a statement, and verifies that its person's current card signed it for this ring. */
  public static Resume verified(String text, Ring ring) {
    Resume read = read(text);
    Pause.require(read.ring.equals(ring.genesis().hex()), "pause", "is for another ring");
    SignedPause.requireSigned(Jws.parse(text, TYPE, MAX_CHARS), read.person, ring);
    return read;
  }
}
