package io.countersign.agent.internal.delegation;

import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The end of a key's copies: when each is due, and its logged destruction. Not safe for concurrent
 * use.
 */
final class CopyEndings {
  private static final String USED_UP = "is used up: its count was ";
  private static final Duration TIDY_EVERY = Duration.ofHours(1);

  private final DelegationFolder folder;
  private final DelegationHistory history;
  private final Copies copies;
  private final Consumer<LogEntry> audit;
  private final InstantSource clock;
  private Instant tidied = Instant.EPOCH;

  CopyEndings(
      DelegationFolder folder,
      DelegationHistory history,
      Copies copies,
      Consumer<LogEntry> audit,
      InstantSource clock) {
    this.folder = folder;
    this.history = history;
    this.copies = copies;
    this.audit = audit;
    this.clock = clock;
  }

  static String usedUp(Copy copy) {
    return USED_UP + copy.used().size();
  }

  /** Destroys the copies that have ended, and forgets what has expired. */
  void sweep(Ring ring) {
    Instant now = clock.instant();
    List<Copy> all = folder.copies().stream().map(copy -> endIfDue(copy, ring)).toList();
    copies.dropExpiredPieces(now);
    if (now.isAfter(tidied.plus(TIDY_EVERY))) {
      tidied = now;
      folder.deleteExpiredBallots(now);
      long past = now.minus(TIDY_EVERY).getEpochSecond();
      all.stream()
          .filter(copy -> copy.terms().filter(terms -> terms.until() < past).isPresent())
          .forEach(folder::delete);
    }
  }

  Copy endIfDue(Copy copy, Ring ring) {
    // A last use that is only in the log must stay repeatable; the count refuses any other.
    Optional<String> logged =
        history.ending(copy).filter(why -> !why.equals(copy.ended()) && !why.startsWith(USED_UP));
    if (logged.isPresent()) {
      return end(copy, logged.get(), Outcome.NOTHING);
    }
    if (!copy.hasEnded() && copy.terms().filter(history::precedesGap).isPresent()) {
      return end(copy, "ended with a rollback of the node's disk", Outcome.NOTHING);
    }
    return copy.hasEnded()
        ? copy
        : copy.due(ring, clock.instant())
            .map(reason -> end(copy, reason, Outcome.NOTHING))
            .orElse(copy);
  }

  Copy end(Copy copy, String reason, Outcome last) {
    Copy ended = copy.ending(reason, last);
    Map<String, Object> fields = copy.logFields(Map.of("reason", reason));
    copy.terms().ifPresent(terms -> fields.put("until", terms.until()));
    audit.accept(LogEntry.of(DelegationHistory.ENDED, fields));
    folder.write(ended);
    copies.forget(copy);
    return ended;
  }
}
