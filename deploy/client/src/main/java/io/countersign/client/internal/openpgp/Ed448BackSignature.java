package io.countersign.client.internal.openpgp;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.bouncycastle.math.ec.rfc8032.Ed448;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.util.Arrays;

/**
 * Verifies the back-signature of an Ed448 subkey as GnuPG writes it: key and signature have version
 * 5, from LibrePGP. It takes only that exact form, which has no room for unsigned data.
 */
final class Ed448BackSignature {
  /** Version 5, a primary key binding, EdDSA and SHA-512. */
  private static final int START = 0x0519160a;

  /** The length and the bytes of the curve's identifier. */
  private static final int CURVE = 0x032b6571;

  private static final int MATERIAL_OFFSET = 10;

  private Ed448BackSignature() {}

  /** Returns true if the body of a signature packet is the subkey's consent to this primary key. */
  static boolean agrees(Octets body, PGPPublicKey primary, PGPPublicKey subkey) {
    try {
      ByteBuffer key = ByteBuffer.wrap(subkey.getPublicKeyPacket().getEncodedContents());
      ByteBuffer in = body.asBuffer();
      if (subkey.getVersion() != 5
          || key.position(MATERIAL_OFFSET).getInt() != CURVE
          || in.getInt() != START) {
        return false;
      }
      int hashedEnd = in.getChar() + in.position();
      byte[] digest =
          DocumentDigests.hash(
                  "SHA-512",
                  Arrays.concatenate(
                      KeySignature.over(primary.getPublicKeyPacket(), subkey.getPublicKeyPacket()),
                      Arrays.copyOf(body.toByteArray(), hashedEnd),
                      ByteBuffer.allocate(10).putChar((char) 0x05ff).putLong(hashedEnd).array()))
              .toByteArray();
      if (in.position(hashedEnd).getChar() != 0
          || in.getChar() != ByteBuffer.wrap(digest).getChar()) {
        return false;
      }
      byte[] value = Arrays.concatenate(padded(in), padded(in));
      return !in.hasRemaining()
          && Ed448.verify(value, 0, padded(key), 0, new byte[0], digest, 0, digest.length);
    } catch (IOException
        | BufferUnderflowException
        | IndexOutOfBoundsException
        | IllegalArgumentException malformed) {
      return false;
    }
  }

  /** Reads a number, and restores the leading zeros of its 57 bytes. */
  private static byte[] padded(ByteBuffer in) {
    int length = Math.ceilDiv(in.getChar(), Byte.SIZE);
    byte[] bytes = new byte[Ed448.PUBLIC_KEY_SIZE];
    in.get(bytes, bytes.length - length, length);
    return bytes;
  }
}
