package io.countersign.protocol.ceremony;

import io.countersign.protocol.ceremony.internal.PublicDataSize;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import java.util.List;

/**
 * How long the message of the lead will be, in which all keys are: where n is large a device holds
 * hundreds of integers (CRYPTO.md 2.2). What no party could read is refused before anything is
 * made.
 */
final class DealSize {
  /** For names, punctuation and what else is small. */
  private static final int ROOM = 64 * 1024;

  private DealSize() {}

  static boolean fits(List<PlanKey> keys) {
    return chars(keys) <= Jws.MAX_CHARS;
  }

  private static long chars(List<PlanKey> keys) {
    long json = ROOM;
    for (PlanKey key : keys) {
      json += PublicDataSize.of(key);
      for (Family family : key.families()) {
        long rows = PerfectHashFamily.of(family, key.tOfN()).size();
        json += base64(rows * (key.bits() / 8)) * key.devices().size();
      }
    }
    return base64(json);
  }

  private static long base64(long octets) {
    return (octets + 2) / 3 * 4;
  }
}
