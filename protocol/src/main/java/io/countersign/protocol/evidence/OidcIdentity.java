package io.countersign.protocol.evidence;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The OpenID Connect tokens that identify a requester's CI jobs. Needs records of version 4.
 *
 * @param issuer the exact value of the claim {@code iss}
 * @param keys the issuer's RSA moduli in hex, by key id; the exponent is 65537
 * @param claims the required value of each claim; a final {@code *} stands for any rest
 */
public record OidcIdentity(String issuer, Map<String, String> keys, Map<String, String> claims) {
  public OidcIdentity {
    keys = Collections.unmodifiableMap(new TreeMap<>(keys));
    claims = Collections.unmodifiableMap(new TreeMap<>(claims));
  }
}
