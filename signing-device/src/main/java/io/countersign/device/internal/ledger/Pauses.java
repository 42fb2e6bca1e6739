package io.countersign.device.internal.ledger;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The pauses (signed orders to stop signing) that a device has logged, against which it checks each
 * request. Ended ones are kept forever, so that none can be replayed. One person cannot flood that
 * list, because each end takes a quorum. Immutable.
 *
 * @param known by id, oldest first
 * @param revocations the latest requests whose content was an OpenPGP revocation. A vote keeps no
 *     content. This list is not logged, so after a restart such a request needs another vote.
 */
public record Pauses(Map<String, Known> known, List<Octets> revocations) {
  static final Pauses NONE = new Pauses(Map.of(), List.of());

  private static final int REVOCATIONS_KEPT = 256;

  /**
   * One pause.
   *
   * @param requests the ids of the requests, batches and grants that its resumers ended
   * @param cutoff epoch seconds; 0 until the end. Older requests, batches and grants end without
   *     being listed, because the coordinator could hide them from the resumers.
   * @param kept the ids that all resumers exempted from the cutoff
   */
  public record Known(
      SignedPause signed, boolean ended, Set<String> requests, long cutoff, Set<String> kept) {
    static Known of(DeviceEvent.PauseNoted noted) {
      Optional<Resume> resume = noted.resume().map(Resume::read);
      return new Known(
          noted.pause(),
          resume.isPresent(),
          Set.copyOf(resume.map(Resume::end).orElse(List.of())),
          noted.cutoff(),
          Set.copyOf(resume.map(Resume::keep).orElse(List.of())));
    }

    private Known and(Known other) {
      if (!ended || !other.ended) {
        return ended ? this : other;
      }
      Set<String> byAny = new HashSet<>(requests);
      byAny.addAll(other.requests);
      Set<String> byAll = new HashSet<>(kept);
      byAll.retainAll(other.kept);
      return new Known(signed, true, Set.copyOf(byAny), cutoff, Set.copyOf(byAll));
    }

    private boolean ends(String id, SigningRequest approved) {
      return requests.contains(id) || (approved.notBefore() < cutoff && !kept.contains(id));
    }
  }

  public Optional<Known> find(String id) {
    return Optional.ofNullable(known.get(id));
  }

  public List<SignedPause> inForce() {
    return known.values().stream().filter(one -> !one.ended()).map(Known::signed).toList();
  }

  /**
   * Adds a pause or its end. An end is never undone, because a replay may repeat entries that its
   * snapshot covers.
   */
  public Pauses with(Known pause) {
    Map<String, Known> next = new LinkedHashMap<>(known);
    next.merge(pause.signed().id(), pause, Known::and);
    return new Pauses(Collections.unmodifiableMap(next), revocations);
  }

  public Pauses withRevocation(Octets request) {
    return new Pauses(
        known,
        Stream.concat(Stream.of(request), revocations.stream())
            .distinct()
            .limit(REVOCATIONS_KEPT)
            .toList());
  }

  /**
   * Requires that no pause stops a request, and that no resumer ended it.
   *
   * @param id the id of {@code approved}
   * @param approved its batch or grant, or else the request itself
   * @throws RefusalException {@code request:paused}, {@code request:vetoed}
   */
  public void requireNone(
      SigningRequest request, Octets id, SigningRequest approved, Repair repair) {
    for (Known one : known.values()) {
      Pause pause = one.signed().pause();
      if (!one.ended() && pause.stops(request, repair)) {
        throw new RefusalException(Refusal.Code.NOT_READY, Pause.CHECK, pause.refusal());
      }
      if (pause.mayEnd(approved, repair) && one.ends(id.hex(), approved)) {
        throw new RefusalException(
            Refusal.Code.EXPIRED,
            "request:vetoed",
            "its approvals were ended when "
                + pause.target()
                + " was resumed: submit a new request");
      }
    }
  }
}
