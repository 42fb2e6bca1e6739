package io.countersign.client;

import io.countersign.client.internal.SigningKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;

/**
 * An RSA key of the ring, from its verified configuration.
 *
 * @param purposes what the key signs, such as {@code document} or {@code x509}
 * @param created when the ring got the key
 */
public record RingKey(String name, RSAPublicKey publicKey, List<String> purposes, Instant created) {
  public RingKey {
    purposes = List.copyOf(purposes);
  }

  /** Returns the purpose to request for content of a type: the type itself, or {@code document}. */
  public String purposeFor(String type) {
    return new SigningKey(name, publicKey, purposes, created).purposeFor(type);
  }
}
