package io.countersign.coordinator.internal.pause;

import io.countersign.assessment.internal.PauseView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Comparator;
import java.util.List;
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

  /** Several times a real grant, so that padded ones cannot make a list too large to fetch. */
  private static final int GRANT_BYTES_MAX = 2048;

  private final Map<Octets, Open> open = new ConcurrentHashMap<>();
  private volatile boolean complete;

  private record Open(
      String id, SignedRequest signed, String grant, Repair repair, boolean approved) {
    SigningRequest request() {
      return signed.request();
    }

    PauseView.Waiting view() {
      SigningRequest request = request();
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
    String grant =
        content
            .filter(any -> RequestKind.of(signed.request()) == RequestKind.GRANT)
            .filter(terms -> terms.length() <= GRANT_BYTES_MAX)
            .map(Octets::hex)
            .orElse("");
    open.put(signed.id(), new Open(signed.id().hex(), signed, grant, repair, approved));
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
    return endingWith(List.of(pause)).map(Open::view);
  }

  HeldRequests signedOf(List<Pause> pauses) {
    List<Open> all = endingWith(pauses).toList();
    List<HeldRequests.Entry> listed =
        all.stream()
            .limit(Resume.MAX_REQUESTS)
            .map(one -> new HeldRequests.Entry(one.id(), one.signed().jws().text(), one.grant()))
            .toList();
    return new HeldRequests(listed, all.size() - listed.size());
  }

  private Stream<Open> endingWith(List<Pause> pauses) {
    return open.values().stream()
        .filter(one -> pauses.stream().anyMatch(pause -> pause.mayEnd(one.request(), one.repair())))
        .sorted(ORDER);
  }
}
