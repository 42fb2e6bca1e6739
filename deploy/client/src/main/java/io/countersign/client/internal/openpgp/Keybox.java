package io.countersign.client.internal.openpgp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads the OpenPGP keys of a keybox, which is GnuPG's format for a new keyring. */
final class Keybox {
  /** "KBXf", in the first record. */
  private static final int MAGIC = 0x4b425866;

  private static final int HEADER = 1;
  private static final int OPENPGP = 2;

  // Offsets in a record, which begins with its length.
  private static final int TYPE = 4;
  private static final int MAGIC_START = 8;
  private static final int PACKETS_START = 8;
  private static final int PACKETS_LENGTH = 12;

  private Keybox() {}

  static boolean recognises(byte[] file) {
    return file.length >= MAGIC_START + Integer.BYTES
        && file[0] == 0
        && file[TYPE] == HEADER
        && ByteBuffer.wrap(file).getInt(MAGIC_START) == MAGIC;
  }

  /** Returns the packets of each key. Deleted records and X.509 certificates are skipped. */
  static List<byte[]> keys(byte[] file) throws IOException {
    List<byte[]> keys = new ArrayList<>();
    ByteBuffer all = ByteBuffer.wrap(file);
    try {
      for (int at = 0; at < file.length; at += all.getInt(at)) {
        ByteBuffer record = all.slice(at, all.getInt(at));
        if (record.get(TYPE) == OPENPGP) {
          ByteBuffer packets =
              record.slice(record.getInt(PACKETS_START), record.getInt(PACKETS_LENGTH));
          byte[] key = new byte[packets.remaining()];
          packets.get(key);
          keys.add(key);
        }
      }
    } catch (IndexOutOfBoundsException e) {
      throw new IOException("the keybox is damaged or cut", e);
    }
    return keys;
  }
}
