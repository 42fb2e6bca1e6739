package io.countersign.client.internal;

import io.countersign.client.ClientException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command's {@code --wait}: one deadline for all that it waits for, and for all of its calls to
 * the coordinators. Safe for concurrent use.
 *
 * <p>The time runs from the first wait, so reading files and typing a PIN before it cost none. A
 * command goes on after the deadline for as long as the ring answers, as when it collects many
 * signatures. An outage therefore ends it at the deadline, or after a takeover's time if that is
 * later. From then on every call fails at once, so that the next ones add no delay.
 */
public final class Patience {
  /** Long enough for a standby to take over, or for a coordinator to restart. */
  static final Duration TAKEOVER = Duration.ofSeconds(15);

  /** The least time for an answer, when a call has failed before. */
  private static final Duration SHORTEST_ANSWER = Duration.ofSeconds(5);

  /** A shorter outage is not worth a message. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(3);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  private final Duration wait;
  private final Consumer<String> notes;
  private final Ticker ticker;

  private @Nullable Deadline end;
  private @Nullable Outage outage;
  private @Nullable ClientException givenUp;
  private boolean wasAnswered;
  private boolean hasTold;

  /** The time since the last answer in which calls have failed. */
  private record Outage(Deadline quietPeriod, Deadline takeover) {}

  /** An idempotent call to the ring. */
  @FunctionalInterface
  public interface Call {
    void make() throws InterruptedException;
  }

  /** How much a command needs a call's answer. */
  enum Need {
    /** It cannot go on without it. */
    REQUIRED,
    /** It has the request's last state to report instead, so it needs no time for a takeover. */
    POLL,
    /** It goes on without it, so the call waits only for another coordinator to take over. */
    OPTIONAL
  }

  /**
   * @param notes is told once that the command waits for a coordinator
   */
  public Patience(Duration wait, Consumer<String> notes) {
    this(wait, notes, Ticker.SYSTEM);
  }

  Patience(Duration wait, Consumer<String> notes, Ticker ticker) {
    this.wait = wait;
    this.notes = notes;
    this.ticker = ticker;
  }

  /** Returns what is left of the wait. */
  public synchronized Duration remaining() {
    return end == null ? wait : end.remaining();
  }

  /** Begins a wait, and returns as much of the wanted time as is left. */
  public synchronized Duration allow(Duration wanted) {
    if (end == null && wanted.isPositive()) {
      end = ticker.after(wait);
    }
    return min(wanted, remaining());
  }

  /** Returns true once an outage has outlasted the wait. */
  synchronized boolean hasGivenUp() {
    return givenUp != null;
  }

  /** Repeats a call that uses other connections, until it is answered. */
  public void retry(Call call) throws InterruptedException {
    for (Tries tries = new Tries(Need.REQUIRED, Duration.ZERO, /* several= */ false); ; ) {
      try {
        call.make();
        answered();
        return;
      } catch (ClientException e) {
        tries.pauseOrThrow(e);
      }
    }
  }

  /** Ends an outage. */
  synchronized void answered() {
    wasAnswered = true;
    outage = null;
  }

  /** The tries of one call. */
  final class Tries {
    private final Need need;
    private final Duration hold;
    private final boolean several;
    private final long began = ticker.nanoTime();
    private Duration pause = FIRST_PAUSE;

    /**
     * @param hold how long the coordinator may hold its answer
     * @param several true if another coordinator may take over
     * @throws ClientException if the command has given up
     */
    Tries(Need need, Duration hold, boolean several) {
      this.need = need;
      this.hold = hold;
      this.several = several;
      synchronized (Patience.this) {
        if (givenUp != null) {
          throw givenUp;
        }
      }
    }

    /** Returns the time for the next answer. In an outage, it shrinks as the end comes near. */
    Duration answerTime() {
      synchronized (Patience.this) {
        return outage == null
            ? CoordinatorConnection.ANSWER
            : min(CoordinatorConnection.ANSWER, max(SHORTEST_ANSWER, left(outage)));
      }
    }

    /** Notes that a try has failed, and returns how long the call may go on. */
    Duration failed() {
      synchronized (Patience.this) {
        Duration spent = Duration.ofNanos(ticker.nanoTime() - began);
        if (end == null) {
          end = ticker.after(wait.minus(spent));
        }
        if (outage == null) {
          Duration lasted = max(Duration.ZERO, spent.minus(hold));
          outage =
              new Outage(
                  ticker.after(QUIET_PERIOD.minus(lasted)), ticker.after(grace().minus(lasted)));
        }
        return left(outage);
      }
    }

    /** Pauses before the next try, or throws the failure if it is final or the time is up. */
    void pauseOrThrow(ClientException failure) throws InterruptedException {
      if (!failure.transientFailure()) {
        answered();
        throw failure;
      }
      Duration left = failed();
      note(failure, left);
      if (left.isZero()) {
        throw failure;
      }
      ticker.sleep(min(pause, left));
      pause = min(pause.multipliedBy(2), LONGEST_PAUSE);
    }

    /** Ends the command's tries, because waiting cannot help. */
    void giveUp(ClientException failure) {
      synchronized (Patience.this) {
        givenUp = need == Need.OPTIONAL ? givenUp : failure;
      }
    }

    private void note(ClientException failure, Duration left) {
      synchronized (Patience.this) {
        if (outage == null || need == Need.OPTIONAL) {
          return;
        }
        if (remaining().isZero() && outage.takeover().hasPassed()) {
          giveUp(failure);
        } else if (!hasTold && outage.quietPeriod().hasPassed() && left.isPositive()) {
          hasTold = true;
          notes.accept("trying again until the wait ends: " + failure.getMessage());
        }
      }
    }

    /** Without a wait, a lone coordinator that has never answered is not waited for. */
    private Duration grace() {
      if (wait.isPositive()) {
        return min(wait, TAKEOVER);
      }
      return several || wasAnswered ? TAKEOVER : Duration.ZERO;
    }

    private Duration left(Outage now) {
      return switch (need) {
        case REQUIRED -> max(remaining(), now.takeover().remaining());
        case POLL -> remaining();
        case OPTIONAL -> several ? now.takeover().remaining() : Duration.ZERO;
      };
    }
  }

  private static Duration min(Duration a, Duration b) {
    return Collections.min(List.of(a, b));
  }

  private static Duration max(Duration a, Duration b) {
    return Collections.max(List.of(a, b));
  }
}
