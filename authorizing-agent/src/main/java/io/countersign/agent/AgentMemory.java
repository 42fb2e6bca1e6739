package io.countersign.agent;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one agent remembers: approvals given, oldest first, and approvals under way, each by request
 * id. Immutable. The approvals given are the fold over the node's log; those under way, signed or
 * not, are lost with the process, and nobody has seen them.
 *
 * @param cached approvals given, but for the latest
 * @param recent the latest, few, so that one more is cheap however many there are
 */
record AgentMemory(Map<Octets, CachedApproval> cached, Map<Octets, CachedApproval> recent, Map<Octets, PendingApproval> pending) {
  /** The latest are at most this part of all. */
  private static final int RECENT_PART = 64;

  AgentMemory {
    cached = Collections.unmodifiableMap(cached);
    recent = Collections.unmodifiableMap(recent);
    pending = Collections.unmodifiableMap(pending);
  }

  static AgentMemory of(Map<Octets, CachedApproval> cached) {
    return new AgentMemory(new LinkedHashMap<>(cached), Map.of(), Map.of());
  }

  @Nullable CachedApproval cached(Octets request) {
    CachedApproval latest = recent.get(request);
    return latest == null ? cached.get(request) : latest;
  }

  @Nullable PendingApproval pending(Octets request) {
    return pending.get(request);
  }

  AgentMemory withPending(Octets request, PendingApproval value) {
    Map<Octets, PendingApproval> more = new LinkedHashMap<>(pending);
    more.put(request, value);
    return new AgentMemory(cached, recent, more);
  }

  AgentMemory withoutPending(Octets request) {
    Map<Octets, PendingApproval> fewer = new LinkedHashMap<>(pending);
    fewer.remove(request);
    return new AgentMemory(cached, recent, fewer);
  }

  /**
   * Keeps one more, dropping now and then what has expired and the oldest, so that there are never
   * more than the bound.
   */
  AgentMemory withCached(Octets request, CachedApproval value, int most, long nowSeconds) {
    Map<Octets, CachedApproval> latest = new LinkedHashMap<>(recent);
    latest.put(request, value);
    if (latest.size() <= most / RECENT_PART) {
      return new AgentMemory(cached, latest, pending);
    }
    Map<Octets, CachedApproval> more = new LinkedHashMap<>(cached);
    more.values().removeIf(old -> old.expires() < nowSeconds);
    more.keySet().removeAll(latest.keySet());
    more.putAll(latest);
    var oldest = more.entrySet().iterator();
    while (more.size() > most - most / RECENT_PART) {
      oldest.next();
      oldest.remove();
    }
    return new AgentMemory(more, Map.of(), pending);
  }
}
