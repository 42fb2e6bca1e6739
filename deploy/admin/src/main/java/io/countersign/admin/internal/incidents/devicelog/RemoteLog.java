package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Fetches one signing device's audit log through the coordinator or from a {@link StoredLog},
 * excerpt by excerpt, and tracks its gaps. An excerpt counts only if the device signed it and it
 * repeats the question's nonce and filters, so the coordinator cannot alter or replay one.
 */
final class RemoteLog {
  private static final int BUSY_TRIES = 40;
  private static final long BUSY_MILLIS = 250;

  /** These bound the cost of a device that invents entries without end. */
  private static final int MOST_EXCERPTS = 20_000;

  private static final int MOST_GAPS = 1000;

  final Ring.Party device;
  final Set<String> witnesses = new TreeSet<>();
  private final DeviceLogs from;
  private final List<LogExcerpt.Gap> gaps = new ArrayList<>();
  private LogQuestion.Position position = LogQuestion.Position.START;
  private String problem;
  private int excerpts;
  private long record;

  RemoteLog(Ring.Party device, DeviceLogs from) {
    this.device = device;
    this.from = from;
    this.problem = device.revoked() ? "the device has left the ring" : "";
  }

  private boolean isDistrusted() {
    return from.distrusted().contains(device.name());
  }

  /** Returns the next excerpt; empty once the log cannot be read. */
  Optional<LogExcerpt> next(Scope scope) throws IOException, InterruptedException {
    if (isDistrusted() || !problem.isEmpty()) {
      return Optional.empty();
    }
    if (++excerpts > MOST_EXCERPTS) {
      return failed("the answer is too long; ask for a shorter period");
    }
    LogQuestion question = scope.question(device.name(), from.source().nonce(), position);
    if (from.isOffline()) {
      StoredLog log = from.stored().get(device.name());
      return log == null
          ? failed("no copy of it was given")
          : advance(log.read(from.ring(), question), log.record());
    }
    try {
      return accept(question, fetch(from.source(), question));
    } catch (EvidenceException e) {
      return failed("the answer is malformed");
    }
  }

  private LogExcerpt.Signed fetch(DeviceLogs.Source source, LogQuestion question)
      throws InterruptedException {
    LogExcerpt.Signed answer = source.read(question);
    for (int i = 0; i < BUSY_TRIES && answer.problem().equals(LogExcerpt.Signed.BUSY); i++) {
      Thread.sleep(BUSY_MILLIS);
      answer = source.read(question);
    }
    // One lost message must not waste a long reading.
    return answer.problem().isEmpty() || excerpts == 1 ? answer : source.read(question);
  }

  private Optional<LogExcerpt> accept(LogQuestion question, LogExcerpt.Signed answer) {
    if (!answer.problem().isEmpty()) {
      return failed(from.source().explain(answer.problem()));
    }
    LogExcerpt excerpt = answer.verified(device).orElse(null);
    if (excerpt == null || !excerpt.question().withKeys(question.keys()).equals(question)) {
      return failed("the answer was altered or replayed; distrust the coordinator");
    }
    if (!excerpt.question().keys().containsAll(question.keys())) {
      return failed("the coordinator withheld a key; name one that you may see with --key");
    }
    return advance(excerpt, excerpt.record());
  }

  private Optional<LogExcerpt> advance(LogExcerpt excerpt, long itsRecord) {
    position = excerpt.next();
    record = itsRecord;
    excerpt.gaps().forEach(this::lacks);
    return Optional.of(excerpt);
  }

  private Optional<LogExcerpt> failed(String why) {
    problem = why;
    return Optional.empty();
  }

  void lacks(LogExcerpt.Gap gap) {
    if (gaps.size() == MOST_GAPS) {
      problem = "the log has too many gaps";
    } else if (problem.isEmpty() && !gaps.contains(gap)) {
      gaps.add(new LogExcerpt.Gap(gap.from(), gap.to(), SafeText.line(gap.cause(), 200)));
    }
  }

  /**
   * Notes a use of a share for an unknown request. Without an earlier gap, it only repeats a use
   * that the question excludes.
   */
  void lacksVote(long used) {
    if (gaps.stream().anyMatch(gap -> gap.from() - SignedRequest.CLOCK_SKEW_SECONDS <= used)) {
      lacks(
          new LogExcerpt.Gap(
              used,
              used,
              "the vote for a use of its share is missing; put earlier archives back into log/archive"));
    }
  }

  /** Returns the time of the last seal that was read, in Unix seconds by the device's clock. */
  long end() {
    return position.at();
  }

  /** Returns the number of the device's configuration record. */
  long record() {
    return record;
  }

  /** Returns the reason why the log may lack entries of a period, if there is one. */
  Optional<String> doubt(long since, long to) {
    if (isDistrusted()) {
      return Optional.of("distrusted, so not read");
    }
    if (!problem.isEmpty()) {
      return Optional.of("not read in full: " + SafeText.line(problem, 200));
    }
    return gaps.stream()
        .filter(gap ->
            gap.from() - SignedRequest.CLOCK_SKEW_SECONDS <= to
                && gap.to() + SignedRequest.CLOCK_SKEW_SECONDS >= since)
        .findFirst()
        .map(gap ->
            "a gap from %s to %s: %s"
                .formatted(
                    gap.from() == 0 ? "its start" : Instant.ofEpochSecond(gap.from()),
                    gap.to() == SigningRequest.LAST_SECOND
                        ? "now"
                        : Instant.ofEpochSecond(gap.to()),
                    gap.cause()))
        .or(() ->
            witnesses.isEmpty()
                ? Optional.of("no other device that was read has witnessed it")
                : Optional.empty());
  }

  String text(Scope scope) {
    return "log of "
        + device.name()
        + ": "
        + doubt(scope.since(), scope.until())
            .orElse(
                "read to entry "
                    + position.n()
                    + (from.isOffline() ? " of " + Instant.ofEpochSecond(position.at()) : "")
                    + ", witnessed by "
                    + String.join(", ", witnesses));
  }
}
