package io.countersign.protocol.log;

/** Verifies seals with the node's public key. */
@FunctionalInterface
public interface LogVerifier {
  /** Returns true if the signature (64 bytes, r || s) is valid, and false for any other bytes. */
  boolean verify(byte[] message, byte[] signature);
}
