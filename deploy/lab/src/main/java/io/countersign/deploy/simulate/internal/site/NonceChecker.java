package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a device commits to each FROST nonce for only one signature (I1), within a slice and
 * across attempts and restarts. {@link ActionChecker} checks that it answers only once for each.
 */
final class NonceChecker {
  /** A vote begins with a signature. Two points follow for each Ed25519 signature to be made. */
  private static final int SIGNATURE_BYTES = 64;

  private static final int POINT_BYTES = 32;

  private final Trace trace;

  /**
   * Maps {@code device point} to {@code header offset}: its place in the first vote that had it.
   */
  private final Map<String, String> places = new HashMap<>();

  NonceChecker(Trace trace) {
    this.trace = trace;
  }

  void left(String device, WireMessage message) {
    if (message instanceof DeviceProtocol.Voted m) {
      Octets vote = m.signature();
      for (int at = SIGNATURE_BYTES; at + POINT_BYTES <= vote.length(); at += POINT_BYTES) {
        String place = m.header().hex() + " " + at;
        String point = device + " " + vote.range(at, at + POINT_BYTES).hex();
        if (!places.computeIfAbsent(point, _ -> place).equals(place)) {
          trace.broken("I1", device, "commits to one nonce for two signatures");
        }
      }
    }
  }
}
