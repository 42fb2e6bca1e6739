package io.countersign.protocol.engine;

import java.security.Provider;
import java.security.Security;
import java.util.Optional;

/**
 * Registers Conscrypt's AES-GCM, SHA-256 and ECDSA for the whole process, mainly for TLS. Many
 * nodes run with only the C1 compiler, which does not use the processor's crypto instructions. The
 * JDK's implementations then take ten times as long for a 4 KiB TLS record, and its AES uses
 * secret-dependent table lookups. The JDK's ECDSA also takes half of a handshake, during which a
 * node receives nothing.
 *
 * <p>JSSE uses the first provider that has an algorithm, so this one is registered globally, unlike
 * {@link FastProvider}, and offers nothing else. Secrets: TLS keys pass through it and, without
 * libcrypto, so do the keys of shares and messages. Thread-safe.
 */
public final class FastPrimitives {
  private static final String NAME = "CountersignPrimitives";

  private FastPrimitives() {}

  /**
   * Registers the provider; call it when a node starts. Does nothing if Conscrypt has no native
   * library for this host. Idempotent.
   */
  public static void install() {
    provider().ifPresent(found -> Security.insertProviderAt(found, 1));
  }

  /**
   * Returns the provider without registering it; empty if Conscrypt has no native library for this
   * host.
   */
  static Optional<Provider> provider() {
    return FastProvider.forVerification().map(Primitives::new);
  }

  private static final class Primitives extends Provider {
    private static final long serialVersionUID = 1L;

    Primitives(Provider conscrypt) {
      super(NAME, conscrypt.getVersionStr(), "AES-GCM, SHA-256 and ECDSA of Conscrypt");
      take(conscrypt, "Cipher", "AES/GCM/NoPadding");
      take(conscrypt, "MessageDigest", "SHA-256");
      take(conscrypt, "Signature", "SHA256withECDSA");
    }

    private void take(Provider conscrypt, String type, String algorithm) {
      put(type + "." + algorithm, conscrypt.getService(type, algorithm).getClassName());
    }
  }
}
