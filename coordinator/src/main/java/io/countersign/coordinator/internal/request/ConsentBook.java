package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.ConsentVotes;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers in memory the latest requests for owner consents, and the consents that devices have
 * stored, so that the request for their record finds them. Nothing here is verified. Thread-safe.
 */
public final class ConsentBook {
  /** A waiting record stores a consent within a probe interval, so old entries are of no use. */
  private static final int MAX_ENTRIES = 1024;

  /** A request for a consent, with its proof if it is signed, or the reason if it has failed. */
  record Entry(SigningRequest request, Optional<Octets> proof, Optional<String> failure) {}

  private final Map<Octets, Entry> requests = new LinkedHashMap<>();
  private volatile List<String> promises = List.of();

  /** Notes the latest state of a request, unless it cannot be for a consent. */
  public void note(RequestState stored) {
    SigningRequest request = stored.resolved().request();
    if (RequestKind.of(request) != RequestKind.ADMIN || request.key().equals(RingRecord.SWA)) {
      return;
    }
    RequestEvent ending = stored.ending().orElse(null);
    put(
        stored.resolved().id(),
        ending instanceof RequestEvent.Signed signed
            ? new Entry(request, Optional.of(proof(stored, signed)), Optional.empty())
            : new Entry(request, Optional.empty(), stored.ending().map(ConsentBook::reason)));
  }

  private synchronized void put(Octets id, Entry entry) {
    requests.remove(id);
    requests.put(id, entry);
    if (requests.size() > MAX_ENTRIES) {
      requests.remove(requests.keySet().iterator().next());
    }
  }

  private static String reason(RequestEvent ending) {
    return ending instanceof RequestEvent.Failed failed ? failed.reason() : "its request expired";
  }

  private static Octets proof(RequestState stored, RequestEvent.Signed signed) {
    RequestEvent.AttemptPlanned plan = stored.last().orElseThrow();
    return OwnerConsent.proof(
        signed.signature(),
        new ConsentVotes(
            stored.resolved().signed().jws().text(),
            signed.attempt(),
            plan.mode(),
            stored.resolved().record().phf().index(plan.row()),
            signed.votes().stream()
                .sorted(Comparator.comparingInt(DeviceProtocol.Vote::device))
                .map(vote -> new ConsentVotes.Vote(vote.device(), vote.signature()))
                .toList()));
  }

  /** Notes the records, each followed by its consents, that devices say they are bound to. */
  public void promised(List<String> records) {
    promises = records;
  }

  /** Returns the requests to a key for the document with this digest. */
  synchronized List<Entry> requestsFor(String key, Octets digest) {
    return requests.values().stream()
        .filter(one -> one.request().key().equals(key) && one.request().dochash().equals(digest))
        .toList();
  }

  /** Returns the texts of the records that devices are bound to. */
  List<String> promises() {
    return promises;
  }
}
