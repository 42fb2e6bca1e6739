package io.countersign.coordinator.http;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The open connections of the door, of which there are never too many: for each new one that would
 * be, another ends, which is the one that has been of least use for longest. So whoever opens
 * thousands and says nothing keeps nobody out. First go those that never asked anything, if they
 * are more than a quarter of all, and of them the oldest of the largest group (by address, and by
 * whether the TLS handshake has begun); then those that ask nothing now; then those that wait for
 * an answer, which they can ask for again. Thread: safe for concurrent use.
 */
final class Callers {
  /** Those that never asked anything are one part of so many, at most. */
  private static final int PARTS = 4;

  private final int most;

  /** Each in the order in which they came to be so. */
  private final Set<Caller> silent = new LinkedHashSet<>();

  private final Set<Caller> idle = new LinkedHashSet<>();
  private final Set<Caller> asking = new LinkedHashSet<>();

  /** One connection, from an address. Each is another, even if all they hold is the same. */
  static final class Caller {
    private final InetAddress from;
    private final Runnable end;
    private boolean handshaking;

    /**
     * @param end ends the connection at once
     */
    Caller(InetAddress from, Runnable end) {
      this.from = from;
      this.end = end;
    }
  }

  private record Group(InetAddress from, boolean handshaking) {}

  Callers(int most) {
    this.most = most;
  }

  /** A connection was accepted. */
  void came(Caller caller) {
    List<Caller> over = new ArrayList<>();
    synchronized (this) {
      silent.add(caller);
      if (silent.size() > Math.max(1, most / PARTS)) {
        over.add(first(ofTheBusiest(silent)));
        silent.removeAll(over);
      }
      if (silent.size() + idle.size() + asking.size() > most) {
        over.add(first(idle.isEmpty() ? asking : idle));
      }
    }
    over.forEach(old -> old.end.run());
  }

  /** Its first byte arrived. */
  synchronized void handshakes(Caller caller) {
    caller.handshaking = true;
  }

  /** It asked something. */
  synchronized void asks(Caller caller) {
    if (silent.remove(caller) || idle.remove(caller)) {
      asking.add(caller);
    }
  }

  /** It has its answer. */
  synchronized void answered(Caller caller) {
    if (asking.remove(caller)) {
      idle.add(caller);
    }
  }

  /** Its connection ended. */
  synchronized void left(Caller caller) {
    if (!silent.remove(caller) && !idle.remove(caller)) {
      asking.remove(caller);
    }
  }

  /** The largest group. */
  private static Set<Caller> ofTheBusiest(Set<Caller> callers) {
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
