package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The in-memory index of requests: which exist, which are open and which have a running actor. Runs
 * on the guardian's thread.
 */
public final class RequestIndex {

  private static final Comparator<RequestView> NEWEST =
      Comparator.comparingLong(RequestView::accepted).reversed();

  /** An ended batch still holds its list, which counts as large from this size on. */
  private static final int LARGE_BYTES = 64 * 1024;

  /**
   * The most actors of such batches. Each entry's evidence needs the list, and would otherwise
   * replay the events of all entries.
   */
  private static final int LARGE_KEPT = 2;

  private final CoordinatorLimits limits;
  private final Set<Octets> known = new HashSet<>();
  private final Set<Octets> admitted = new HashSet<>();
  private final OpenRequests open;
  private final Map<Octets, RequestView> openViews = new HashMap<>();
  private final Map<Octets, RequestView> endedViews = new LinkedHashMap<>();
  private final Map<Octets, ActorRef<RequestCommand>> running = new HashMap<>();
  private final Set<Octets> endedRunning = new LinkedHashSet<>();
  private final Deque<Octets> endedLarge = new ArrayDeque<>();
  private final Deque<Octets> toRecover = new ArrayDeque<>();
  private final Deque<Octets> toRemember = new ArrayDeque<>();
  private final Set<Octets> recovering = new HashSet<>();

  /** Open requests that are not recovered yet, so their share of the quotas is unknown. */
  private final Set<Octets> unread = new HashSet<>();

  /** Ended requests that are not read yet and may be for a configuration record, oldest first. */
  private final Set<Octets> unreadChanges = new LinkedHashSet<>();

  /** The recently ended requests of the journal that are not read yet. */
  private final Set<Octets> unreadEnded = new HashSet<>();

  /** True if the journal is queried for requests that are not in this index. */
  private final boolean asksJournal;

  private RequestDirectory journal = List::of;

  /**
   * Creates an empty index.
   *
   * @param shared returns true if there is more than one unrevoked requester
   * @param asksJournal true if old ended requests can be forgotten, because the journal is queried
   *     for them
   */
  public RequestIndex(CoordinatorLimits limits, BooleanSupplier shared, boolean asksJournal) {
    this.limits = limits;
    this.asksJournal = asksJournal;
    this.open = new OpenRequests(limits, shared);
  }

  /** Queues the journal's requests for recovery. */
  void toRecover(RequestDirectory directory) {
    journal = directory;
    List<Octets> ended = requests(directory.ended());
    for (Octets id : requests(directory.open())) {
      if (known.add(id)) {
        toRecover.add(id);
        unread.add(id);
      }
    }
    for (Octets id : ended) {
      if (known.add(id)) {
        toRemember.add(id);
        unreadEnded.add(id);
        unreadChanges.add(id);
      }
    }
  }

  /** Returns the ended requests for which {@link #isRecovered} waits. */
  List<Octets> unreadChanges() {
    return List.copyOf(unreadChanges);
  }

  /** Reads these ended requests last, because none is for a configuration record. */
  void postpone(List<Octets> documents) {
    documents.forEach(unreadChanges::remove);
  }

  public RequestDirectory directory() {
    return journal;
  }

  /** Extracts the request ids from persistence ids, skipping those of other entities. */
  public static List<Octets> requests(Collection<String> persistenceIds) {
    return persistenceIds.stream()
        .filter(id -> id.matches("request\\|[0-9a-f]{64}"))
        .map(id -> Octets.ofHex(id.substring(RequestDirectory.PREFIX.length())))
        .toList();
  }

  /**
   * Returns the next requests to recover, within the limit on concurrent recoveries. Ended requests
   * come last, one at a time.
   */
  List<Octets> nextToRecover() {
    List<Octets> next = new ArrayList<>();
    while (toRecover.isEmpty()
        ? recovering.isEmpty() && !toRemember.isEmpty()
        : recovering.size() < limits.recoveries()) {
      Octets id = toRecover.isEmpty() ? nextEnded() : toRecover.remove();
      RequestView readEarly = endedViews.remove(id);
      if (readEarly != null) {
        endedViews.put(id, readEarly); // It must not be forgotten before older requests.
      }
      if (readEarly != null || running.containsKey(id)) {
        unreadChanges.remove(id);
      } else {
        recovering.add(id);
        next.add(id);
      }
    }
    return next;
  }

  /** A change that goes ahead of its turn also keeps its place in the queue. */
  private Octets nextEnded() {
    return unreadChanges.stream()
        .findFirst()
        .filter(change -> !change.equals(toRemember.peek()))
        .orElseGet(toRemember::remove);
  }

  /**
   * Notes that the journal has no events for a request.
   *
   * @return its actor, to be stopped, unless the request is being submitted right now
   */
  Optional<ActorRef<RequestCommand>> nothing(Octets id) {
    recovering.remove(id);
    setRead(id);
    if (admitted.contains(id) || isInJournal(id)) {
      return Optional.empty();
    }
    known.remove(id); // It may have been archived.
    endedViews.remove(id);
    return Optional.ofNullable(running.remove(id));
  }

  boolean isKnown(Octets id) {
    return known.contains(id) || isInJournal(id);
  }

  private boolean isInJournal(Octets id) {
    return journal.holds(RequestDirectory.PREFIX + id.hex());
  }

  /**
   * Returns why a request cannot be admitted, or empty if it can. Admin requests have reserved
   * places, so that a requester who exhausts the limits can still be revoked.
   */
  Optional<String> whyFull(SigningRequest request, long bytes) {
    boolean admin = isAdmin(request.key());
    boolean reserved = admin && unread.isEmpty() && open.hasAdminPlace(request.requester());
    Optional<String> full = reserved ? Optional.empty() : whyFull(request.requester(), bytes);
    return full.or(() -> journal.whyFull(request.requester(), admin));
  }

  private static boolean isAdmin(String key) {
    return key.equals(RingRecord.SWA);
  }

  Optional<String> whyFull(String requester, long bytes) {
    return unread.isEmpty()
        ? open.whyFull(requester, bytes)
        : Optional.of(unread.size() + " open requests are being read from the journal");
  }

  /** Counts a request as open even before it is stored. */
  void admit(Octets id, String requester, String key, long bytes) {
    known.add(id);
    admitted.add(id);
    open.put(id, requester, bytes, isAdmin(key));
  }

  public int open() {
    return open.size();
  }

  Optional<ActorRef<RequestCommand>> running(Octets id) {
    return Optional.ofNullable(running.get(id));
  }

  /** Returns the view of an open request. */
  Optional<RequestView> openView(Octets id) {
    return Optional.ofNullable(openViews.get(id));
  }

  /** Returns true until every open request of the journal is recovered. */
  public boolean isReading() {
    return !unread.isEmpty();
  }

  /**
   * Returns true once the journal's open requests and recent changes of the ring have been read.
   */
  public boolean isRecovered() {
    return !isReading() && unreadChanges.isEmpty();
  }

  /** Returns true for an open request of the journal that is not recovered yet. */
  boolean isUnread(Octets id) {
    return unread.contains(id);
  }

  /** Returns true once the journal's open and recently ended requests have all been read. */
  boolean hasReadAll() {
    return unread.isEmpty() && unreadEnded.isEmpty();
  }

  Collection<Octets> openIds() {
    return open.ids();
  }

  /** Returns the actors of requests with a running attempt. */
  List<ActorRef<RequestCommand>> attempting() {
    return openViews.entrySet().stream()
        .filter(entry -> !entry.getValue().signers().isEmpty())
        .flatMap(entry -> running(entry.getKey()).stream())
        .toList();
  }

  void started(Octets id, ActorRef<RequestCommand> actor) {
    running.put(id, actor);
  }

  /**
   * Updates the view of a request.
   *
   * @return actors of ended requests that are no longer kept in memory
   */
  List<ActorRef<RequestCommand>> seen(Octets id, RequestView view, long bytes) {
    known.add(id);
    setRead(id);
    boolean recovered = recovering.remove(id);
    admitted.remove(id);
    if (!view.over()) {
      open.put(id, view.requester(), bytes, isAdmin(view.key()));
      openViews.put(id, view);
      return List.of();
    }
    setClosed(id);
    journal.oneMoreEnded();
    endedViews.remove(id);
    endedViews.put(id, view);
    forgetOldest();
    endedRunning.remove(id);
    endedRunning.add(id);
    return retired(recovered ? Optional.of(id) : displacedBy(id, bytes));
  }

  /** Counts a large ended batch as kept, and returns the one that must make room for it. */
  private Optional<Octets> displacedBy(Octets id, long bytes) {
    if (bytes > LARGE_BYTES) {
      endedLarge.remove(id);
      endedLarge.add(id);
    }
    return endedLarge.size() > LARGE_KEPT
        ? Optional.of(endedLarge.remove()).filter(endedRunning::contains)
        : Optional.empty();
  }

  private List<ActorRef<RequestCommand>> retired(Optional<Octets> atOnce) {
    List<Octets> gone = new ArrayList<>();
    atOnce.ifPresent(gone::add);
    int over = endedRunning.size() - gone.size() - limits.endedKept();
    endedRunning.stream().limit(Math.max(0, over)).forEach(gone::add);
    List<ActorRef<RequestCommand>> actors = new ArrayList<>();
    for (Octets id : gone) {
      endedRunning.remove(id);
      ActorRef<RequestCommand> actor = running.remove(id);
      if (actor != null) {
        actors.add(actor);
      }
    }
    return actors;
  }

  private void forgetOldest() {
    if (endedViews.size() > Replies.LISTED_MAX) {
      Octets oldest = endedViews.keySet().iterator().next();
      endedViews.remove(oldest);
      if (asksJournal || isInJournal(oldest)) {
        known.remove(oldest);
      }
    }
  }

  /** Forgets a request that could not be stored. Its client is told to send it again. */
  void notStored(Octets id, ActorRef<RequestCommand> actor) {
    running.remove(id, actor);
    if (admitted.remove(id)) {
      setClosed(id);
      known.remove(id);
    }
  }

  /**
   * Removes an actor that stopped.
   *
   * @return true if it must be restarted: it was not told to stop, and the journal holds its
   *     request
   */
  boolean stopped(Octets id, ActorRef<RequestCommand> actor) {
    boolean current = actor.equals(running.get(id));
    if (current) {
      running.remove(id);
      endedRunning.remove(id);
    }
    recovering.remove(id);
    setRead(id);
    if (current && admitted.remove(id)) {
      // It was never stored or acknowledged, so its client will send it again.
      setClosed(id);
      known.remove(id);
      return false;
    }
    // Second case: it was resubmitted and stored before its old actor was told to stop.
    return current || (open.contains(id) && !running.containsKey(id));
  }

  /**
   * Returns up to {@code max} of a requester's requests, newest first. Ended ones are dropped
   * first.
   */
  public List<RequestView> views(String requester, int max) {
    Predicate<RequestView> own = view -> view.requester().equals(requester);
    return views(openViews.values().stream().filter(own).sorted(NEWEST), own, max);
  }

  /** Returns the open and the recently ended requests, newest first, in a stable order. */
  public List<RequestView> all() {
    return Stream.concat(openViews.values().stream(), endedViews.values().stream())
        .sorted(NEWEST.thenComparing(RequestView::id))
        .toList();
  }

  /**
   * Returns up to {@code max} requests that concern an approver, newest first. If there are more,
   * the longest-waiting are kept, since they could expire unseen. Requesters and keys take turns,
   * so that a flood from one hides no other.
   *
   * @param sight as from {@link RequestServices#sightOf}
   */
  public List<RequestView> inbox(BiPredicate<String, String> sight, int max) {
    Predicate<RequestView> concerns = view -> sight.test(view.key(), view.requester());
    Map<List<String>, Integer> taken = new HashMap<>();
    Map<Integer, List<RequestView>> turns = new TreeMap<>();
    for (RequestView view :
        openViews.values().stream().filter(concerns).sorted(NEWEST.reversed()).toList()) {
      int turn = taken.merge(List.of(view.requester(), view.key()), 1, Integer::sum);
      turns.computeIfAbsent(turn, _ -> new ArrayList<>()).add(view);
    }
    return views(turns.values().stream().flatMap(List::stream), concerns, max);
  }

  private List<RequestView> views(
      Stream<RequestView> waiting, Predicate<RequestView> kind, int max) {
    return Stream.concat(waiting, endedViews.values().stream().filter(kind).sorted(NEWEST))
        .limit(max)
        .sorted(NEWEST)
        .toList();
  }

  private void setRead(Octets id) {
    unread.remove(id);
    unreadEnded.remove(id);
    unreadChanges.remove(id);
  }

  private void setClosed(Octets id) {
    open.remove(id);
    openViews.remove(id);
  }
}
