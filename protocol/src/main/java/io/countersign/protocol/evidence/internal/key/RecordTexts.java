package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import java.util.stream.Stream;

/**
 * Decides whether two signed texts are the same configuration record. Equal strings are not
 * required: an Ed25519 admin key that signs a record again, as after a failover, gives another
 * signature.
 */
public final class RecordTexts {
  private RecordTexts() {}

  /** Returns true if header and payload are equal. It verifies neither signature. */
  public static boolean same(String one, String other) {
    int dot = one.lastIndexOf('.');
    return dot > 0 && dot == other.lastIndexOf('.') && one.regionMatches(0, other, 0, dot);
  }

  /**
   * Returns true if the other text is the same record of this ring, and validly signed too. Its
   * attached consents are not verified, so keep the verified text.
   */
  public static boolean same(Ring ring, String verified, String other) {
    // The equal headers name the one key that may have signed.
    return verified.equals(other)
        || (same(verified, other)
            && Stream.concat(Stream.of(ring.swa()), ring.retiredKeys().stream())
                .anyMatch(key -> isSigned(other, AdminKey.of(key))));
  }

  private static boolean isSigned(String text, AdminKey key) {
    try {
      key.verify(
          Jws.parse(AttachedConsents.strip(text), RingRecord.TYPE, Jws.MAX_CHARS),
          "ring-record:signature");
      return true;
    } catch (EvidenceException e) {
      return false;
    }
  }
}
