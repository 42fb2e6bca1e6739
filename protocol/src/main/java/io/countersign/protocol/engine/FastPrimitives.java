package io.countersign.protocol.engine;

import java.security.Provider;
import java.security.Security;
import java.util.Optional;

/**
 * AES-GCM, SHA-256 and ECDSA of Conscrypt for all of a process. Java's own need the processor's
 * instructions for them, which its quick compiler, with which many nodes run, does not use: a
 * record of 4 KiB takes ten times as long, and AES looks tables up by secret octets. Java's ECDSA
 * is half of a handshake, during which a node hears nobody. Java's TLS takes its ciphers from
 * whichever provider comes first, so this one is registered, unlike {@link FastProvider}, and has
 * nothing else. Secrets: keys of TLS connections pass through; where there is no libcrypto, also
 * what seals shares and messages. Thread: safe for concurrent use.
 */
public final class FastPrimitives {
  private static final String NAME = "CountersignPrimitives";

  private FastPrimitives() {}

  /**
   * For the beginning of a node's process. Where Conscrypt has no library for the host, all stays
   * as it is. Idempotent.
   */
  public static void install() {
    provider().ifPresent(found -> Security.insertProviderAt(found, 1));
  }

  /** Not registered; empty where Conscrypt has no library for the host. */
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
