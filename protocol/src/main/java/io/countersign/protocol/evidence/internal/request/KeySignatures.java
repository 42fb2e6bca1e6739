package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Recognizes a request for a signature over an OpenPGP key, which can revoke the key or let another
 * sign in its name. A bare digest under another name cannot be told from a file's.
 */
public final class KeySignatures {
  /** The start of such a request's name. */
  public static final String NAME = "OpenPGP key signature: ";

  /** That of a key's first self-certification, which counts as an ordinary document. */
  private static final String FIRST = "OpenPGP key certification of ";

  private static final int FIRST_TYPE = 0x13;
  private static final int LOWEST_TYPE = 0x10;
  private static final int END_BYTES = 6;

  private KeySignatures() {}

  public static boolean isOne(SigningRequest request, Optional<Octets> content) {
    int type = content.map(bytes -> type(bytes.asBuffer())).orElse(0);
    return request.name().startsWith(NAME)
        || (type >= LOWEST_TYPE && !(type == FIRST_TYPE && request.name().startsWith(FIRST)));
  }

  /**
   * @throws EvidenceException {@code mandate:purpose} if this use of a grant is one
   */
  public static void requireGrantable(SigningRequest use, Optional<Octets> content) {
    if (isOne(use, content)) {
      throw new EvidenceException(
          "mandate:purpose",
          "no grant covers a signature over an OpenPGP key: ask without the grant");
    }
  }

  /** Returns 0 unless a key is followed by a trailer of version 4 (RFC 9580, section 5.2.4). */
  private static int type(ByteBuffer hashed) {
    int end = hashed.limit() - END_BYTES;
    if (end < 0 || hashed.get(0) != (byte) 0x99 || hashed.getShort(end) != 0x04ff) {
      return 0;
    }
    int length = hashed.getInt(end + 2);
    return length >= END_BYTES && length < end && hashed.get(end - length) == 4
        ? hashed.get(end - length + 1) & 0xff
        : 0;
  }
}
