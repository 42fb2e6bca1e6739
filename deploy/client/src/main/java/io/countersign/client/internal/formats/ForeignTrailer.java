package io.countersign.client.internal.formats;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Recognizes the end of an OpenPGP trailer (RFC 9580, section 5.2.4) in bytes of another format. An
 * OpenPGP verifier would take their signature for one of all that precedes the trailer. The
 * console's {@code core/openpgp.js} decides the same.
 */
public final class ForeignTrailer {
  public static final String REASON =
      "the signed bytes end in an OpenPGP trailer, so the signature could pass as an OpenPGP signature of other content";

  private static final int END_BYTES = 10;

  /**
   * The version, 0xff, and a count below 2^17, which any trailer of version 4 or 5 has. One random
   * file in 2^30 ends so.
   */
  private static final Pattern END = Pattern.compile("(0[46]ff|05ff00000000)000[01]....$");

  private ForeignTrailer() {}

  /** Returns true if the bytes end as a trailer does. */
  public static boolean ends(Octets signed) {
    int length = signed.length();
    return END.matcher(
            HexFormat.of().formatHex(signed.toByteArray(), Math.max(0, length - END_BYTES), length))
        .find();
  }

  /** Returns true if a file of any size ends as a trailer does. */
  public static boolean ends(Path signed) throws IOException {
    try (InputStream in = Files.newInputStream(signed)) {
      in.skipNBytes(Math.max(0, Files.size(signed) - END_BYTES));
      return ends(Octets.of(in.readNBytes(END_BYTES)));
    }
  }
}
