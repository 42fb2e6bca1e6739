package io.countersign.device.internal.ledger;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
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
 * The pauses that a device has logged. Ended ones are kept for good, so that none can be replayed;
 * each took a quorum. Immutable.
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
   */
  public record Known(SignedPause signed, boolean ended, Set<String> requests) {}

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
  public Pauses with(SignedPause pause, boolean ended, List<String> requests) {
    Known before = find(pause.id()).orElse(new Known(pause, false, Set.of()));
    Set<String> all = new HashSet<>(before.requests());
    all.addAll(requests);
    Map<String, Known> next = new LinkedHashMap<>(known);
    next.put(pause.id(), new Known(pause, ended || before.ended(), Set.copyOf(all)));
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
   * @param approved the id of its batch or grant, or else its own
   * @throws RefusalException {@code request:paused}, {@code request:vetoed}
   */
  public void requireNone(SigningRequest request, Octets approved, Repair repair) {
    for (Known one : known.values()) {
      Pause pause = one.signed().pause();
      if (!pause.stops(request, repair)) {
        continue;
      }
      if (!one.ended()) {
        throw new RefusalException(Refusal.Code.NOT_READY, Pause.CHECK, pause.refusal());
      }
      if (one.requests().contains(approved.hex())) {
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
