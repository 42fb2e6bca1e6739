package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.subject.NamedFile;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Joins the signing devices' log entries with the coordinator's history, into {@link
 * LoggedRequest}s that say whether the two agree. A device logs a vote, which describes the request
 * and its approvers, and later each use of its share. Entries are sorted on disk, because logs may
 * exceed memory.
 *
 * <p>A line's sort key is its request's tag and a letter, so {@link #join} meets a request's lines
 * in this order: h, the history's entry; o, a vote outside the scope; u, a use; v, a vote within
 * the scope.
 */
final class Merge implements Closeable {
  private record Voted(String device, LogExcerpt.Vote vote) {}

  private record Used(String device, long at) {}

  private record Listed(LogExcerpt.Request request, String state, long ended) {}

  private final SortedLines lines = new SortedLines();
  private final Scope scope;
  private final Reading reading;

  /** From this time on, a request may have gone on while the logs were read. */
  private final long recent;

  private boolean compares;

  Merge(Scope scope, Instant start, Reading reading) {
    this.scope = scope;
    this.reading = reading;
    this.recent = start.getEpochSecond() - SignedRequest.CLOCK_SKEW_SECONDS;
  }

  void add(LogExcerpt excerpt) throws IOException {
    String device = excerpt.question().device();
    for (LogExcerpt.Vote vote : excerpt.votes()) {
      if (scope.includes(vote.request())) {
        lines.add(LogExcerpt.tag(vote.request().id()) + "v", new Voted(device, vote));
      }
    }
    for (String tag : excerpt.otherVotes()) {
      lines.add(tag + "o", device);
    }
    for (LogExcerpt.Use use : excerpt.uses()) {
      lines.add(use.tag() + "u", new Used(device, use.at()));
    }
  }

  /** Adds a page of the history. A malformed entry counts as missing. */
  void add(List<HistoryEntry> page) throws IOException {
    compares = true;
    for (HistoryEntry entry : page) {
      if (Hex.spells(entry.id(), 32)) {
        NamedFile file = entry.file();
        var request =
            new LogExcerpt.Request(
                entry.id(),
                entry.key(),
                entry.purpose(),
                entry.requester(),
                entry.name(),
                entry.digest(),
                file == null ? "" : file.sha256(),
                entry.under(),
                false);
        lines.add(
            LogExcerpt.tag(entry.id()) + "h", new Listed(request, entry.state(), entry.ended()));
      }
    }
  }

  /** Hands over the scope's requests, oldest first. */
  void forEach(Consumer<LoggedRequest> reader) throws IOException {
    try (SortedLines byTime = new SortedLines()) {
      for (String key = lines.key(); !key.isEmpty(); key = lines.key()) {
        for (LoggedRequest one : join(key.substring(0, key.length() - 1))) {
          byTime.add(SortedLines.sortable(one.time()), one);
        }
      }
      while (!byTime.key().isEmpty()) {
        reader.accept(byTime.take(LoggedRequest.class));
      }
    }
  }

  /** Returns one row for each description of a request, so that no device can hide another's. */
  private List<LoggedRequest> join(String tag) throws IOException {
    Listed listed = null;
    while (lines.key().equals(tag + "h")) {
      Listed next = lines.take(Listed.class);
      listed = listed == null || listed.ended() == 0 ? next : listed;
    }
    Set<String> outOfScope = new HashSet<>();
    while (lines.key().equals(tag + "o")) {
      outOfScope.add(lines.take(String.class));
    }
    Map<String, Long> used = new TreeMap<>();
    while (lines.key().equals(tag + "u")) {
      Used use = lines.take(Used.class);
      used.merge(use.device(), use.at(), this::first);
    }
    Map<String, Voted> voted = new TreeMap<>();
    while (lines.key().equals(tag + "v")) {
      Voted vote = lines.take(Voted.class);
      voted.put(vote.device(), vote);
    }
    used.forEach((device, at) -> {
      if (scope.includes(at) && !voted.containsKey(device) && !outOfScope.contains(device)) {
        reading.lacksVote(device, at);
      }
    });
    voted.keySet().retainAll(used.keySet());
    if (voted.isEmpty()) {
      return unlogged(listed);
    }
    List<LoggedRequest> rows = new ArrayList<>();
    long time = used.values().stream().reduce(this::first).orElseThrow();
    for (List<Voted> same :
        voted.values().stream()
            .collect(Collectors.groupingBy(one -> one.vote().request()))
            .values()) {
      LogExcerpt.Request request = same.get(0).vote().request();
      rows.add(
          new LoggedRequest(
              request,
              time,
              same.stream().map(Voted::device).toList(),
              same.stream()
                  .flatMap(one -> one.vote().approvers().stream())
                  .distinct()
                  .sorted()
                  .toList(),
              listed == null ? "" : listed.state(),
              compare(request, List.copyOf(used.keySet()), time, listed)));
    }
    return scope.includes(time) ? rows : List.of();
  }

  /** Returns the earlier time, but prefers one within the scope. */
  private long first(long one, long other) {
    if (scope.includes(one) == scope.includes(other)) {
      return Math.min(one, other);
    }
    return scope.includes(one) ? one : other;
  }

  private List<LoggedRequest> unlogged(@Nullable Listed listed) {
    return listed != null
            && listed.state().equals(RequestView.SIGNED)
            && scope.includes(listed.request())
            && scope.includes(listed.ended())
            && listed.ended() < recent
        ? List.of(
            new LoggedRequest(
                listed.request(),
                listed.ended(),
                List.of(),
                List.of(),
                listed.state(),
                LoggedRequest.Result.UNLOGGED))
        : List.of();
  }

  private LoggedRequest.Result compare(
      LogExcerpt.Request request, List<String> devices, long time, @Nullable Listed listed) {
    if (listed == null) {
      return compares ? LoggedRequest.Result.MISSING : LoggedRequest.Result.LOGGED;
    }
    if (!isSame(request, listed.request())) {
      return LoggedRequest.Result.DIFFERS;
    }
    if (listed.state().equals(RequestView.SIGNED)) {
      return LoggedRequest.Result.SIGNED;
    }
    if (listed.state().equals(RequestView.COMPLETED)
        && RequestKind.of(request.purpose()) == RequestKind.UNWRAP) {
      return LoggedRequest.Result.UNWRAPPED;
    }
    boolean underWay = listed.ended() == 0 && time >= recent;
    return !underWay && reading.couldSign(request.key(), devices, time)
        ? LoggedRequest.Result.UNREPORTED
        : LoggedRequest.Result.UNFINISHED;
  }

  private static boolean isSame(LogExcerpt.Request logged, LogExcerpt.Request listed) {
    return logged.key().equals(listed.key())
        && logged.requester().equals(listed.requester())
        && logged.name().equals(listed.name())
        && logged.digest().equals(listed.digest())
        && logged.under().equals(listed.under())
        && (logged.fileSha256().isEmpty() || logged.fileSha256().equals(listed.fileSha256()));
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
