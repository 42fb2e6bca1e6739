package io.countersign.protocol.evidence.internal.delegation;

import static io.countersign.protocol.evidence.internal.delegation.Checks.form;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import java.time.Instant;

/**
 * A principal's signed statement that one of their delegations ends now. It binds only a
 * certificate of the same principal; see {@link #revokes}.
 *
 * @param v version, 1
 * @param ring hash of the ring's configuration record 0, 64 hex digits
 * @param certificate id of the {@link DelegationCertificate}
 * @param until the end of that certificate, after which the revocation may be forgotten
 * @param issued epoch seconds
 */
public record Revocation(
    int v, String ring, String principal, String certificate, long until, long issued) {
  public static final String TYPE = "countersign-delegation-revocation+jws";
  public static final int VERSION = 1;
  public static final int MAX_CHARS = 3 * 1024;

  public Revocation {
    form(v == VERSION, "version " + v + ", this program knows " + VERSION);
    form(
        Hex.spells(ring, 32) && Hex.spells(certificate, 32),
        "ring and certificate must be 32 bytes in lower-case hex");
    Name.require("principal", principal);
    form(
        Math.min(until, issued) > 0 && Math.max(until, issued) <= SigningRequest.LAST_SECOND,
        "until and issued must be times");
  }

  public static Revocation of(DelegationCertificate ended, Instant now) {
    return new Revocation(
        VERSION, ended.ring(), ended.principal(), ended.id(), ended.until(), now.getEpochSecond());
  }

  /** Signs with the principal's card and returns the compact JWS. */
  public String sign(String serial, Jws.Signer card) {
    return Jws.sign("RS256", TYPE, serial, Json.write(this), card).text();
  }

  /** Parses a revocation without verifying it. */
  public static Revocation read(String text) {
    byte[] payload = Jws.parse(text, TYPE, MAX_CHARS).payload().toByteArray();
    return Json.read("delegation", payload, Revocation.class);
  }

  /** Parses a revocation, and verifies that the principal's current card signed it. */
  public static Revocation verified(String text, Ring ring) {
    Revocation revocation = read(text);
    Checks.signedBy(Jws.parse(text, TYPE, MAX_CHARS), ring, revocation.principal);
    Checks.ofRing(ring, revocation.ring);
    return revocation;
  }

  /** Returns true if it names this certificate, with its principal and end. */
  public boolean revokes(DelegationCertificate other) {
    return equals(of(other, Instant.ofEpochSecond(issued)));
  }
}
