package io.countersign.web.internal;

import io.countersign.protocol.internal.net.Flood;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Rate-limits the connections of a {@link WebListener} that have not authenticated yet, so that a
 * flood from some addresses cannot lock out other callers. Thread-safe.
 *
 * <p>Work is counted in turns. A turn covers a handshake, a few calls and their bytes. A connection
 * gets one while the turns recently used by all, plus those used by its own origin, are fewer than
 * the burst. Busy origins therefore stop first, and leave room for a quiet one. A connection that
 * proves its credentials returns its turns and needs no more.
 *
 * <p>Direct and proxied connections have separate totals. Localhost is exempt, since its programs
 * can use up the processor anyway.
 */
public final class ConnectionThrottle {
  static final int BYTES_PER_TURN = 256 * 1024;
  static final int MOST_ORIGINS = 4096;

  /** The time constant with which an origin's use is forgotten. */
  private static final double MEMORY_SECONDS = 30;

  /** It counts as a flood if connections had to wait in this many of the last 64 seconds. */
  private static final int FLOOD_SECONDS = 10;

  /**
   * The limits, in turns.
   *
   * @param perSecond sustained rate of turns for all origins; one gets at most burst / 30
   * @param burst turns available at once; one origin gets half
   * @param calls calls that a turn covers
   */
  public record Rate(double perSecond, int burst, int calls) {
    public static final Rate UNLIMITED = new Rate(1e9, Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  private final Rate rate;
  private final LongSupplier nanos;
  private final long started;
  private final Use direct = new Use();
  private final Use proxied = new Use();
  private final Map<Origin, Use> origins = new LinkedHashMap<>();

  /**
   * The origins of authenticated callers. They are kept apart, so that others cannot push them out.
   */
  private final Set<Origin> known = new LinkedHashSet<>();

  /** Oldest first. The listener's limit on connections bounds it. */
  private final Set<Ticket> waiting = new LinkedHashSet<>();

  private double now;

  /** Bit n is set if a connection waited n seconds ago. */
  private long waits;

  /** A count of turns at one time. */
  private static final class Use {
    double turns;
    double at;
  }

  public ConnectionThrottle(Rate rate, LongSupplier nanos) {
    this.rate = rate;
    this.nanos = nanos;
    this.started = nanos.getAsLong();
  }

  /** One connection's account of turns, and of the calls and bytes that are left of them. */
  final class Ticket {
    private final Origin origin;
    private volatile boolean exempt;
    private CompletableFuture<Boolean> turn = CompletableFuture.completedFuture(true);
    private boolean closed;
    private int taken;
    private long callsLeft;
    private long bytesLeft;

    private Ticket(Origin origin) {
      this.origin = origin;
      this.exempt = origin.isLocalhost();
    }

    /** Completes when a call may be served; never, if the connection closes while it waits. */
    CompletableFuture<Boolean> call() {
      return spend(1, 0);
    }

    /** Completes when these bytes may be processed. The first need a turn, for the handshake. */
    CompletableFuture<Boolean> read(int bytes) {
      return spend(0, bytes);
    }

    /** Charges calls and bytes, and takes or waits for a new turn if the last one is used up. */
    private CompletableFuture<Boolean> spend(int calls, int bytes) {
      if (exempt) {
        return CompletableFuture.completedFuture(true);
      }
      synchronized (ConnectionThrottle.this) {
        callsLeft -= calls;
        bytesLeft -= bytes;
        if (!exempt && (callsLeft < 0 || bytesLeft < 0) && !waiting.contains(this)) {
          advance();
          if (hasRoom(origin)
              && waiting.stream().noneMatch(ticket -> ticket.origin.equals(origin))) {
            take();
          } else {
            turn = new CompletableFuture<>();
            if (!closed) {
              waiting.add(this);
            }
          }
        }
        return turn;
      }
    }

    private void take() {
      taken++;
      callsLeft = Math.min(0, callsLeft) + rate.calls();
      bytesLeft = Math.min(0, bytesLeft) + BYTES_PER_TURN;
      charge(origin, 1);
    }

    /**
     * Exempts the connection, which has authenticated. Its origin gets the turns back, and one
     * more, because a client may fetch public data on another connection.
     */
    void proved() {
      if (exempt) {
        return;
      }
      synchronized (ConnectionThrottle.this) {
        exempt = true;
        waiting.remove(this);
        advance();
        charge(origin, -Math.min(taken + 1, recentTurns(origin)));
        known.remove(origin);
        known.add(origin);
        trim(known);
      }
      turn.complete(true);
      admit();
    }

    void close() {
      synchronized (ConnectionThrottle.this) {
        closed = true;
        waiting.remove(this);
      }
    }
  }

  /** Opens the account of a new connection. */
  Ticket open(Origin origin) {
    return new Ticket(origin);
  }

  /** Gives the available turns to the waiting connections whose origins have used least. */
  void admit() {
    List<CompletableFuture<Boolean>> due = new ArrayList<>();
    synchronized (this) {
      advance();
      for (Optional<Ticket> next = nextTicket(); next.isPresent(); next = nextTicket()) {
        waiting.remove(next.get());
        next.get().take();
        due.add(next.get().turn);
      }
    }
    due.forEach(turn -> turn.complete(true));
  }

  /** Returns true if a caller from this origin has proved its credentials. */
  synchronized boolean knows(Origin origin) {
    return known.contains(origin);
  }

  synchronized boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Describes the flood of the last minute, if there was one. */
  public synchronized Optional<Flood> flood() {
    advance();
    if (Long.bitCount(waits) < FLOOD_SECONDS) {
      return Optional.empty();
    }
    return origins.keySet().stream()
        .max(Comparator.comparingDouble(this::recentTurns))
        .map(busiest -> new Flood(waiting.size(), busiest.network(), busiest.proxied()));
  }

  /** Returns the number of origins that are held in memory. */
  synchronized int remembered() {
    return origins.size() + known.size();
  }

  /** Returns the waiting connection whose origin has the least load, if it may have a turn now. */
  private Optional<Ticket> nextTicket() {
    return waiting.stream()
        .min(Comparator.comparingDouble(ticket -> load(ticket.origin)))
        .filter(ticket -> hasRoom(ticket.origin));
  }

  private boolean hasRoom(Origin origin) {
    return load(origin) < rate.burst();
  }

  /**
   * Returns the value that is compared with the burst. An origin that has authenticated before has
   * extra room, which no number of new addresses can take.
   */
  private double load(Origin origin) {
    return total(origin).turns
        + recentTurns(origin)
        - (known.contains(origin) ? rate.burst() / 4.0 : 0);
  }

  private Use total(Origin origin) {
    return origin.proxied() ? proxied : direct;
  }

  /** Returns the turns that an origin has used, with older ones decaying exponentially. */
  private double recentTurns(Origin origin) {
    Use use = origins.get(origin);
    return use == null ? 0 : use.turns * Math.exp((use.at - now) / MEMORY_SECONDS);
  }

  /** Adds turns to an origin and to its total, or refunds them if negative. */
  private void charge(Origin origin, double turns) {
    Use use = new Use();
    use.turns = recentTurns(origin) + turns;
    use.at = now;
    origins.remove(origin);
    origins.put(origin, use);
    trim(origins.keySet());
    total(origin).turns = Math.max(0, total(origin).turns + turns);
  }

  private static void trim(Set<Origin> oldestFirst) {
    if (oldestFirst.size() > MOST_ORIGINS) {
      oldestFirst.remove(oldestFirst.iterator().next());
    }
  }

  /**
   * Moves to the current time: drains the totals at the sustained rate, and notes if connections
   * wait.
   */
  private void advance() {
    long before = (long) now;
    now = (nanos.getAsLong() - started) / 1e9;
    for (Use total : List.of(direct, proxied)) {
      total.turns = Math.max(0, total.turns - (now - total.at) * rate.perSecond());
      total.at = now;
    }
    long seconds = (long) now - before;
    waits = (seconds < Long.SIZE ? waits << seconds : 0) | (waiting.isEmpty() ? 0 : 1);
  }
}
