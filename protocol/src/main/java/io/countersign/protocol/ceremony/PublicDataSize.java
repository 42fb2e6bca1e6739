package io.countersign.protocol.ceremony;

import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;

/** An estimate of the size of a planned key's public sharing data, before the key is made. */
public final class PublicDataSize {
  private PublicDataSize() {}

  /** Bytes of JSON. */
  public static long of(PlanKey key) {
    long k = key.bits() / 8;
    long proof =
        (long) ProofOfCorrectness.CHALLENGE_OCTETS + ProofOfCorrectness.responseOctets(key.bits());
    long json = 0;
    for (Family family : key.families()) {
      PerfectHashFamily phf = PerfectHashFamily.of(family, key.tOfN());
      long values = (long) phf.size() * phf.parts();
      json += values * hex(k);
      json += family == Family.MULT ? values * (hex(k) + hex(proof)) : 0;
    }
    return json;
  }

  private static long hex(long bytes) {
    return 2 * bytes + 8; // Quotes, commas, brackets.
  }
}
