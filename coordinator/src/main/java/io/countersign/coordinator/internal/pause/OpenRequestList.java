package io.countersign.coordinator.internal.pause;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tracks the coordinator's open requests, so that people who end a pause can see which ones it
 * holds back. A request under a batch or grant (one approval for many signatures) is not listed,
 * because it ends or goes on with that approval. Thread-safe.
 */
public final class OpenRequestList {
  /** Approved grants come first, so that a flood cannot push them off a list. */
  private static final Comparator<Open> ORDER =
      Comparator.comparing((Open one) -> !one.approved())
          .thenComparing(one -> !Mandate.isMandate(one.request()))
          .thenComparing(Open::id);

  private final Map<Octets, Open> open = new ConcurrentHashMap<>();
  private volatile boolean complete;

  private record Open(String id, SigningRequest request, Repair repair, boolean approved) {
    PauseView.Waiting view() {
      return new PauseView.Waiting(
          id,
          request.key(),
          request.requester(),
          request.purpose(),
          request.name(),
          request.notAfter());
    }
  }

  /** Adds or updates a request. Only its own actor calls this. */
  public void put(Ring ring, SignedRequest signed, Optional<Octets> content, boolean approved) {
    Open known = open.get(signed.id());
    Repair repair =
        known == null ? Repair.of(ring, signed.request(), content.orElse(null)) : known.repair();
    open.put(signed.id(), new Open(signed.id().hex(), signed.request(), repair, approved));
  }

  public void remove(Octets id) {
    open.remove(id);
  }

  /** Notes that the journal's open requests are all listed. */
  public void setComplete() {
    complete = true;
  }

  boolean isComplete() {
    return complete;
  }

  Stream<PauseView.Waiting> heldBy(Pause pause) {
    return open.values().stream()
        .filter(one -> pause.stops(one.request(), one.repair()))
        .sorted(ORDER)
        .map(Open::view);
  }
}
