package io.countersign.client.internal.format;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A format whose files yield the bytes that the ring signed, so that evidence can be checked. */
public interface WithEvidence {
  /**
   * A signing input and its RSA signature, neither of them verified.
   *
   * @param stamped true if a time stamp is known to be attached
   */
  record SignedBytes(Octets input, Octets signature, boolean stamped) {
    public SignedBytes(Octets input, Octets signature) {
      this(input, signature, false);
    }
  }

  /** Returns each signature in a file that the format recognises. */
  List<SignedBytes> signedBytes(Path signature) throws IOException;

  /**
   * Returns true if one of those signatures is for what was verified, and not for other content.
   */
  boolean covers(SignedBytes one, Optional<Path> document, Path signature) throws IOException;
}
