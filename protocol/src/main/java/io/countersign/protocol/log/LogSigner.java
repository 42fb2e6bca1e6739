package io.countersign.protocol.log;

/**
 * Signs seals with the node's identity key, without exposing it. Called on the committing thread,
 * never concurrently.
 */
@FunctionalInterface
public interface LogSigner {
  /** Returns an ECDSA P-256/SHA-256 signature as 64 bytes, r || s. */
  byte[] sign(byte[] message);
}
