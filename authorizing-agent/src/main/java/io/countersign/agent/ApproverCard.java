package io.countersign.agent;

import io.countersign.protocol.evidence.Ring;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;

/**
 * The private-key operations of an approver's card. No method returns a private key, so an
 * implementation can keep its keys in a smart card, an HSM or a remote service. {@link Card} is the
 * implementation for PKCS#12 files. Implementations must be thread-safe. See
 * docs/develop/java-client.md#your-own-cards-and-approval-policies.
 */
public interface ApproverCard extends AutoCloseable {
  /** Returns the approver's name in the ring's configuration record. */
  String name();

  /** Returns the public key that the ring lists for the approver. */
  RSAPublicKey publicKey();

  /** Returns the serial of the public key: 32 hex digits, the {@code kid} of the card's JWSs. */
  default String serial() {
    return Ring.serial(publicKey());
  }

  /**
   * Hashes and signs a message with RSASSA-PKCS1-v1_5 and SHA-256 (RFC 8017). May block: a node
   * calls it on its card threads. An unchecked exception declines the request temporarily, and its
   * message is logged and sent to the coordinator, so it must hold no secret.
   */
  byte[] sign(byte[] message);

  /** Returns the card's key-agreement key, if it has one. Approving does not need one. */
  default Optional<Agreement> agreement() {
    return Optional.empty();
  }

  /** Ends the session with the card. Must be idempotent. */
  @Override
  void close();

  /** A P-256 key-agreement key whose private half stays on the card. */
  interface Agreement {
    ECPublicKey publicKey();

    /**
     * Returns the raw 32-byte ECDH secret. The caller derives a key from it and then erases it.
     *
     * @throws IllegalArgumentException if the peer's key is not a point on P-256
     */
    byte[] sharedSecret(ECPublicKey peer);
  }
}
