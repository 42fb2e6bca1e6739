package io.countersign.client.internal.openpgp;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Fuzzes the records of GnuPG's keybox. */
public final class KeyboxParts {
  private KeyboxParts() {}

  /** Returns a part whose sample has a header, two keys, a deleted record and a certificate. */
  public static Part records() {
    ByteBuffer box =
        ByteBuffer.allocate(32 + 4 * 24)
            .putInt(32)
            .putInt(0x01010002)
            .putInt(0x4b425866)
            .position(32);
    for (int type : new int[] {2, 0, 3, 2}) {
      box.putInt(24).putInt(type << 24).putInt(16).putInt(8).putLong(type);
    }
    return Part.of(
            Form.OCTETS,
            input -> Part.accepted(Keybox.recognises(input) && !Keybox.keys(input).isEmpty()),
            box.array())
        .refusing(IOException.class);
  }
}
