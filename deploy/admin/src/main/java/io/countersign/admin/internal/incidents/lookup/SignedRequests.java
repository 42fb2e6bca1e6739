package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.incidents.audit.RequestSearch;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.deploy.client.Inbox;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Searches the coordinator's history for the completed requests that one caller may see, archived
 * or not. Also fetches and verifies a request's evidence, the file that proves who requested,
 * approved and signed.
 */
public record SignedRequests(
    Ring ring, RequestSearch.History history, Evidence evidence, Listener listener) {
  private static final int ID_BYTES = 32;

  /** Fetches the evidence file of a request. */
  @FunctionalInterface
  public interface Evidence {
    byte[] of(String id) throws InterruptedException;
  }

  /** Evidence that was verified against the pinned ring, for the digest in its request. */
  public record Proof(EvidenceFile file, EvidenceReport report) {
    public Octets signature() {
      return EvidenceFiles.checked(() -> report.findings().signature().octets());
    }
  }

  public static SignedRequests of(Ring ring, Inbox inbox, Listener listener) {
    return new SignedRequests(ring, inbox::history, inbox::evidence, listener);
  }

  /**
   * Returns the latest matches. An empty key or text is no filter. A key that the caller may not
   * see has none, since it comes from the ring and cannot be mistyped.
   */
  List<HistoryEntry> find(String key, String text, Predicate<HistoryEntry> matches, int most)
      throws InterruptedException {
    return inState(RequestView.SIGNED, key, text, matches, most);
  }

  /** As {@link #find}, for requests in any one state. */
  List<HistoryEntry> inState(
      String state, String key, String text, Predicate<HistoryEntry> matches, int most)
      throws InterruptedException {
    HistoryQuery query = new HistoryQuery(Map.of("key", key, "state", state, "text", text));
    List<HistoryEntry> found = new ArrayList<>();
    try {
      String _ =
          new RequestSearch(query, Long.MAX_VALUE, "", listener)
              .run(
                  history,
                  page -> {
                    page.stream()
                        .filter(one -> Hex.spells(one.id(), ID_BYTES))
                        .filter(matches)
                        .limit(most - found.size())
                        .forEach(found::add);
                    return found.size() < most;
                  });
    } catch (AdminException e) {
      if (key.isEmpty() || e.reason() != Reason.LOCAL) {
        throw e;
      }
    }
    return found;
  }

  /** Returns the whole id of a signed request, given an id or a unique prefix. */
  public String resolve(String typed) throws InterruptedException {
    String prefix = RequestIds.digits(typed);
    List<HistoryEntry> found =
        find("", prefix, one -> one.id().startsWith(prefix), HistoryPage.MOST);
    return RequestIds.unique(prefix, found.stream().map(HistoryEntry::id).toList())
        .orElseThrow(() ->
            new AdminException(
                Reason.REMOTE,
                "no signed request for your keys has an id that starts with %s: see 'countersign request list'"
                    .formatted(prefix)));
  }

  /**
   * Fetches and verifies a request's evidence.
   *
   * @throws VerificationException if it is not valid, or for another request
   */
  public Proof prove(String id) throws InterruptedException {
    byte[] bytes = evidence.of(id);
    EvidenceFile file = EvidenceFiles.checked(() -> EvidenceFile.parse(bytes));
    EvidenceReport report = EvidenceFiles.checked(() -> EvidenceCheck.report(file, ring.genesis()));
    if (!report.findings().requestId().hex().equals(id)
        || UnwrapDocument.isRequested(report.findings().request())) {
      throw new VerificationException(
          VerificationException.Kind.ALTERED,
          "the coordinator sent the evidence of another request: tell its operator");
    }
    return new Proof(file, report);
  }
}
