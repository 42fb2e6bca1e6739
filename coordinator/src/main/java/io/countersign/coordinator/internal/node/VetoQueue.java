package io.countersign.coordinator.internal.node;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The vetoes that devices have not confirmed yet. A veto is dropped once devices would reject it,
 * as when its request has expired: each rejection counts towards a lock-out. Not thread-safe.
 */
final class VetoQueue {
  private static final int PENDING_MAX = 10_000;
  private static final int PER_ROUND = 16;

  /** In the order in which they are next sent. */
  private final Map<Octets, Entry> pending = new LinkedHashMap<>();

  /** The requests whose vetoes have not had a turn. */
  private final Set<Octets> unsent = new HashSet<>();

  private record Entry(DeviceProtocol.Veto veto, Set<String> devices) {}

  /**
   * Adds a veto. That of a person replaces the requester's own end, for which devices may have no
   * room, and is taken even if requesters have filled the queue.
   *
   * @return false if the queue is full
   */
  boolean add(DeviceProtocol.Veto veto, List<String> devices) {
    Entry known = pending.get(veto.request());
    boolean ofPerson = !MandateEnd.isOne(veto.dissent());
    if (known == null && pending.size() >= (ofPerson ? 2 : 1) * PENDING_MAX) {
      return false;
    }
    if (known == null || (ofPerson && MandateEnd.isOne(known.veto().dissent()))) {
      pending.put(veto.request(), new Entry(veto, new TreeSet<>(devices)));
      unsent.add(veto.request());
    }
    return true;
  }

  /** Returns the veto of a request that still waits for a device. */
  Optional<DeviceProtocol.Veto> waiting(Octets request) {
    return Optional.ofNullable(pending.get(request)).map(Entry::veto);
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Notes a device's final answer. */
  void answered(Octets request, String device) {
    Entry entry = pending.get(request);
    if (entry != null && entry.devices().remove(device) && entry.devices().isEmpty()) {
      pending.remove(request);
      unsent.remove(request);
    }
  }

  /** Returns the next few messages, for the devices that are ready. Vetoes take turns. */
  List<SecureChannel.Send> round(Ring ring, Instant now, Predicate<String> ready) {
    return turns(pending.values().stream().limit(PER_ROUND).toList(), ring, now, ready);
  }

  /** Returns the messages of a new veto, which does not wait behind those that are repeated. */
  List<SecureChannel.Send> first(Octets request, Ring ring, Instant now, Predicate<String> ready) {
    Entry entry = pending.get(request);
    return entry != null && unsent.contains(request)
        ? turns(List.of(entry), ring, now, ready)
        : List.of();
  }

  private List<SecureChannel.Send> turns(
      List<Entry> entries, Ring ring, Instant now, Predicate<String> ready) {
    List<SecureChannel.Send> sends = new ArrayList<>();
    for (Entry entry : entries) {
      unsent.remove(entry.veto().request());
      pending.remove(entry.veto().request());
      entry.devices().removeIf(ring::revokes);
      if (!entry.devices().isEmpty() && stands(entry.veto(), ring, now)) {
        pending.put(entry.veto().request(), entry);
        entry.devices().stream()
            .filter(ready)
            .forEach(device -> sends.add(new SecureChannel.Send(device, entry.veto())));
      }
    }
    return sends;
  }

  private static boolean stands(DeviceProtocol.Veto veto, Ring ring, Instant now) {
    try {
      SignedRequest request = SignedRequest.verified(veto.signedRequest(), ring);
      request.requireValidAt(now);
      if (MandateEnd.isOne(veto.dissent())) {
        MandateEnd.verify(veto.dissent(), request, ring);
        return true;
      }
      return SignedDissent.verified(veto.dissent(), request, ring, now)
          .vetoes(request.request(), ring);
    } catch (EvidenceException e) {
      return false;
    }
  }
}
