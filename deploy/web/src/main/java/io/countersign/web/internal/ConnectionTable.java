package io.countersign.web.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Bounded table of open connections. When it is full, a new connection evicts an old one, so idle
 * connections cannot lock clients out. Thread-safe.
 *
 * <p>Connections that never sent a request go first, if they are over a quarter of all: the oldest
 * of the largest group, by address and by whether the TLS handshake has begun. Addresses that have
 * shown credentials are spared while they have at most half of those. Idle connections go next, and
 * last those that await a response, which their clients can request again. A few connections of
 * each other coordinator have reserved places, and only that coordinator's own evict them.
 */
final class ConnectionTable {
  /** Connections that never sent a request are evicted first when they exceed 1/PARTS of all. */
  private static final int PARTS = 4;

  private static final int RESERVED_PER_OWNER = 8;

  private final int most;
  private final Predicate<Origin> known;

  /** Each set is ordered by when its connections entered that state. */
  private final Set<Caller> silent = new LinkedHashSet<>();

  private final Set<Caller> idle = new LinkedHashSet<>();
  private final Set<Caller> asking = new LinkedHashSet<>();

  /** The connections in reserved places, by their owner, least recently used first. */
  private final Map<String, Set<Caller>> reserved = new HashMap<>();

  /** One connection and its remote address. Compared by identity. */
  static final class Caller {
    private Origin from;
    private final Runnable end;
    private boolean handshaking;

    /**
     * @param end closes the connection immediately
     */
    Caller(Origin from, Runnable end) {
      this.from = from;
      this.end = end;
    }
  }

  private record Group(Origin from, boolean handshaking) {}

  /**
   * @param known tells whether an origin has shown credentials
   */
  ConnectionTable(int most, Predicate<Origin> known) {
    this.known = known;
    this.most = most;
  }

  /** Adds an accepted connection, evicting another if the table is full. */
  void accepted(Caller caller) {
    List<Caller> over = new ArrayList<>();
    synchronized (this) {
      silent.add(caller);
      while (silent.size() > Math.max(1, most / PARTS)) {
        List<Caller> side = largerSide(silent, Origin::proxied);
        over.add(first(largestGroup(largerSide(side, known.negate()))));
        silent.removeAll(over);
      }
      if (silent.size() + idle.size() + asking.size() > most) {
        over.add(first(idle.isEmpty() ? asking : idle));
      }
    }
    over.forEach(old -> old.end.run());
  }

  /** Notes the connection's origin, once it is known whether a proxy has named one. */
  synchronized void identified(Caller caller, Origin origin) {
    caller.from = origin;
  }

  /** Notes that the connection's handshake has begun. */
  synchronized void handshakeStarted(Caller caller) {
    caller.handshaking = true;
  }

  /** Notes that a request arrived. */
  synchronized void requestArrived(Caller caller) {
    if (silent.remove(caller) || idle.remove(caller)) {
      asking.add(caller);
    }
  }

  /** Moves a connection to one of its owner's reserved places. */
  void reserve(Caller caller, String owner) {
    List<Caller> over = new ArrayList<>();
    synchronized (this) {
      Set<Caller> places = reserved.computeIfAbsent(owner, name -> new LinkedHashSet<>());
      if (remove(caller)) {
        places.add(caller);
      }
      if (places.size() > RESERVED_PER_OWNER) {
        over.add(first(places));
      }
    }
    over.forEach(old -> old.end.run());
  }

  /** Notes that the response is ready. */
  synchronized void answered(Caller caller) {
    if (asking.remove(caller)) {
      idle.add(caller);
    }
  }

  /** Notes a response to a caller who proved nothing, and who therefore still counts as silent. */
  synchronized void answeredStranger(Caller caller) {
    if (asking.remove(caller)) {
      silent.add(caller);
    }
  }

  /** Removes a closed connection. */
  synchronized void closed(Caller caller) {
    remove(caller);
  }

  /** Returns false if the connection is no longer in the table. */
  private boolean remove(Caller caller) {
    return silent.remove(caller)
        || idle.remove(caller)
        || asking.remove(caller)
        || reserved.values().stream().anyMatch(places -> places.remove(caller));
  }

  /**
   * Returns the connections that pass a test, or the others if they are more, so that neither side
   * can displace the other.
   */
  private static List<Caller> largerSide(Collection<Caller> callers, Predicate<Origin> test) {
    Map<Boolean, List<Caller>> sides =
        callers.stream().collect(Collectors.partitioningBy(one -> test.test(one.from)));
    return Collections.max(
        List.of(sides.getOrDefault(true, List.of()), sides.getOrDefault(false, List.of())),
        Comparator.comparingInt(List::size));
  }

  /** Returns the largest group of connections. */
  private static Set<Caller> largestGroup(List<Caller> callers) {
    Map<Group, Set<Caller>> groups = new LinkedHashMap<>();
    Set<Caller> most = Set.of();
    for (Caller caller : callers) {
      Set<Caller> same =
          groups.computeIfAbsent(
              new Group(caller.from, caller.handshaking), group -> new LinkedHashSet<>());
      same.add(caller);
      most = same.size() > most.size() ? same : most;
    }
    return most;
  }

  private static Caller first(Set<Caller> callers) {
    Iterator<Caller> all = callers.iterator();
    Caller first = all.next();
    all.remove();
    return first;
  }
}
