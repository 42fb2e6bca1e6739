package io.countersign.protocol.internal.link;

import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;

/**
 * The entries by which a record retires sets of link keys, so that no restored store brings them
 * back. They are listed as removed engines, which every release reads and no record can drop.
 */
public final class RetiredLinkKeys {
  private RetiredLinkKeys() {}

  /** Returns a set's fingerprint in hex, given the JWK thumbprint of its EC key. */
  public static String fingerprint(String thumbprint) {
    return Octets.of(thumbprint.getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }

  public static Services.Engine entry(String domain, String fingerprint) {
    return new Services.Engine(
        "link-" + fingerprint.substring(0, Math.min(16, fingerprint.length())),
        domain,
        Services.Engine.SOFTWARE,
        fingerprint,
        true);
  }

  public static boolean isEntry(Services.Engine engine) {
    return engine.equals(entry(engine.domain(), engine.fingerprint()));
  }
}
