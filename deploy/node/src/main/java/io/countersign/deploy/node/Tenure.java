package io.countersign.deploy.node;

import io.countersign.coordinator.shared.Lease;
import io.countersign.deploy.cluster.Coordinators;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When a coordinator of several serves, and when it must end. Every look of {@link Succession} goes
 * through {@link #wish}, the database, and {@link #after}. Times are of a clock that only goes on.
 *
 * <pre>
 *   standing by   sees a majority              takes the lease if it is free, and serves
 *   standing by   has no cluster for 8 s       takes it to found one: others may be members by then
 *   founding      sees a majority              serves
 *   founding      sees none for 30 s           leaves the lease to others, and stands by
 *   serving       the lease is another's       ends
 *   serving       not renewed for its life     ends: another may have it by now
 *   serving       sees no majority for 25 s    ends (DESIGN.md "Decided now" 6)
 * </pre>
 *
 * Whoever ends begins anew as a standby. Thread: one.
 */
final class Tenure {
  static final Duration FOUND_AFTER = Duration.ofSeconds(8);
  static final Duration FOUNDING = Duration.ofSeconds(30);
  static final Duration ALONE = Duration.ofSeconds(25);

  private Phase phase = Phase.STANDING_BY;

  /** Since when it was as it is not supposed to be, in the present phase; null while it is not. */
  private @Nullable Duration since;

  /** When the lease was last known to be ours. */
  private Duration renewed = Duration.ZERO;

  private enum Phase {
    STANDING_BY,
    FOUNDING,
    SERVING
  }

  /** What the database is asked. */
  enum Wish {
    LOOK,
    TAKE,
    RENEW
  }

  /** What it said. */
  enum Answer {
    OURS,
    ANOTHERS,
    NONE
  }

  /** What to do now. */
  enum Move {
    NOTHING,
    FOUND,
    SERVE,
    LEAVE,
    END_DEPOSED,
    END_UNREACHED,
    END_ALONE
  }

  Wish wish(Coordinators seen, Duration now) {
    if (phase != Phase.STANDING_BY) {
      return Wish.RENEW;
    }
    boolean unjoined = lasts(!seen.joined(), FOUND_AFTER, now);
    return seen.isMajority() || unjoined ? Wish.TAKE : Wish.LOOK;
  }

  Move after(Answer answer, Coordinators seen, Duration now) {
    if (answer == Answer.OURS) {
      renewed = now;
    }
    return switch (phase) {
      case STANDING_BY -> answer == Answer.OURS ? taken(seen) : Move.NOTHING;
      case FOUNDING -> founding(answer, seen, now);
      case SERVING -> serving(answer, seen, now);
    };
  }

  private Move taken(Coordinators seen) {
    if (seen.isMajority()) {
      return enter(Phase.SERVING, Move.SERVE);
    }
    return seen.joined() ? Move.LEAVE : enter(Phase.FOUNDING, Move.FOUND);
  }

  private Move founding(Answer answer, Coordinators seen, Duration now) {
    if (answer == Answer.OURS && seen.isMajority()) {
      return enter(Phase.SERVING, Move.SERVE);
    }
    return answer == Answer.ANOTHERS || lasts(true, FOUNDING, now)
        ? enter(Phase.STANDING_BY, Move.LEAVE)
        : Move.NOTHING;
  }

  private Move serving(Answer answer, Coordinators seen, Duration now) {
    if (answer == Answer.ANOTHERS) {
      return Move.END_DEPOSED;
    }
    if (now.minus(renewed).compareTo(Lease.LIFE) > 0) {
      return Move.END_UNREACHED;
    }
    return lasts(!seen.isMajority(), ALONE, now) ? Move.END_ALONE : Move.NOTHING;
  }

  private Move enter(Phase next, Move move) {
    phase = next;
    since = null;
    return move;
  }

  /** Whether something holds now and has held for so long. */
  private boolean lasts(boolean holds, Duration time, Duration now) {
    if (!holds) {
      since = null;
      return false;
    }
    if (since == null) {
      since = now;
    }
    return now.minus(since).compareTo(time) >= 0;
  }
}
