package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Long polls of an inbox. A poll watches the coordinator's count of changes, and lists the inbox
 * again only after that has moved, so an idle ring does no listing and a busy one at most one a
 * second for each poll. The coordinator itself keeps no waiters. Thread-safe.
 */
final class InboxWatch {
  private static final Duration GLANCE = Duration.ofMillis(200);
  private static final Duration REST = Duration.ofSeconds(1);

  /** A poll ends early once its card has begun this many newer ones. */
  private static final int POLLS_PER_CARD = 8;

  private static final int TAG_DIGITS = 32;

  private final Asker asker;
  private final Map<String, AtomicLong> begun = new ConcurrentHashMap<>();

  /** An inbox, with the value for the next call's {@code since}. */
  record Tagged(List<RequestView> requests, String tag) {}

  InboxWatch(Asker asker) {
    this.asker = asker;
  }

  /**
   * Answers as soon as the inbox's tag differs from {@code since}, and otherwise after the wait.
   *
   * @param inbox checks the caller's right again and lists their inbox
   */
  CompletionStage<Reply> await(
      String card,
      String since,
      Duration waitFor,
      Supplier<CompletionStage<List<RequestView>>> inbox) {
    Poll poll =
        new Poll(begun.computeIfAbsent(card, name -> new AtomicLong()), since, waitFor, inbox);
    poll.glance(-1);
    return poll.answer;
  }

  private final class Poll {
    private final CompletableFuture<Reply> answer = new CompletableFuture<>();
    private final AtomicLong ofCard;
    private final long number;
    private final String since;
    private final long deadline;
    private final Supplier<CompletionStage<List<RequestView>>> inbox;

    Poll(
        AtomicLong ofCard,
        String since,
        Duration waitFor,
        Supplier<CompletionStage<List<RequestView>>> inbox) {
      this.ofCard = ofCard;
      this.number = ofCard.incrementAndGet();
      this.since = since;
      this.deadline = System.nanoTime() + waitFor.toNanos();
      this.inbox = inbox;
    }

    /**
     * @param listed the count of changes before the last listing; -1 before the first
     */
    void glance(long listed) {
      asker
          .ask(CoordinatorCommand.CountChanges::new)
          .thenCompose(changes -> {
            if (changes == listed && !isOver()) {
              later(GLANCE, listed);
              return CompletableFuture.<Void>completedFuture(null);
            }
            return inbox.get().thenAccept(all -> compare(all, changes, listed < 0));
          })
          .exceptionally(failure -> {
            answer.completeExceptionally(failure);
            return null;
          });
    }

    private void compare(List<RequestView> requests, long changes, boolean first) {
      String tag = Octets.of(Json.write(requests)).sha256().hex().substring(0, TAG_DIGITS);
      if (tag.equals(since) && !isOver()) {
        later(first ? GLANCE : REST, changes);
      } else {
        answer.complete(Routes.ok(new Tagged(requests, tag)));
      }
    }

    private boolean isOver() {
      return System.nanoTime() - deadline >= 0 || ofCard.get() - number >= POLLS_PER_CARD;
    }

    private void later(Duration pause, long listed) {
      var system = asker.system();
      system.scheduler().scheduleOnce(pause, () -> glance(listed), system.executionContext());
    }
  }
}
