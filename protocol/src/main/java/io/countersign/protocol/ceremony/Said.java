package io.countersign.protocol.ceremony;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import java.util.Arrays;
import java.util.Set;

/**
 * A signed ceremony message, kept byte for byte.
 *
 * @param message the parsed payload; unverified until {@link #requireSignedBy} passes
 */
public record Said(Jws jws, Kind kind, CeremonyMessage message) {
  private static final String ALGORITHM = "ES256";

  private static final Set<String> TYPES =
      Arrays.stream(Kind.values()).map(Kind::type).collect(toUnmodifiableSet());

  /**
   * Parses a message without verifying it.
   *
   * @throws EvidenceException {@code jws}, {@code jws:type}, {@code ceremony:message}
   */
  public static Said read(String text) {
    Jws jws = Jws.parse(text, TYPES, Jws.MAX_CHARS);
    Kind kind = Kind.ofType(jws.type());
    return new Said(
        jws, kind, Json.read("ceremony:message", jws.payload().toByteArray(), kind.body()));
  }

  /** Signs a message. The same key and message always give the same text. */
  public static Said say(CeremonyMessage message, IdentitySigner key) {
    Kind kind = Kind.of(message);
    Jws jws =
        Jws.sign(ALGORITHM, kind.type(), key.publicKey().serial(), Json.write(message), key::sign);
    return new Said(jws, kind, message);
  }

  public String text() {
    return jws.text();
  }

  public String from() {
    return message.from();
  }

  /** Returns the hex SHA-256 of the payload, by which other messages refer to this one. */
  public String hash() {
    return jws.payloadSha256().hex();
  }

  /**
   * Verifies the signature.
   *
   * @throws EvidenceException {@code ceremony:signature} if it is invalid
   */
  public void requireSignedBy(IdentityPublicKey key) {
    jws.verify(
        ALGORITHM,
        key.serial(),
        (octets, signature) -> IdentityVerifier.verify(key, octets, signature),
        "ceremony:signature");
  }

  @Override
  public String toString() {
    return kind.label() + " of " + from();
  }
}
