package io.countersign.coordinator.internal.history;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.history.HistoryEntry.Decision;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Derives a request's entry from its events alone. It knows no ring, so no later record changes
 * what an entry says.
 */
final class Entries {
  private Entries() {}

  /**
   * @param events all of one request, from its acceptance
   * @param openState the state to give if they hold no ending
   */
  static HistoryEntry of(List<RequestEvent> events, String openState) {
    RequestEvent.Accepted accepted = all(events, RequestEvent.Accepted.class).toList().get(0);
    SignedRequest signed = parsed(accepted.signedRequest());
    SigningRequest request = signed.request();
    Optional<SignedRequest> mandate =
        all(events, RequestEvent.Covered.class).findFirst().map(cover -> parsed(cover.mandate()));
    Map<String, String> job = JobFacts.facts(signed);
    RequestEvent last = events.get(events.size() - 1);
    return new HistoryEntry(
        signed.id().hex(),
        endOf(last) == 0 ? openState : state(events, signed, accepted),
        accepted.at(),
        endOf(last),
        request.key(),
        request.purpose(),
        request.alg(),
        request.requester(),
        request.name(),
        request.size(),
        request.digest(),
        request.note().isEmpty() ? mandate.map(m -> m.request().note()).orElse("") : request.note(),
        job.isEmpty() ? mandate.map(JobFacts::facts).orElse(job) : job,
        mandate.map(one -> one.id().hex()).orElse(""),
        approvals(
            events,
            mandate.filter(m -> RequestKind.of(m.request()) == RequestKind.GRANT).isPresent()),
        refusals(events),
        last instanceof RequestEvent.Failed failed ? failed.reason() : "",
        null,
        NamedFile.stated(request).orElse(null),
        mandate.map(one -> one.request().purpose()).orElse(null),
        last instanceof RequestEvent.Signed made
                && RequestKind.of(request) != RequestKind.UNWRAP
                && !request.hasSeal()
            ? made.signature().sha256().hex()
            : null,
        null);
  }

  /**
   * Returns the rows of a request: its own, or for a slice one for each entry.
   *
   * @param own the result of {@link #of}
   */
  static List<HistoryEntry> rows(HistoryEntry own, List<RequestEvent> events) {
    List<SigningRequest> entries =
        all(events, RequestEvent.Sliced.class)
            .flatMap(one -> one.slice().entries().stream())
            .toList();
    if (entries.isEmpty()) {
      return List.of(own);
    }
    List<Octets> signatures =
        events.getLast() instanceof RequestEvent.Signed signed
            ? signed.signature().split(signed.signature().length() / entries.size())
            : List.of();
    return IntStream.range(0, entries.size())
        .mapToObj(i ->
            own.ofEntry(
                entries.get(i), signatures.isEmpty() ? null : signatures.get(i).sha256().hex()))
        .toList();
  }

  /** Returns the files of a batch, and none for any other request. */
  static List<NamedFile> listed(List<RequestEvent> events) {
    SignedRequest signed =
        parsed(all(events, RequestEvent.Accepted.class).toList().get(0).signedRequest());
    return content(events).filter(any -> Mandate.isMandate(signed.request())).stream()
        .flatMap(list -> Mandate.of(signed, list).entries().stream())
        .flatMap(entry -> NamedFile.of(entry).stream())
        .toList();
  }

  static Optional<Octets> content(List<RequestEvent> events) {
    return all(events, RequestEvent.Accepted.class).findFirst().map(RequestEvent.Accepted::content);
  }

  /** Returns the time of an event that ends a request, or 0 for any other. */
  static long endOf(RequestEvent event) {
    if (event instanceof RequestEvent.Signed signed) {
      return signed.at();
    }
    if (event instanceof RequestEvent.Failed failed) {
      return failed.at();
    }
    return event instanceof RequestEvent.Expired expired ? expired.at() : 0;
  }

  private static String state(
      List<RequestEvent> events, SignedRequest signed, RequestEvent.Accepted accepted) {
    RequestEvent ending = events.get(events.size() - 1);
    RequestKind kind = RequestKind.of(signed.request());
    if (ending instanceof RequestEvent.Signed) {
      return kind == RequestKind.UNWRAP ? RequestView.COMPLETED : RequestView.SIGNED;
    }
    boolean completed =
        all(events, RequestEvent.Unlocked.class).findAny().isPresent()
            || (kind == RequestKind.BATCH
                && accepted.content() != null
                && Mandate.of(signed, accepted.content()).terms() instanceof Batch batch
                && all(events, RequestEvent.SlotUsed.class).count() == batch.slots());
    if (completed) {
      return RequestView.COMPLETED;
    }
    return ending instanceof RequestEvent.Expired ? RequestView.EXPIRED : RequestView.REFUSED;
  }

  private static List<Decision> approvals(List<RequestEvent> events, boolean granted) {
    Map<String, Map<String, SignedApproval>> byDevice = new TreeMap<>();
    for (RequestEvent event : events) {
      if (event instanceof RequestEvent.ApprovalsGathered gathered) {
        Map<String, SignedApproval> given = new HashMap<>();
        gathered.approvals().stream()
            .map(SignedApproval::again)
            .forEach(one -> given.put(one.approval().agent(), one));
        byDevice.put(gathered.device(), given);
      } else if (event instanceof RequestEvent.Dissented dissent) {
        byDevice.values().forEach(given -> given.remove(dissent.agent()));
      }
    }
    Map<String, Decision> distinct = new TreeMap<>();
    for (Map<String, SignedApproval> given : byDevice.values()) {
      given.forEach((name, one) -> {
        String comments = String.join("; ", new TreeMap<>(one.comments()).values());
        String seen = one.seen().map(said -> (granted ? Seen.NOTHING : said).label()).orElse(null);
        Decision decision = new Decision(name, names(one.acting()), comments, seen);
        distinct.putIfAbsent(decision.who(), decision);
      });
    }
    return List.copyOf(distinct.values());
  }

  private static List<Decision> refusals(List<RequestEvent> events) {
    Map<String, Decision> byName = new TreeMap<>();
    for (RequestEvent event : events) {
      if (event instanceof RequestEvent.AgentDeclined no) {
        byName.put(no.agent(), new Decision(no.agent(), List.of(), no.reason()));
      } else if (event instanceof RequestEvent.Dissented no && no.act().equals(Dissent.REFUSE)) {
        List<String> by = names(SignedDissent.again(no.evidence()).acting());
        byName.put(no.agent(), new Decision(no.agent(), by, no.reason()));
      }
    }
    return List.copyOf(byName.values());
  }

  private static List<String> names(Optional<Acting> acting) {
    return acting.map(Acting::names).orElse(List.of());
  }

  /** Parses a request that was verified when it was accepted. */
  private static SignedRequest parsed(String text) {
    Jws jws = JobRequests.parse(text);
    return new SignedRequest(jws, SignedRequest.again(text), jws.payloadSha256());
  }

  private static <T> Stream<T> all(List<RequestEvent> events, Class<T> type) {
    return events.stream().filter(type::isInstance).map(type::cast);
  }
}
