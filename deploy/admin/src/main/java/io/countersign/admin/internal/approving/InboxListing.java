package io.countersign.admin.internal.approving;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.Listener;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.request.GrantUses;
import io.countersign.coordinator.internal.request.NotableRequestViews;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.sheets.internal.ApprovalProgress;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.FileClaim;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import io.countersign.sheets.internal.documents.Reviewer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The content of an approver's inbox.
 *
 * @param failed the ids of the requests that failed verification, and are left out
 * @param rehearsal whether a rehearsal waits for the card
 * @param releases the verified releases, by the id of each of their batches
 * @param covered the ids of the unlock requests that the decision on a listed change covers
 */
public record InboxListing(
    String approver,
    List<Entry> requests,
    List<String> failed,
    boolean rehearsal,
    List<DelegationView> delegations,
    List<LiveGrant> grants,
    Map<String, ReleaseGroup> releases,
    List<PauseView> pauses,
    Set<String> covered) {
  /** Each request that is verified costs a signature by the card, which may take a second. */
  private static final int MOST_VERIFIED = 25;

  private static final int ID_DIGITS = 64;
  private static final int NOT_FOUND = 404;

  /**
   * A listed request.
   *
   * @param others the delegations and roles under which the approver could decide on it
   * @param headline present if the request is verified
   * @param file as its requester states it, if the signed bytes are made from one
   * @param remarks lines on its origin, refusals and uses
   */
  public record Entry(
      RequestSummary summary,
      Optional<Headline> headline,
      Optional<NamedFile> file,
      List<String> remarks,
      List<DelegationView> others) {
    public boolean verified() {
      return headline.isPresent();
    }

    private List<String> details() {
      List<String> lines = new ArrayList<>();
      file.ifPresent(one -> lines.add(SafeText.line("  file      as stated: " + one.text())));
      remarks.forEach(line -> lines.add("  " + line));
      for (DelegationView one : others) {
        lines.add(SafeText.line("  decide with --for " + one.principal() + ": " + one.text()));
      }
      return lines;
    }

    private ObjectNode json() {
      ObjectNode json = Sheet.json(summary);
      headline.ifPresent(one -> json.putPOJO("headline", one));
      file.ifPresent(one -> json.putPOJO("file", one));
      return json.put("verified", verified())
          .putPOJO("for", others.stream().map(DelegationView::principal).distinct().toList());
    }
  }

  /**
   * Lists the requests, except those that fail verification, which it reports.
   *
   * @param all includes the requests that are decided or have ended
   */
  public static InboxListing fetch(Approver person, boolean all, Listener listener)
      throws InterruptedException {
    List<Entry> entries = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    Map<String, ReleaseGroup> releases = new HashMap<>();
    int verified = 0;
    Seats seats = new Seats(person.name(), person.ring(), person.delegations());
    List<RequestView> views = person.inbox().list();
    for (RequestView view : views) {
      RequestSummary summary = RequestSummary.of(view, person.name(), person.ring());
      List<DelegationView> others = seats.forOthers(view);
      if (!all && !seats.awaitsOwn(view) && others.isEmpty()) {
        continue;
      }
      if (view.over() || verified == MOST_VERIFIED) {
        entries.add(
            new Entry(
                summary,
                Optional.empty(),
                Optional.empty(),
                GrantUses.isUse(view) ? List.of("unseen    " + GrantUses.UNSEEN) : List.of(),
                others));
        continue;
      }
      verified++;
      try {
        Approver.VerifiedRequest asked = person.asked(view.id());
        asked.requireDescribedBy(view);
        if (asked.shown().view().over()) {
          // It has ended since it was listed, and may have been judged by an earlier record.
          if (all) {
            entries.add(
                new Entry(
                    RequestSummary.of(asked.shown().view(), person.name(), person.ring()),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    others));
          }
          continue;
        }
        EarlierApprovals earlier = EarlierApprovals.of(person.ring(), asked);
        List<DelegationView> open =
            others.stream()
                .filter(one -> !earlier.preclude(person.name(), one.principal()))
                .toList();
        boolean own = seats.awaitsOwn(view) && !earlier.preclude(person.name(), person.name());
        if (all || own || !open.isEmpty()) {
          List<String> remarks = new ArrayList<>(remarks(person.ring(), asked));
          remarks.addAll(addRelease(person, asked.signed(), releases));
          entries.add(
              new Entry(
                  summary,
                  Optional.of(headline(person, asked)),
                  new FileClaim(asked.signed().request(), Optional.empty()).file(),
                  remarks,
                  open));
        }
      } catch (EvidenceException e) {
        String id = SafeText.line(view.id(), ID_DIGITS);
        listener.progress(
            "request " + id + " is left out: " + SafeText.line(String.valueOf(e.getMessage())));
        failed.add(id);
      }
    }
    return new InboxListing(
        person.name(),
        entries,
        failed,
        awaitsRehearsal(person),
        seats.delegations(),
        NotableRequestViews.grants(views),
        releases,
        Feature.PAUSES.in(person.ring().formatVersion())
            ? PauseFindings.inForce(person.inbox().pauses())
            : List.of(),
        all ? Set.of() : covered(views, entries));
  }

  private static Set<String> covered(List<RequestView> views, List<Entry> entries) {
    Set<String> listed =
        entries.stream().map(entry -> entry.summary().id()).collect(Collectors.toSet());
    List<RequestView> changes =
        views.stream()
            .filter(view -> view.key().equals(RingRecord.SWA) && listed.contains(view.id()))
            .toList();
    return views.stream()
        .filter(view -> changes.stream().anyMatch(change -> ChangeUnlocks.claims(view, change)))
        .map(RequestView::id)
        .collect(Collectors.toSet());
  }

  /** Adds the release of a batch if it is whole, and otherwise returns a warning. */
  private static List<String> addRelease(
      Approver person, SignedRequest signed, Map<String, ReleaseGroup> releases)
      throws InterruptedException {
    if (releases.containsKey(signed.id().hex())) {
      return List.of();
    }
    try {
      ReleaseFinder.offered(person, signed)
          .map(offered -> ReleaseGroup.of(signed, ReleaseFinder.parse(offered.parts())))
          .ifPresent(
              release -> release.parts().forEach(part -> releases.put(part.id().hex(), release)));
      return List.of();
    } catch (EvidenceException e) {
      return Review.warningRows(ReleaseFinder.defect(e));
    }
  }

  /** Fetches the content only if it can say more than the request does. */
  private static Headline headline(Approver person, Approver.VerifiedRequest asked)
      throws InterruptedException {
    SigningRequest request = asked.signed().request();
    boolean file =
        RequestKind.of(request) == RequestKind.DOCUMENT && !KeySignatures.isDeclared(request);
    if (!asked.shown().content() || file) {
      return Headline.of(request);
    }
    try {
      return Reviewer.headline(
          person.ring(),
          asked.signed(),
          Optional.of(person.content(asked)),
          person.crlContext(asked));
    } catch (ApiException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      // The request has ended meanwhile, and its content is gone.
      return Headline.of(request);
    }
  }

  private static List<String> remarks(Ring ring, Approver.VerifiedRequest asked) {
    RequestView view = asked.shown().view();
    List<String> lines = new ArrayList<>(RequesterLines.of(asked.signed()));
    lines.addAll(ApprovalProgress.of(ring, asked.signed().request(), view).refusalLines());
    GrantUses.of(view).ifPresent(uses -> lines.add("used      " + uses));
    return lines;
  }

  private static boolean awaitsRehearsal(Approver person) throws InterruptedException {
    try {
      return !person.inbox().rehearsals().isEmpty();
    } catch (ApiException earlierRelease) {
      return false;
    }
  }

  private List<List<Entry>> groups() {
    Map<String, List<Entry>> grouped = new LinkedHashMap<>();
    for (Entry entry : requests) {
      if (covered.contains(entry.summary().id())) {
        continue;
      }
      String first =
          releaseOf(entry)
              .map(release -> release.parts().get(0).id().hex())
              .orElse(entry.summary().id());
      grouped.computeIfAbsent(first, _ -> new ArrayList<>()).add(entry);
    }
    return List.copyOf(grouped.values());
  }

  /** Returns one line for each release or other request, by the id that selects it. */
  public Map<String, String> choices() {
    Map<String, String> choices = new LinkedHashMap<>();
    groups().forEach(group -> choices.put(group.get(0).summary().id(), firstLine(group)));
    return choices;
  }

  /** Returns the id that selects an agenda, if that is all that waits. */
  public Optional<String> onlyAgenda() {
    List<List<Entry>> groups = groups();
    return groups.stream()
        .filter(_ -> groups.size() == 1)
        .map(List::getFirst)
        .filter(entry ->
            releaseOf(entry)
                .filter(all -> ReleasePart.isAgenda(all.parts().getFirst().request()))
                .isPresent())
        .map(entry -> entry.summary().id())
        .findFirst();
  }

  /** Returns the list, in which the batches of a verified release are one entry. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (List<Entry> group : groups()) {
      lines.add(firstLine(group));
      group.stream().flatMap(entry -> entry.details().stream()).distinct().forEach(lines::add);
    }
    if (rehearsal) {
      lines.add(
          "a rehearsal waits for your card: run countersign ring rehearse with the same options");
    }
    return lines;
  }

  /** A release shows the id and state of its first undecided batch. */
  private String firstLine(List<Entry> group) {
    Entry lead =
        group.stream()
            .min(
                Comparator.comparing(
                        (Entry one) -> !one.summary().decision().equals(RequestSummary.OPEN))
                    .thenComparing(one -> one.summary().name()))
            .orElseThrow();
    List<Headline> headlines = group.stream().flatMap(one -> one.headline().stream()).toList();
    return releaseOf(lead)
        .map(release -> lead.summary().line(release, headlines))
        .orElseGet(() ->
            lead.summary().line(lead.headline(), lead.file())
                + (lead.verified() ? "" : " (not verified)"));
  }

  private Optional<ReleaseGroup> releaseOf(Entry entry) {
    return Optional.ofNullable(releases.get(entry.summary().id()));
  }

  private ObjectNode json(Entry entry) {
    ObjectNode json = entry.json();
    releaseOf(entry)
        .ifPresent(release ->
            json.putObject("release")
                .put("id", release.id())
                .putPOJO("headline", release.headline()));
    return json;
  }

  public Map<String, Object> json() {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("agent", approver);
    result.put("requests", requests.stream().map(this::json).toList());
    result.put("failed", failed);
    result.put("grants", grants);
    result.put("rehearsal", rehearsal);
    result.put("delegations", delegations);
    result.put("pauses", pauses);
    return result;
  }
}
