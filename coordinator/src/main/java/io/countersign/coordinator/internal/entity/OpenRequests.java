package io.countersign.coordinator.internal.entity;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Quotas on open requests and the size of their documents, in total and per requester, so that one
 * of several requesters cannot monopolize the coordinator. A few extra places are reserved for each
 * requester's admin requests. Runs on the guardian's thread.
 */
public final class OpenRequests {
  /** Each requester's quota is the total limit divided by this. */
  private static final int PARTS = 4;

  /** Admin requests that one requester may have open however many other requests are. */
  private static final int ADMIN_PLACES = 4;

  /** The most by which admin requests may exceed the limit of open requests. */
  public static final int ADMIN_PLACES_IN_ALL = 256;

  private final CoordinatorLimits limits;
  private final BooleanSupplier shared;
  private final Map<Octets, String> adminRequesters = new HashMap<>();
  private final Map<Octets, Entry> entries = new HashMap<>();
  private final Map<String, Sum> byRequester = new HashMap<>();
  private Sum all = Sum.NONE;

  private record Entry(String requester, long bytes) {}

  private record Sum(int requests, long bytes) {
    static final Sum NONE = new Sum(0, 0);

    Sum with(long more) {
      return new Sum(requests + 1, bytes + more);
    }

    Sum without(long less) {
      return new Sum(requests - 1, bytes - less);
    }
  }

  /**
   * Creates empty quotas.
   *
   * @param shared returns true if there is more than one unrevoked requester
   */
  OpenRequests(CoordinatorLimits limits, BooleanSupplier shared) {
    this.limits = limits;
    this.shared = shared;
  }

  /** Returns why this requester cannot open another request, or empty if they can. */
  Optional<String> whyFull(String requester, long bytes) {
    Optional<String> full =
        whyFull("", all, bytes, limits.openRequests(), limits.openContentOctets());
    if (full.isPresent() || !shared.getAsBoolean()) {
      return full;
    }
    long oneDocument = Math.min(limits.openContentOctets(), Wire.MAX_CONTENT);
    return whyFull(
        " of " + requester,
        byRequester.getOrDefault(requester, Sum.NONE),
        bytes,
        Math.max(1, limits.openRequests() / PARTS),
        Math.max(oneDocument, limits.openContentOctets() / PARTS));
  }

  private static Optional<String> whyFull(
      String whose, Sum sum, long bytes, int mostRequests, long mostBytes) {
    if (sum.requests >= mostRequests) {
      return Optional.of(sum.requests + " requests" + whose + " are open, at most " + mostRequests);
    }
    if (sum.bytes + bytes > mostBytes) {
      return Optional.of(
          "documents of open requests"
              + whose
              + " take "
              + sum.bytes
              + " bytes, at most "
              + mostBytes);
    }
    return Optional.empty();
  }

  /** Returns true if one of the places reserved for this requester's admin requests is free. */
  boolean hasAdminPlace(String requester) {
    return size() - ADMIN_PLACES_IN_ALL < limits.openRequests()
        && Collections.frequency(adminRequesters.values(), requester) < ADMIN_PLACES;
  }

  void put(Octets id, String requester, long bytes, boolean admin) {
    remove(id);
    if (admin) {
      adminRequesters.put(id, requester);
    }
    entries.put(id, new Entry(requester, bytes));
    all = all.with(bytes);
    byRequester.put(requester, byRequester.getOrDefault(requester, Sum.NONE).with(bytes));
  }

  void remove(Octets id) {
    Entry entry = entries.remove(id);
    if (entry == null) {
      return;
    }
    adminRequesters.remove(id);
    all = all.without(entry.bytes);
    Sum left = byRequester.getOrDefault(entry.requester, Sum.NONE).without(entry.bytes);
    if (left.requests <= 0) {
      byRequester.remove(entry.requester);
    } else {
      byRequester.put(entry.requester, left);
    }
  }

  public boolean contains(Octets id) {
    return entries.containsKey(id);
  }

  public int size() {
    return entries.size();
  }

  Collection<Octets> ids() {
    return List.copyOf(entries.keySet());
  }
}
