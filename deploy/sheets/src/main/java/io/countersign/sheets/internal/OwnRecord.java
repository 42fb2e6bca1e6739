package io.countersign.sheets.internal;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;

/**
 * An ended request with the ring of its own time. Since then, its issuer's key may have been
 * dropped, or its requester's key or card replaced or revoked. No decision may rest on it.
 */
public record OwnRecord(SignedRequest signed, Ring ring) {
  /**
   * Finds the latest record that accepts a request and was issued before the request's end.
   *
   * @param records from record 0; they are verified here
   */
  public static Optional<OwnRecord> find(String request, List<String> records, Octets genesis) {
    long end = SignedRequest.again(request).notAfter();
    Optional<OwnRecord> found = Optional.empty();
    Ring ring = Ring.pinned(records.get(0), genesis);
    for (int next = 1; ring.record().issued() <= end; next++) {
      Optional<OwnRecord> earlier = found;
      found = under(request, ring.snapshot()).or(() -> earlier);
      if (next == records.size()) {
        break;
      }
      ring.take(ring.next(records.get(next)));
    }
    return found;
  }

  private static Optional<OwnRecord> under(String request, Ring ring) {
    try {
      return Optional.of(new OwnRecord(SignedRequest.verified(request, ring), ring));
    } catch (EvidenceException notUnderThisRecord) {
      return Optional.empty();
    }
  }
}
