package io.countersign.device.internal.core;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The slices that a device has voted for last, newest first. They are held in memory only, and only
 * under the record by which their entries were checked. For a slice that is gone, the coordinator
 * must plan a new attempt, whose entries are checked again .
 */
public record PendingSlices(List<Voted> voted) {
  static final PendingSlices NONE = new PendingSlices(List.of());

  private static final int MAX_KEPT = 16;

  /** A slice with the whole vote, of which the ledger has only the compact form. */
  record Voted(HeaderHash header, long ringSequence, Slice slice, Octets vote) {}

  PendingSlices with(Voted newest) {
    return new PendingSlices(
        Stream.concat(Stream.of(newest), voted.stream()).limit(MAX_KEPT).toList());
  }

  /**
   * Returns the slice of an attempt, or empty if the request is no order for one.
   *
   * @throws RefusalException {@code attempt:retired} if the slice is gone
   */
  Optional<Voted> of(SigningRequest request, HeaderHash header, Ring ring) {
    Optional<Voted> found =
        voted.stream()
            .filter(one -> one.header().equals(header) && one.ringSequence() == ring.sequence())
            .findFirst();
    if (found.isEmpty() && Slice.isOrder(request)) {
      throw new RefusalException(
          Refusal.Code.ATTEMPT_USED,
          "attempt:retired",
          "the slice is no longer in memory, or the record has changed: plan a new attempt");
    }
    return found;
  }
}
