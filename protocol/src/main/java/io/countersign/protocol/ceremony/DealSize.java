package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import java.util.List;

/**
 * Estimates the size of a lead device's message, which contains all shares. With many devices each
 * holds hundreds of integers, so a plan whose message would be too large to read is rejected before
 * any key is generated.
 */
final class DealSize {
  /** Allowance for names, punctuation and other small fields. */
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
