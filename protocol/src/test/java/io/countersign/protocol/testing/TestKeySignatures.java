package io.countersign.protocol.testing;

import io.countersign.protocol.thresholdrsa.Octets;

/** Bytes in the outline of what an OpenPGP signature over a key hashes. */
public final class TestKeySignatures {
  public static final String NAME = "OpenPGP key signature: bind the subkey nightly";

  private TestKeySignatures() {}

  public static Octets ofType(int type) {
    return Octets.ofHex("9900010404%02x0108000004ff00000006".formatted(type));
  }
}
