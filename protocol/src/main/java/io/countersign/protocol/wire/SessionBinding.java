package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;

/**
 * Domain-separated inputs for a session's signature, key derivation and associated data. All are
 * public.
 */
final class SessionBinding {
  private SessionBinding() {}

  /** Returns the bytes that the sender's identity key signs. */
  static byte[] signed(Octets opening) {
    return open(opening).toOctets().toByteArray();
  }

  /** Returns the salt for key derivation: the SHA-256 of the signed bytes. */
  static Octets salt(Octets opening) {
    return open(opening).sha256();
  }

  private static Enc open(Octets opening) {
    return new Enc().text("countersign/session-open").octets(opening);
  }

  /** Returns the info parameter for key derivation. */
  static byte[] info(Opening opening) {
    return new Enc()
        .text("countersign/session")
        .text(opening.from())
        .text(opening.to())
        .octets(number(opening.epoch()))
        .text(opening.channel())
        .toOctets()
        .toByteArray();
  }

  /**
   * Returns a message's AES-GCM associated data. It includes the signature, so that another valid
   * signature of the same opening, such as (r, q - s), is rejected.
   *
   * @param salt the opening's {@link #salt}
   */
  static byte[] associatedData(
      Octets salt, Octets signature, long sequence, long issued, long expires) {
    return new Enc()
        .text("countersign/session-message")
        .octets(salt)
        .octets(signature)
        .octets(number(sequence))
        .octets(number(issued))
        .octets(number(expires))
        .toOctets()
        .toByteArray();
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
