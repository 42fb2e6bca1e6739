package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.RosterView;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A person who types his answer: {@code yes}, or {@code yes} and the roster's hash, or {@code no}
 * and why. He is asked once for all seats of a process. What is typed before he was asked counts
 * only if it names the roster. Thread: safe for concurrent use.
 */
public final class TypedAnswer implements Person {
  private static final String YES = "yes";
  private static final String NO = "no";

  private final Consumer<RosterView> show;
  private final CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
  private Optional<RosterView> asked = Optional.empty();
  private Optional<String> early = Optional.empty();
  private boolean gone;

  private TypedAnswer(Consumer<RosterView> show) {
    this.show = show;
  }

  /** Somebody to whom {@link #typed} brings what was typed elsewhere. */
  static TypedAnswer elsewhere() {
    return new TypedAnswer(roster -> {});
  }

  /**
   * Reads lines until they end.
   *
   * @param show shows him the roster, and what he can type
   * @param ended is run when the input has ended
   */
  public static TypedAnswer from(BufferedReader input, Consumer<RosterView> show, Runnable ended) {
    TypedAnswer person = new TypedAnswer(show);
    Threads.start("person", () -> person.read(input, ended));
    return person;
  }

  @Override
  public synchronized CompletionStage<Optional<String>> agrees(RosterView roster) {
    if (asked.isEmpty()) {
      asked = Optional.of(roster);
      show.accept(roster);
      early.ifPresent(this::typed);
      refuseIfGone();
    }
    return answer;
  }

  private void read(BufferedReader input, Runnable ended) {
    try {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        typed(line.strip());
      }
    } catch (IOException e) {
      typed("no, the input failed: " + e.getMessage());
    }
    leave();
    ended.run();
  }

  private synchronized void leave() {
    gone = true;
    refuseIfGone();
  }

  /** Who cannot be asked any more has not agreed; waiting for him would never end. */
  private void refuseIfGone() {
    if (gone && asked.isPresent()) {
      answer.complete(
          Optional.of(
              "nobody can be asked, the input has ended: give --roster or --accept-roster"));
    }
  }

  synchronized void typed(String line) {
    if (asked.isEmpty()) {
      early = Optional.of(line).filter(said -> !said.equals(YES));
    } else if (line.equals(YES) || line.equals(YES + " " + asked.get().hash())) {
      answer.complete(Optional.empty());
    } else if (line.startsWith(YES + " ")) {
      answer.complete(Optional.of("this is another roster than the one agreed to: " + line));
    } else if (line.startsWith(NO)) {
      answer.complete(Optional.of("the person said " + line));
    } else if (!answer.isDone()) {
      show.accept(asked.get());
    }
  }
}
