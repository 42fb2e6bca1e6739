package io.countersign.client.internal;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.Base64;

/** The coordinator's answer with a CRL, which may exceed the protocol's limit on a JSON string. */
public final class CrlAnswer {
  private CrlAnswer() {}

  /** Returns the unverified CRL. A malformed answer gives no bytes, which no key has signed. */
  public static Octets read(byte[] json) {
    try {
      return Octets.of(
          Base64.getDecoder().decode(new ObjectMapper().readTree(json).path("crl").asText()));
    } catch (IOException | IllegalArgumentException e) {
      return Octets.EMPTY;
    }
  }
}
