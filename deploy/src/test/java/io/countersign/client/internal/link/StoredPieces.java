package io.countersign.client.internal.link;

import java.util.Arrays;

/** Lets the compatibility tests decrypt a package without a mirror. */
public final class StoredPieces {
  private StoredPieces() {}

  /** Decrypts a package that has one piece. */
  public static byte[] decrypt(Delivery delivery, byte[] piece) {
    byte[] clear = new byte[Pieces.CLEAR];
    return Arrays.copyOf(
        clear, new Pieces(delivery.packageKey()).decrypt(0, piece, piece.length, clear));
  }
}
