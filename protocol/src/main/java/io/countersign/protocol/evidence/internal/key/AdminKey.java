package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/**
 * A ring's admin key, as the signer of records and members' certificates. The key alone decides the
 * algorithm; a header that names another is refused.
 */
public record AdminKey(PublicKey key) {
  /** Returns the key that signs the ring's next record. */
  public static AdminKey of(Ring ring) {
    return of(ring.swa());
  }

  public static AdminKey of(Ring.KeySet key) {
    return new AdminKey(key.verificationKey());
  }

  public static AdminKey of(PublicRecord sharing) {
    return new AdminKey(KeyType.publicKey(sharing));
  }

  public KeyType type() {
    return KeyType.of(key);
  }

  /**
   * Returns the only algorithm that may sign records. With another, a device would commit to a
   * signature that no node accepts.
   */
  public SignatureAlgorithm algorithm() {
    return type().defaultAlgorithm();
  }

  public AlgorithmIdentifier certificateAlgorithm() {
    return type().certificateAlgorithm();
  }

  public String serial() {
    return Octets.of(key.getEncoded()).sha256().hex().substring(0, 32);
  }

  /** Returns the digest that a request for the document states. */
  public Octets digest(Octets document) {
    return MessageVerifier.digest(algorithm(), document);
  }

  public Jws.Unsigned unsigned(String type, byte[] payload) {
    return Jws.unsigned(KeyType.joseName(algorithm()), type, serial(), payload);
  }

  /** Returns true if the header names this key and its algorithm. */
  public boolean isNamedBy(Jws jws) {
    return jws.algorithm().equals(KeyType.joseName(algorithm())) && jws.keyId().equals(serial());
  }

  public boolean verifies(byte[] message, byte[] signature) {
    return switch (type()) {
      case RSA -> RecordKeys.verifyRs256((RSAPublicKey) key, message, signature);
      case ED25519 -> Ed25519Keys.verify(Ed25519Keys.raw(key), message, signature);
    };
  }

  /** Verifies that this key signed the JWS, and fails as {@link Jws#verify} does. */
  public void verify(Jws jws, String check) {
    jws.verify(KeyType.joseName(algorithm()), serial(), this::verifies, check);
  }
}
