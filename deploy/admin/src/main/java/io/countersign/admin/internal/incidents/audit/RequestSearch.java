package io.countersign.admin.internal.incidents.audit;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryEntry.Decision;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.SeenText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A search of the coordinator's history, page by page.
 *
 * @param most the largest number of requests to fetch
 * @param after where an earlier search stopped, or empty
 */
public record RequestSearch(HistoryQuery query, long most, String after, Listener listener) {
  private static final int BAD_REQUEST = 400;
  private static final int TRIES = 12;
  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final int LONGEST_LINE = 1000;

  /** The history as one caller sees it. */
  @FunctionalInterface
  public interface History {
    HistoryPage page(HistoryQuery query, int limit, String after) throws InterruptedException;
  }

  /**
   * Hands over each page, the first even if it is empty.
   *
   * @param pages returns false to stop
   * @return where a further search would continue; empty if nothing is left
   */
  public String run(History history, Predicate<List<HistoryEntry>> pages)
      throws InterruptedException {
    String next = after;
    long left = most;
    boolean wanted;
    do {
      HistoryPage page = fetch(history, (int) Math.min(left, HistoryPage.MOST), next);
      wanted = pages.test(page.requests());
      left -= page.requests().size();
      next = page.next();
    } while (wanted && left > 0 && !next.isEmpty());
    return next;
  }

  /** Waits for a coordinator that is still indexing its journal. */
  private HistoryPage fetch(History history, int limit, String from) throws InterruptedException {
    for (int tries = 1; ; tries++) {
      try {
        return history.page(query, limit, from);
      } catch (ApiException e) {
        if (e.status() == BAD_REQUEST) {
          throw new AdminException(Reason.LOCAL, String.valueOf(e.getMessage()));
        }
        if (tries == TRIES || !e.code().equals("busy")) {
          throw e;
        }
        listener.progress(SafeText.line(String.valueOf(e.getMessage()), LONGEST_LINE));
        Thread.sleep(PAUSE.toMillis());
      }
    }
  }

  /** Returns an entry as text. */
  public static List<String> lines(HistoryEntry received) {
    HistoryEntry entry = received.shown();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s  %s  %s".formatted(entry.id(), Instant.ofEpochSecond(entry.time()), entry.state()));
    add(
        lines,
        "document",
        "%s, key %s, asked by %s".formatted(entry.title(), entry.key(), entry.requester()));
    add(lines, "digest", entry.digest());
    NamedFile file = entry.file();
    add(lines, "file", file == null || file.format().isEmpty() ? "" : file.text());
    add(lines, "note", entry.note());
    add(lines, "CI job", JobFacts.line(new TreeMap<>(entry.job())));
    add(lines, "under", entry.under());
    add(
        lines,
        "approved",
        entry.approvals().stream().map(Decision::who).collect(Collectors.joining(", ")));
    add(lines, "unseen", entry.unseen());
    Map<String, Seen> seen = new TreeMap<>();
    for (Decision one : entry.approvals()) {
      if (one.seen() != null) {
        seen.put(one.who(), Seen.of(one.seen()));
      }
    }
    SeenText.lines(seen).forEach(line -> add(lines, "seen", line));
    entry.refusals().forEach(no -> add(lines, "refused", no.who() + ": " + no.text()));
    add(lines, "reason", entry.reason());
    return lines.stream().map(line -> SafeText.line(line, LONGEST_LINE)).toList();
  }

  private static void add(List<String> lines, String label, String text) {
    if (!text.isEmpty()) {
      lines.add("  %-9s %s".formatted(label, text));
    }
  }
}
