package io.countersign.client.internal.sigstore;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.util.Base64;
import java.util.Set;

/** The parts that all sigstore bundles of version 0.3 share. */
final class SigstoreBundles {
  static final String SUFFIX = ".sigstore.json";
  static final String MEDIA_TYPE = "application/vnd.dev.sigstore.bundle.v0.3+json";
  private static final Set<String> READABLE =
      Set.of(MEDIA_TYPE, "application/vnd.dev.sigstore.bundle+json;version=0.3");

  private SigstoreBundles() {}

  static boolean hasKnownVersion(JsonNode bundle) {
    return READABLE.contains(bundle.path("mediaType").asText());
  }

  /** Returns the SHA-256 of the SubjectPublicKeyInfo, in base64. */
  static String hint(PublicKey key) {
    return Base64.getEncoder().encodeToString(Octets.of(key.getEncoded()).sha256().toByteArray());
  }
}
