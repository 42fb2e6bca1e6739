package io.countersign.admin.internal.inbox;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.Listener;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.EvidenceException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The content of an approver's inbox.
 *
 * @param failed the ids of the requests that failed verification, and are left out
 * @param rehearsal whether a rehearsal waits for the card
 */
public record InboxListing(
    String approver,
    List<Entry> requests,
    List<String> failed,
    boolean rehearsal,
    List<DelegationView> delegations) {
  /** Each request that is verified costs a signature by the card, which may take a second. */
  private static final int MOST_VERIFIED = 25;

  private static final int ID_DIGITS = 64;

  /**
   * A listed request.
   *
   * @param others the delegations and roles under which the approver could decide on it
   */
  public record Entry(RequestSummary summary, boolean verified, List<DelegationView> others) {
    private ObjectNode json() {
      return Sheet.json(summary)
          .put("verified", verified)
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
    int verified = 0;
    Seats seats = new Seats(person.name(), person.ring(), person.delegations());
    for (RequestView view : person.inbox().list()) {
      RequestSummary summary = RequestSummary.of(view, person.name(), person.ring());
      List<DelegationView> others = seats.forOthers(view);
      if (!all && !seats.awaitsOwn(view) && others.isEmpty()) {
        continue;
      }
      boolean verify = !view.over() && verified < MOST_VERIFIED;
      if (verify) {
        verified++;
        try {
          person.asked(view.id()).requireDescribedBy(view);
        } catch (EvidenceException e) {
          String id = SafeText.line(view.id(), ID_DIGITS);
          listener.progress(
              "request " + id + " is left out: " + SafeText.line(String.valueOf(e.getMessage())));
          failed.add(id);
          continue;
        }
      }
      entries.add(new Entry(summary, verify, others));
    }
    return new InboxListing(
        person.name(), entries, failed, awaitsRehearsal(person), seats.delegations());
  }

  private static boolean awaitsRehearsal(Approver person) throws InterruptedException {
    try {
      return !person.inbox().rehearsals().isEmpty();
    } catch (ApiException earlierRelease) {
      return false;
    }
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Entry entry : requests) {
      lines.add(entry.summary().line() + (entry.verified() ? "" : " (not verified)"));
      for (DelegationView one : entry.others()) {
        lines.add(SafeText.line("  decide with --for " + one.principal() + ": " + one.text()));
      }
    }
    if (rehearsal) {
      lines.add(
          "a rehearsal waits for your card: run countersign ring rehearse with the same options");
    }
    return lines;
  }

  public Map<String, Object> json() {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("agent", approver);
    result.put("requests", requests.stream().map(Entry::json).toList());
    result.put("failed", failed);
    result.put("rehearsal", rehearsal);
    result.put("delegations", delegations);
    return result;
  }
}
