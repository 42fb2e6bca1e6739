package io.countersign.agent;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one agent: its cached and pending approvals, by request id. Cached
 * approvals are rebuilt from the audit log at a restart. Pending ones are lost, which is safe
 * because none was sent.
 *
 * @param cached the approvals already sent, oldest first, except for those in {@code recent}
 * @param recent the newest few, held apart so that adding one does not copy the whole cache
 * @param counted what counts against hourly limits, pending approvals included
 */
record AgentMemory(
    Map<Octets, CachedApproval> cached,
    Map<Octets, CachedApproval> recent,
    Map<Octets, PendingApproval> pending,
    HourlyCount counted) {
  /** {@code recent} holds at most 1/64 of the limit. */
  private static final int RECENT_PART = 64;

  AgentMemory {
    cached = Collections.unmodifiableMap(cached);
    recent = Collections.unmodifiableMap(recent);
    pending = Collections.unmodifiableMap(pending);
  }

  static AgentMemory of(Map<Octets, CachedApproval> cached) {
    return new AgentMemory(new LinkedHashMap<>(cached), Map.of(), Map.of(), HourlyCount.NONE);
  }

  AgentMemory withCounted(HourlyCount count) {
    return new AgentMemory(cached, recent, pending, count);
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
    return new AgentMemory(cached, recent, more, counted);
  }

  AgentMemory withoutPending(Octets request) {
    Map<Octets, PendingApproval> fewer = new LinkedHashMap<>(pending);
    fewer.remove(request);
    return new AgentMemory(cached, recent, fewer, counted);
  }

  /**
   * Caches an approval. When {@code recent} is full, merges it into the cache and evicts expired
   * and then the oldest approvals, so that the total never exceeds {@code most}.
   */
  AgentMemory withCached(Octets request, CachedApproval value, int most, long nowSeconds) {
    Map<Octets, CachedApproval> latest = new LinkedHashMap<>(recent);
    latest.put(request, value);
    if (latest.size() <= most / RECENT_PART) {
      return new AgentMemory(cached, latest, pending, counted);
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
    return new AgentMemory(more, Map.of(), pending, counted);
  }
}
