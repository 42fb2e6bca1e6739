package io.countersign.protocol.testing;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.stream.Stream;

/** Bytes in the outline of what an OpenPGP signature over a key hashes. */
public final class TestKeySignatures {
  public static final String NAME = "OpenPGP key signature: bind the subkey nightly";

  private TestKeySignatures() {}

  public static Octets ofType(int type) {
    return Octets.ofHex("9900010404%02x0108000004ff00000006".formatted(type));
  }

  /** Returns the same with the trailers of the versions 3, 5 and 6. */
  public static List<Octets> inOtherVersions(int type) {
    return Stream.of(
            "99000104%02x60000000",
            "9900010405%02x0108000005ff0000000000000006",
            "9a000000010505%02x0108000005ff0000000000000006",
            "ab".repeat(16) + "9b000000010606%02x01080000000006ff00000008")
        .map(form -> Octets.ofHex(form.formatted(type)))
        .toList();
  }
}
