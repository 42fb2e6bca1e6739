package io.countersign.protocol.guard;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * Derives the 32-byte pairwise secret of a device and a heartbeat source or satellite from their
 * P-256 agreement keys and the ring's name.
 */
public final class PairSecret {
  private static final byte[] NO_SALT = new byte[32];

  private PairSecret() {}

  /**
   * Derives the secret. The caller must close it or pass on ownership.
   *
   * @param own this party's agreement key
   * @param peer SubjectPublicKeyInfo of the peer's agreement key, from the configuration record
   * @throws IllegalArgumentException if the peer's key is not a P-256 key
   */
  public static DerivedKey of(String ring, AgreementKey own, Octets peer) {
    Octets info = new Enc().text("countersign/heartbeat-pair").text(ring).toOctets();
    return own.secretWith(peer.toByteArray(), NO_SALT, info.toByteArray());
  }
}
