package io.countersign.coordinator.http.internal;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bounded table of open connections. When it is full, a new connection evicts an old one, so idle
 * connections cannot lock clients out. Thread-safe.
 *
 * <p>Connections that never sent a request go first, if they are over a quarter of all: the oldest
 * of the largest group, by address and by whether the TLS handshake has begun. Idle connections go
 * next, and last those that await a response, which their clients can request again.
 */
final class ConnectionTable {
  /** Connections that never sent a request are evicted first when they exceed 1/PARTS of all. */
  private static final int PARTS = 4;

  private final int most;

  /** Each set is ordered by when its connections entered that state. */
  private final Set<Caller> silent = new LinkedHashSet<>();

  private final Set<Caller> idle = new LinkedHashSet<>();
  private final Set<Caller> asking = new LinkedHashSet<>();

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

  ConnectionTable(int most) {
    this.most = most;
  }

  /** Adds an accepted connection, evicting another if the table is full. */
  void accepted(Caller caller) {
    List<Caller> over = new ArrayList<>();
    synchronized (this) {
      silent.add(caller);
      while (silent.size() > Math.max(1, most / PARTS)) {
        over.add(first(largestGroup(largerSide(silent))));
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
    if (!silent.remove(caller) && !idle.remove(caller)) {
      asking.remove(caller);
    }
  }

  /** Returns the proxied or the direct connections, so that neither can displace the other. */
  private static List<Caller> largerSide(Set<Caller> callers) {
    boolean proxied =
        2 * callers.stream().filter(one -> one.from.proxied()).count() >= callers.size();
    return callers.stream().filter(one -> one.from.proxied() == proxied).toList();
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
