package io.countersign.client.internal.formats;

import io.countersign.client.internal.jws.JwsFormat;
import java.security.PublicKey;
import java.util.Map;
import java.util.TreeMap;

/** Encodes public keys for verifiers. */
public final class PublicKeys {
  private PublicKeys() {}

  /** Returns the members of a JWK (RFC 7517) whose {@code kid} is its thumbprint (RFC 7638). */
  public static Map<String, Object> jwk(PublicKey key) {

    return new TreeMap<>(JwsFormat.jwk(key).toJSONObject());
  }
}
