package io.countersign.protocol.log;

/**
 * The node that owns a log, with the signer and verifier for its identity key. The signer does not
 * expose the key.
 */
public record LogOwner(NodeIdentity identity, LogSigner signer, LogVerifier verifier) {

  /**
   * Signs and verifies a probe, so that a log is never extended with a key other than the one that
   * verifies it.
   *
   * @throws IllegalStateException if the signer and the verifier do not match
   */
  void requireOneKey() {
    byte[] probe = Seals.probe(identity);
    byte[] signature = signer.sign(probe);
    if (signature.length != Seals.SIGNATURE_OCTETS || !verifier.verify(probe, signature)) {
      throw new IllegalStateException(
          "the signing key of "
              + identity.name()
              + " does not match its public key: check the node's keys folder");
    }
  }
}
