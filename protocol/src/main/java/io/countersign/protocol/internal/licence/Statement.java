package io.countersign.protocol.internal.licence;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.RSAPublicKey;
import java.util.Set;

/**
 * The payload of a compact JWS by a key of purpose {@code licence}. The header has exactly {@code
 * alg} (RS256), {@code kid} (the key's RFC 7638 thumbprint) and {@code typ}. Times are seconds
 * since 1970. An instance says nothing about a signature: see {@link Licences}.
 */
public sealed interface Statement permits Licence, Latest {
  /** The greatest length of a signed statement. */
  int MAX_CHARS = 4096;

  String ALGORITHM = "RS256";

  /** Returns the name of the ring that signs. */
  String issuer();

  String product();

  Version version();

  /** Returns the package's SHA-256, as {@code sha256sum} prints it. */
  String sha256();

  /** Returns the first second in which the statement is no longer valid. */
  long until();

  /** Returns the JWS to be signed by this key. */
  default Jws.Unsigned unsigned(RSAPublicKey key) {
    String type = this instanceof Licence ? Licence.TYPE : Latest.TYPE;
    return Jws.unsigned(ALGORITHM, type, Trust.keyId(key), Json.write(this));
  }

  /**
   * Reads a signed statement WITHOUT verifying it.
   *
   * @throws EvidenceException {@code licence:form}, {@code name}, {@code jws}, {@code jws:type}
   */
  static Statement unverified(String text) {
    Jws jws = Jws.parse(text, Set.of(Licence.TYPE, Latest.TYPE), MAX_CHARS);
    Fields.require(jws.algorithm().equals(ALGORITHM), "the algorithm must be " + ALGORITHM);
    byte[] payload = jws.payload().toByteArray();
    return jws.type().equals(Licence.TYPE)
        ? Json.read(Fields.CHECK, payload, Licence.class)
        : Json.read(Fields.CHECK, payload, Latest.class);
  }

  /**
   * Reads the content of a request of purpose {@code licence}.
   *
   * @throws EvidenceException as {@link #unverified}
   */
  static Statement ofSigningInput(byte[] content) {
    Fields.require(content.length < MAX_CHARS, "a licence has at most 4 KiB");
    return unverified(new String(content, StandardCharsets.ISO_8859_1) + ".");
  }
}
