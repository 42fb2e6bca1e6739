package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Drafts an automatic record, and has it signed and applied. A device that gave a partial signature
 * signs no other record of that number. So the same document is requested again, also after a
 * restart, and one of the devices' {@link Promises} comes before a new draft.
 *
 * <p>A record is given up if its request fails and a device has refused it for good. Nothing is
 * then requested until its votes have lapsed, nor while {@link Proposals} go first.
 *
 * <p>Devices refuse a record or request that was dated while this coordinator's clock was wrong.
 * Once the clock is set, it is replaced, so that the order does not wait for that date.
 */
final class RecordSigning {
  /** Validity of one request, and so the longest that a vote for it blocks other records. */
  static final Duration VALIDITY = Duration.ofMinutes(10);

  private static final String ABANDONED = "automatic-record-abandoned";
  private static final Duration REPEAT = Duration.ofSeconds(2);

  /** An automatic record on its way, with the state of its requests. */
  private static final class Draft {
    private final long sequence;
    private final Octets document;
    private final long issued;
    private final Map<String, RequestView> open = new TreeMap<>();
    private @Nullable SignedRequest unconfirmed;
    private @Nullable String signed;
    private Instant next = Instant.MIN;
    private int failures;
    private String refusal = "";

    Draft(long sequence, Octets document) {
      this.sequence = sequence;
      this.document = document;
      String input = new String(document.toByteArray(), StandardCharsets.US_ASCII);
      byte[] payload = Base64.getUrlDecoder().decode(input.substring(input.indexOf('.') + 1));
      this.issued = Json.readIgnoringUnknown("ring-record", payload, Dated.class).issued();
    }

    /** Returns true if a device with this coordinator's time would refuse the record's date. */
    boolean isPostdated(Turn turn) {
      long latest = turn.wallClock().getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS;
      return issued > Math.max(latest, turn.ring().record().issued());
    }
  }

  private record Dated(long issued) {}

  private final String coordinator;
  private final Jws.Signer identity;

  private final Proposals proposals;
  private final Promises promises;

  /** The digests of the documents that were given up for number {@link #heldSequence}. */
  private final Set<Octets> abandoned = new HashSet<>();

  private long heldSequence;

  /** The end of their votes, in epoch seconds. */
  private long heldUntil;

  private @Nullable Draft draft;

  /** True if a device refused the last of them for good, so that people may have to act. */
  private boolean yielding;

  private boolean drafting;
  private int failedDrafts;
  private Instant draftNotBefore = Instant.MIN;

  RecordSigning(String coordinator, Jws.Signer identity, Promises promises, Proposals proposals) {
    this.proposals = proposals;
    this.promises = promises;
    this.coordinator = coordinator;
    this.identity = identity;
  }

  /** Returns the devices' failed checks if the record is given up now, and otherwise none. */
  List<String> on(Turn turn, CustodyInput.RecordRequested changed) {
    RequestState state = changed.state();
    RequestView view = changed.view();
    if (!AutomaticRecord.isDeclared(turn.ring(), state.resolved().request())) {
      proposals.on(turn, view, state.isOpen());
      return List.of();
    }
    // A standby may read requests before it has the records that precede them.
    long sequence = Long.parseLong(view.name().split("-", -1)[1]);
    if (sequence <= turn.ring().sequence() || (draft != null && sequence < draft.sequence)) {
      return List.of();
    }
    Octets document = state.resolved().content().orElseThrow();
    Optional<String> signed = state.signature().flatMap(state::ringRecord);
    boolean superseded =
        draft == null
            ? abandoned.contains(document.sha256())
            : draft.sequence == sequence && !draft.document.equals(document);
    if (superseded && !state.isOpen() && signed.isEmpty()) {
      return List.of();
    }
    Draft known =
        draft != null && draft.document.equals(document) ? draft : new Draft(sequence, document);
    if (signed.isEmpty() && known.isPostdated(turn)) {
      return List.of();
    }
    draft = known;
    if (known.unconfirmed != null && known.unconfirmed.id().equals(state.resolved().id())) {
      known.unconfirmed = null;
    }
    if (state.isOpen()) {
      known.open.put(view.id(), view);
      return List.of();
    }
    boolean wasOpen = known.open.remove(view.id()) != null;
    if (signed.isPresent()) {
      known.signed = signed.get();
      known.next = turn.now().plus(REPEAT); // The request has just offered it.
      return List.of();
    }
    boolean refused = view.state().equals(RequestView.REFUSED);
    known.refusal = refused ? view.reason() : "";
    known.failures += (wasOpen && refused) || known.failures == 0 ? 1 : 0;
    known.next = turn.pauseAfter(known.failures);
    return known.open.isEmpty() && known.signed == null ? failed(turn, known, state) : List.of();
  }

  private List<String> failed(Turn turn, Draft known, RequestState state) {
    promises.askAgain();
    List<String> checks =
        state.excluded().values().stream()
            .map(RequestEvent.Exclusion::check)
            .filter(AutomaticRecord.LASTING_REFUSALS::contains)
            .distinct()
            .sorted()
            .toList();
    if (checks.isEmpty() && !promises.hasOtherThan(known.document)) {
      return checks;
    }
    if (heldSequence != known.sequence) {
      abandoned.clear();
    }
    abandoned.add(known.document.sha256());
    heldSequence = known.sequence;
    heldUntil = Math.max(heldUntil, state.resolved().request().notAfter());
    yielding = !checks.isEmpty();
    draft = null;
    String reason = yielding ? String.join(", ", checks) : "record:other";
    turn.log(ABANDONED, Map.of("sequence", known.sequence, "reason", reason));
    return checks;
  }

  /** Returns true while no record may be requested, because one was given up. */
  boolean isHeld(Turn turn) {
    return heldSequence > turn.ring().sequence()
        && (turn.wallClock().getEpochSecond() <= heldUntil
            || (yielding
                && proposals.whyWaiting(turn, Instant.ofEpochSecond(heldUntil)).isPresent()));
  }

  void on(Turn turn, CustodyInput.Drafted drafted) {
    drafting = false;
    if (drafted.document().isEmpty()) {
      draftNotBefore = turn.pauseAfter(++failedDrafts);
      turn.log("automatic-record-refused", Map.of("reason", drafted.problem()));
    } else if (draft == null) {
      failedDrafts = 0;
      draft = new Draft(drafted.sequence(), drafted.document().get());
    }
  }

  /** Drops a draft whose number is taken, and repeats what is due for any other. */
  void settle(Turn turn) {
    if (draft != null && draft.sequence <= turn.ring().sequence()) {
      draft = null;
    }
    if (draft != null && draft.signed == null && draft.isPostdated(turn)) {
      turn.log(ABANDONED, Map.of("sequence", draft.sequence, "reason", ProposedRecord.DATE));
      draft = null;
    }
    if (draft == null && !isHeld(turn)) {
      draft =
          promises
              .next()
              .map(one -> new Draft(turn.ring().sequence() + 1, one))
              .filter(one -> !one.isPostdated(turn))
              .orElse(null);
    }
    Draft current = draft;
    if (current == null || turn.now().isBefore(current.next)) {
      return;
    }
    if (current.signed != null) {
      turn.effect(new CustodyEffect.Apply(current.signed));
    } else if (current.open.values().stream().noneMatch(v -> isValid(turn, v.notAfter()))) {
      SignedRequest request = current.unconfirmed;
      if (request == null || !isValid(turn, request.request().notAfter())) {
        byte[] document = current.document.toByteArray();
        request =
            AutomaticDrafts.request(
                turn.ring(), document, coordinator, identity, turn.wallClock(), VALIDITY);
        current.unconfirmed = request;
      }
      turn.effect(new CustodyEffect.Submit(request, current.document));
    }
    current.next = turn.now().plus(REPEAT);
  }

  /** Returns true if an automatic record's request with this end is valid by the wall clock. */
  private static boolean isValid(Turn turn, long notAfter) {
    long left = notAfter - turn.wallClock().getEpochSecond();
    return left >= 0 && left <= VALIDITY.toSeconds() + SignedRequest.CLOCK_SKEW_SECONDS;
  }

  /** Starts to draft the next record, unless one is on its way. */
  void begin(Turn turn, List<AutomaticDrafts.Commit> commits, List<String> departures) {
    if (isBusy() || isHeld(turn) || turn.now().isBefore(draftNotBefore)) {
      return;
    }
    drafting = true;
    Ring ring = turn.ring();
    Instant now = turn.wallClock();
    turn.effect(new CustodyEffect.Compute(() -> drafted(ring, commits, departures, now)));
  }

  /** Leaves out commits from the end until the record is valid: it may be too large. */
  private CustodyInput drafted(
      Ring ring, List<AutomaticDrafts.Commit> commits, List<String> departures, Instant now) {
    List<Octets> orders = commits.stream().map(commit -> commit.order().id()).toList();
    long sequence = ring.sequence() + 1;
    try {
      byte[] document =
          AutomaticDrafts.draft(ring, commits, departures, coordinator, identity, now)
              .unsigned()
              .octets();
      return new CustodyInput.Drafted(sequence, orders, Optional.of(Octets.of(document)), "");
    } catch (RuntimeException e) { // Without an answer, the driver would wait for ever.
      if (!commits.isEmpty() && !departures.isEmpty()) {
        return drafted(ring, commits, List.of(), now);
      }
      return commits.size() > 1
          ? drafted(ring, commits.subList(0, commits.size() - 1), departures, now)
          : new CustodyInput.Drafted(
              sequence, orders, Optional.empty(), String.valueOf(e.getMessage()));
    }
  }

  boolean isBusy() {
    return drafting || draft != null;
  }

  /** Describes the record that is on its way. */
  OrderViews.Stage stage(Turn turn) {
    Draft current = draft;
    if (current == null || current.signed != null) {
      return new OrderViews.Stage(CustodyView.COMMITTING, List.of(), false, "");
    }
    String note = "the admin key signs record " + current.sequence;
    Optional<RequestView> stuck =
        current.open.values().stream().filter(v -> !v.canSucceed()).findFirst();
    if (stuck.isEmpty() && current.refusal.isEmpty()) {
      return new OrderViews.Stage(CustodyView.COMMITTING, List.of(), false, note);
    }
    List<String> signers = AutomaticRecord.signers(turn.ring());
    // A leaving device comes first, because revoking a new holder cancels the order.
    List<String> leaving = turn.ring().policy().custody().leaving();
    List<String> lost =
        signers.stream()
            .filter(device -> turn.hasLostLock(device, RingRecord.SWA))
            .sorted(Comparator.comparing(device -> !leaving.contains(device)))
            .toList();
    if (!lost.isEmpty() && signers.size() - lost.size() < turn.ring().swa().record().threshold()) {
      return new OrderViews.Stage(
          CustodyView.COMMITTING,
          lost.stream()
              .map(device -> new CustodyView.Wait(device, "no-share", "its lock is lost"))
              .toList(),
          true,
          "only %s may sign record %d, until one is revoked: if every key can spare %s, run 'countersign member revoke %s'"
              .formatted(String.join(", ", signers), current.sequence, lost.get(0), lost.get(0)));
    }
    boolean locked = turn.ring().policy().custody().isLocked(RingRecord.SWA);
    List<CustodyView.Wait> waits =
        stuck.stream()
            .flatMap(view -> view.devices().down().stream())
            .map(device -> turn.absence(device).orElseGet(() -> unable(turn, device, locked)))
            .toList();
    return new OrderViews.Stage(
        CustodyView.COMMITTING,
        waits,
        stuck.isEmpty() || !waits.stream().allMatch(OrderViews::isPassing),
        note + ": " + stuck.map(RequestView::missing).orElse(current.refusal));
  }

  private static CustodyView.Wait unable(Turn turn, String device, boolean locked) {
    return locked
        ? turn.locked(device, RingRecord.SWA)
        : new CustodyView.Wait(device, "no-share", "see 'countersign status'");
  }
}
