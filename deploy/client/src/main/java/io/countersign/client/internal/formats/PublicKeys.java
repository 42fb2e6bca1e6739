package io.countersign.client.internal.formats;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Map;
import java.util.TreeMap;

/** Encodes public keys for verifiers. */
public final class PublicKeys {
  private PublicKeys() {}

  /** Returns the members of a JWK (RFC 7517) whose {@code kid} is its thumbprint (RFC 7638). */
  public static Map<String, Object> jwk(RSAPublicKey key) {
    try {
      return new TreeMap<>(
          new RSAKey.Builder(key)
              .keyUse(KeyUse.SIGNATURE)
              .keyIDFromThumbprint()
              .build()
              .toJSONObject());
    } catch (JOSEException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
