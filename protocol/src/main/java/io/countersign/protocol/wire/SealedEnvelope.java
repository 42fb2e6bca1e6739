package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;

/**
 * An encrypted, authenticated message: the only type that parties send each other. The ciphertext
 * holds the type and payload, and its tag also covers all other fields.
 *
 * @param opening CBOR of an {@link Opening}, exactly as signed
 * @param signature by the sender's identity key over {@code Enc("countersign/session-open",
 *     opening)}: 64 bytes, r || s
 * @param sequence counts from 1 per channel and continues across rekeying; also the nonce
 * @param issued epoch milliseconds
 * @param expires epoch milliseconds; the envelope is rejected afterwards
 * @param sealed AES-256-GCM ciphertext and tag
 */
public record SealedEnvelope(
    Octets opening, Octets signature, long sequence, long issued, long expires, Octets sealed) {
  /**
   * Maximum size of {@code sealed}: a document of {@link Wire#MAX_CONTENT} bytes and its evidence.
   */
  public static final int MAX_OCTETS = Wire.MAX_CONTENT + 256 * 1024;

  /** Combined size of sequence, issued and expires, in bytes. */
  static final int NUMBERS_OCTETS = 3 * Long.BYTES;

  /** Returns the total size of all fields, in bytes. */
  public int length() {
    return opening.length() + signature.length() + NUMBERS_OCTETS + sealed.length();
  }
}
