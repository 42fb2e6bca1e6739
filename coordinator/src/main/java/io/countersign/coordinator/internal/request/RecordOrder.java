package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a {@link LocalChange} may take the next record number, from the requests that
 * compete for it. Immutable, and rebuilt from the journal at each start.
 *
 * <p>Every record ends the other requests for its number. So without an order, the few people who
 * manage a class could end every change that revokes them. A local change therefore waits:
 *
 * <ul>
 *   <li>for {@link #TO_REQUEST} after the last one, so that an ordinary change can be requested;
 *   <li>for {@link #TO_BACK} after the last one while an ordinary change is open, so that a person
 *       can approve it;
 *   <li>while an ordinary change has a person's approval, for {@link #TO_FINISH} from the first
 *       such request for this number.
 * </ul>
 *
 * <p>Further requests extend none of these. A machine's approval does not count, because some
 * machines approve whatever is requested.
 *
 * @param read false until the journal's requests have been seen
 * @param lastLocal when the last local change was signed, in epoch seconds; 0 if none is known
 * @param sequence the record that {@code backedSince}, {@code rivals} and {@code attempted} follow
 * @param backedSince when the first ordinary change that a person approved was accepted; 0 if none
 * @param rivals the open ordinary changes, each with whether a person has approved it
 * @param attempted the digests of the local changes that devices may have voted for
 */
public record RecordOrder(
    boolean read,
    long lastLocal,
    long sequence,
    long backedSince,
    Map<Octets, Boolean> rivals,
    Set<String> attempted) {
  /** The order of a coordinator that has just started. */
  public static final RecordOrder UNREAD = new RecordOrder(false, 0, 0, 0, Map.of(), Set.of());

  /** The order without any other request. */
  public static final RecordOrder NONE = UNREAD.asRead();

  static final Duration TO_REQUEST = Duration.ofMinutes(1);
  static final Duration TO_BACK = Duration.ofHours(1);
  static final Duration TO_FINISH = Duration.ofDays(7);

  /**
   * How long a local change and its approvals must stay valid when devices are first asked. A vote
   * binds a device to the record, so a request that ended halfway would block every other change.
   */
  static final Duration TO_SIGN = Duration.ofMinutes(5);

  public RecordOrder {
    rivals = Map.copyOf(rivals);
    attempted = Set.copyOf(attempted);
  }

  public RecordOrder asRead() {
    return new RecordOrder(true, lastLocal, sequence, backedSince, rivals, attempted);
  }

  /** Returns the order with the latest state of a request for a record. */
  public RecordOrder with(RequestState stored, QuorumView quorumView) {
    Ring ring = quorumView.ring();
    SigningRequest request = stored.resolved().request();
    boolean same = ring.sequence() <= sequence;
    Map<Octets, Boolean> open = new HashMap<>(same ? rivals : Map.of());
    Set<String> voted = new HashSet<>(same ? attempted : Set.of());
    long since = same ? backedSince : 0;
    long last = lastLocal;
    Octets id = stored.resolved().id();
    if (stored.ending().orElse(null) instanceof RequestEvent.Signed signed) {
      // A signed ordinary change stays a rival until its record is applied.
      last = isLocal(stored, ring) ? Math.max(last, signed.at()) : last;
    } else if (isLocal(stored, ring)) {
      if (stored.attempts() > 0) {
        voted.add(request.digest());
      }
    } else if (!stored.isOpen()) {
      open.remove(id);
    } else if (ring.sequence() >= sequence && stored.resolved().whyOver(ring).isEmpty()) {
      boolean backed = quorumView.isApprovedByAPerson();
      open.put(id, backed);
      since = backed && since == 0 ? stored.accepted() : since;
    }
    return new RecordOrder(read, last, Math.max(sequence, ring.sequence()), since, open, voted);
  }

  /** Returns true for a local change that devices may have voted for, and that must be finished. */
  public static boolean isBinding(RequestState stored, Ring ring) {
    return stored.isOpen() && stored.attempts() > 0 && isLocal(stored, ring);
  }

  /** Returns why no device is asked to sign a request now, or empty if it need not wait. */
  Optional<String> whyHeld(RequestState stored, QuorumView quorumView, Instant now) {
    Ring ring = quorumView.ring();
    if (!stored.isOpen() || stored.attempts() > 0 || !isLocal(stored, ring)) {
      return Optional.empty();
    }
    if (!read) {
      return Optional.of("the coordinator is still reading the other changes");
    }
    SigningRequest request = stored.resolved().request();
    Instant end = quorumView.nextLapse().orElse(Instant.ofEpochSecond(request.notAfter()));
    if (end.isBefore(now.plus(TO_SIGN))) {
      return Optional.of(
          "a local change and its approvals must stay valid for %d more minutes: request or approve it again, with a longer validity"
              .formatted(TO_SIGN.toMinutes()));
    }
    boolean current = sequence == ring.sequence();
    if (current && attempted.contains(request.digest())) {
      return Optional.empty(); // Devices that voted for it may sign no other record.
    }
    Instant local = Instant.ofEpochSecond(lastLocal);
    Optional<String> rival =
        current
            ? behind(true, Instant.ofEpochSecond(backedSince).plus(TO_FINISH), now)
                .or(() -> behind(false, local.plus(TO_BACK), now))
            : Optional.empty();
    return rival.or(() ->
        Optional.of(local.plus(TO_REQUEST))
            .filter(now::isBefore)
            .map(until -> "it follows another local change, and so waits until " + until));
  }

  private Optional<String> behind(boolean onlyBacked, Instant until, Instant now) {
    return rivals.entrySet().stream()
        .filter(rival -> now.isBefore(until) && (rival.getValue() || !onlyBacked))
        .map(rival -> rival.getKey().hex())
        .sorted()
        .findFirst()
        .map(id ->
            "an ordinary change goes first, request %s, until %s at the latest: finish or cancel that, or use --not-local"
                .formatted(id, until));
  }

  private static boolean isLocal(RequestState stored, Ring ring) {
    return LocalChange.declared(ring, stored.resolved().request()).isPresent();
  }
}
