package io.countersign.deploy.notify.internal;

import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.coordinator.internal.notice.AnnouncedRefusal;
import io.countersign.coordinator.internal.notice.AnnouncedRequest;
import io.countersign.coordinator.internal.notice.Announcement;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.documents.Reviewer;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The source of {@link Notice}s about requests: it adds headlines and links. Not thread-safe. */
final class NoticeWriter {
  private static final int MAX_HEADLINES = 1024;
  private static final int LOOKUP_SECONDS = 5;

  private final String ring;

  /** Kept for the notice of the end, when the content is gone. The oldest comes first. */
  private final Map<Octets, Headline> headlines = new LinkedHashMap<>();

  NoticeWriter(String ring) {
    this.ring = ring;
  }

  Notice waiting(AnnouncedRequest request, Announcement announcement, Map<String, URI> consoles)
      throws InterruptedException {
    SignedRequest signed = request.signed();
    Headline headline =
        Reviewer.headline(request.ring(), signed, request.content(), crlContext(request));
    headlines.put(signed.id(), headline);
    if (headlines.size() > MAX_HEADLINES) {
      headlines.remove(headlines.keySet().iterator().next());
    }
    Map<String, String> links = new TreeMap<>();
    announcement
        .people()
        .forEach((person, principal) ->
            link(request, person, consoles)
                .map(page -> principal.equals(person) ? page : page + "/" + principal)
                .ifPresent(page -> links.put(person, page)));
    String event = announcement.reminder() > 0 ? Notice.REMINDER : Notice.WAITING;
    return Notice.of(
        event,
        ring,
        signed,
        headline,
        List.copyOf(announcement.people().keySet()),
        links,
        "",
        "",
        "");
  }

  private static Optional<String> link(
      AnnouncedRequest request, String person, Map<String, URI> consoles) {
    return Optional.ofNullable(consoles.get(person))
        .or(() -> request.ring().policy().delegations().servedBy(person).map(consoles::get))
        .map(origin -> origin + "/#/request/" + request.signed().id().hex());
  }

  /** Returns the notice for the approvers who did not refuse, and for the requester. */
  Notice refusal(
      AnnouncedRequest request,
      AnnouncedRefusal refusal,
      Set<String> approvers,
      Map<String, URI> consoles) {
    SignedRequest signed = request.signed();
    Set<String> people = new TreeSet<>(approvers);
    people.add(signed.request().requester());
    people.removeAll(refusal.signers());
    Map<String, String> links = new TreeMap<>();
    people.forEach(
        person -> link(request, person, consoles).ifPresent(page -> links.put(person, page)));
    return Notice.of(
        Notice.REFUSAL,
        ring,
        signed,
        headline(signed),
        List.copyOf(people),
        links,
        refusal.outcome(),
        refusal.by(),
        refusal.reason());
  }

  /** Returns the notice of the end, which names no people and so goes to no mailbox. */
  Notice ended(SignedRequest signed, String outcome, String reason) {
    Headline headline = headline(signed);
    headlines.remove(signed.id());
    return Notice.of(
        Notice.ENDED, ring, signed, headline, List.of(), Map.of(), outcome, "", reason);
  }

  private Headline headline(SignedRequest signed) {
    return Optional.ofNullable(headlines.get(signed.id()))
        .orElseGet(() -> Headline.of(signed.request()));
  }

  private static CrlContext crlContext(AnnouncedRequest request) throws InterruptedException {
    try {
      return request.crl().get().toCompletableFuture().get(LOOKUP_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException databaseUnavailable) {
      return CrlContext.NONE; // The headline then lacks the certificates' names.
    }
  }
}
