package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.RosterView;
import io.countersign.protocol.internal.text.Causes;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A roster confirmation typed by an operator: {@code yes}, {@code yes} with the roster's hash, or
 * {@code no} with a reason. It is asked once for all participants in a process. A {@code yes} typed
 * before the question counts only if it includes the hash. Thread-safe.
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

  /** Returns an instance that gets its answer through {@link #typed}. */
  static TypedAnswer elsewhere() {
    return new TypedAnswer(roster -> {});
  }

  /**
   * Starts a thread that reads answers until the input ends.
   *
   * @param show displays the roster and the possible answers
   * @param ended runs when the input has ended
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
      typed("no, the input failed: " + Causes.of(e));
    }
    leave();
    ended.run();
  }

  private synchronized void leave() {
    gone = true;
    refuseIfGone();
  }

  /** Refuses once the input has ended, because no answer can come any more. */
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
