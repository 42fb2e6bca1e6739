package io.countersign.coordinator;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.retention.Archiver;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link RequestDirectory} of the embedded journal, which also keeps that journal bounded.
 * Thread-safe.
 *
 * <p>Only the most recent ended requests are loaded at startup. When there are very many, the
 * oldest move to an archive beside the journal. Those still within their validity stay, because a
 * refused, cancelled or signed request must not be accepted again; a revoked requester's can always
 * be archived. If there are several requesters, each leaves a quarter of the journal to the others.
 */
public final class EmbeddedDirectory implements RequestDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedDirectory.class);

  /** Minimum interval between archiving scans of a full journal. */
  private static final Duration AGAIN = Duration.ofMinutes(1);

  private static final CBORMapper CBOR = new CBORMapper();
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String NEXT_STEP =
      " ended but still valid: give new requests a shorter validity, revoke a requester who"
          + " floods the journal, or use PostgreSQL";

  /** Admin requests accepted per hour from a requester who has no room in the journal. */
  private static final int ADMIN_PER_HOUR = 60;

  private final JournalFile journal;
  private final EmbeddedArchiver archiver;
  private final Optional<Ring> ring;
  private final Clock clock;
  private final Bounds bounds;
  private final AtomicInteger uncounted;
  private final AtomicBoolean archiving = new AtomicBoolean();

  /** Time of the last archiving scan of a full journal, in seconds since 1970. */
  private final AtomicLong looked = new AtomicLong();

  /** Number of old ended requests that cannot be archived, by requester, as of the last scan. */
  private volatile Map<String, Integer> held = Map.of();

  /** Number of ended requests from the last scan to the next. */
  private volatile int step;

  private volatile Supplier<Optional<String>> lackOfRoom = Optional::empty;

  private final Map<String, Integer> adminThisHour = new HashMap<>();
  private Instant hourEnds = Instant.MIN;

  /**
   * Limits on the ended requests in a journal.
   *
   * @param most archiving starts at this many
   * @param kept this many of the newest always stay
   * @param step a scan runs after the first request ends, and again after at least this many
   * @param full new requests are refused at this many: each takes about 300 bytes of memory, and
   *     startup reads them all
   */
  record Bounds(int most, int kept, int step, int full) {
    static final Bounds DEFAULT = new Bounds(50_000, 10_000, 5_000, 400_000);

    private static final int READS_PER_REQUEST = 8;

    /** Returns the number of old requests at which one requester of several is refused. */
    int share() {
      return full / 4 * 3;
    }

    /**
     * Returns the ended requests until the next scan, which reads those that stayed again. Only a
     * scan notices that a requester has reached its share, so none is put off beyond that point.
     *
     * @param stayed the number of each requester
     */
    int stepAfter(Collection<Integer> stayed) {
      int wanted = stayed.stream().mapToInt(Integer::intValue).sum() / READS_PER_REQUEST;
      int room = share() - stayed.stream().mapToInt(Integer::intValue).max().orElse(0);
      return Math.max(step, room > 0 ? Math.min(wanted, room) : wanted);
    }
  }

  /** Creates a directory without a ring, so with no quota per requester and no revocations. */
  public EmbeddedDirectory(JournalFile journal, Clock clock) {
    this(journal, clock, Optional.empty(), Bounds.DEFAULT);
  }

  /**
   * Creates a directory with a quota per requester.
   *
   * @param ring lists the requesters and their revocations
   */
  public EmbeddedDirectory(JournalFile journal, Clock clock, Ring ring) {
    this(journal, clock, Optional.of(ring), Bounds.DEFAULT);
  }

  EmbeddedDirectory(JournalFile journal, Clock clock, Optional<Ring> ring, Bounds bounds) {
    this.ring = ring;
    this.journal = journal;
    this.archiver = new EmbeddedArchiver(journal);
    this.clock = clock;
    this.bounds = bounds;
    this.step = bounds.step();
    this.uncounted = new AtomicInteger(bounds.step() - 1);
  }

  /** Returns the journal's archiver, to move requests by age. Its type is internal. */
  public Archiver archiver() {
    return archiver;
  }

  /** Makes the journal count as full whenever the supplier gives a reason. */
  public void refuseWhile(Supplier<Optional<String>> reason) {
    lackOfRoom = reason;
  }

  @Override
  public boolean holds(String persistenceId) {
    return journal.holds(persistenceId);
  }

  @Override
  public List<String> startingWith(String start, int limit) {
    return journal.persistenceIds(start, last -> true).stream().limit(limit).toList();
  }

  @Override
  public Optional<String> whyFull() {
    if (journal.size() < bounds.full()) {
      return lackOfRoom.get();
    }
    lookAgain();
    return Optional.of("the journal has " + journal.size() + " requests, most of them" + NEXT_STEP);
  }

  @Override
  public Optional<String> whyFull(String requester, boolean admin) {
    Optional<String> full = whyFull().or(() -> whyOverShare(requester));
    return full.isPresent() && admin && takeAdminPlace(requester) ? Optional.empty() : full;
  }

  private Optional<String> whyOverShare(String requester) {
    int count = held.getOrDefault(requester, 0);
    if (count < bounds.share() || ring.filter(r -> r.submitters().size() > 1).isEmpty()) {
      return Optional.empty();
    }
    lookAgain();
    return Optional.of("the journal has " + count + " requests of " + requester + NEXT_STEP);
  }

  private synchronized boolean takeAdminPlace(String requester) {
    Instant now = clock.instant();
    if (now.isAfter(hourEnds) || hourEnds.isAfter(now.plus(HOUR))) {
      hourEnds = now.plus(HOUR);
      adminThisHour.clear();
    }
    return adminThisHour.merge(requester, 1, Integer::sum) <= ADMIN_PER_HOUR;
  }

  /**
   * Rescans a full journal. No request ends to trigger a scan, but some may have expired or been
   * revoked.
   */
  private void lookAgain() {
    long now = clock.instant().getEpochSecond();
    long last = looked.get();
    if (now > last + AGAIN.toSeconds() && looked.compareAndSet(last, now)) {
      startArchiving();
    }
  }

  @Override
  public List<String> ended() {
    List<String> all = allEnded();
    return all.subList(Math.max(0, all.size() - Replies.LISTED_MAX), all.size());
  }

  @Override
  public boolean mayChangeRing(String persistenceId) {
    try {
      return request(persistenceId)
          .map(one -> RequestKind.of(one) == RequestKind.ADMIN)
          .orElse(true);
    } catch (IOException e) {
      return true; // Loading the request reports the damage.
    }
  }

  private List<String> allEnded() {
    return journal.persistenceIds(PREFIX, EventSerializer::isLast);
  }

  @Override
  public List<String> open() {
    return journal.persistenceIds(PREFIX, last -> !EventSerializer.isLast(last));
  }

  @Override
  public void oneMoreEnded() {
    if (uncounted.incrementAndGet() >= step) {
      startArchiving();
    }
  }

  private void startArchiving() {
    if (archiving.compareAndSet(false, true)) {
      uncounted.set(0);
      DaemonThreads.start("request-archive", this::archive);
    }
  }

  void archive() {
    try {
      List<String> over = over();
      boolean full = journal.size() >= bounds.full();
      if (over.size() >= (full ? bounds.step() : (bounds.most() - bounds.kept()) / 2)) {
        archiver.move(over);
      }
    } catch (IOException e) {
      LOG.warn("Cannot archive old requests, so they stay in the journal: {}", e.toString());
    } finally {
      archiving.set(false);
    }
  }

  /**
   * Returns the requests that can be archived, or none while there are few. Counts the rest by
   * requester.
   */
  private List<String> over() throws IOException {
    List<String> ended = allEnded();
    List<String> over = new ArrayList<>();
    Map<String, Integer> staying = new HashMap<>();
    if (ended.size() >= bounds.most()) {
      for (String id : ended.subList(0, ended.size() - bounds.kept())) {
        Optional<SigningRequest> request = request(id);
        if (request.filter(this::cannotReturn).isPresent()) {
          over.add(id);
        } else {
          request.ifPresent(r -> staying.merge(r.requester(), 1, Integer::sum));
        }
      }
    }
    held = Map.copyOf(staying);
    step = bounds.stepAfter(staying.values());
    return over;
  }

  /** Returns true if resubmitting the request would be refused. Revocation is permanent. */
  private boolean cannotReturn(SigningRequest request) {
    return request.notAfter() < clock.instant().getEpochSecond() - SignedRequest.CLOCK_SKEW_SECONDS
        || ring.filter(r -> r.revokes(request.requester())).isPresent();
  }

  private Optional<SigningRequest> request(String id) throws IOException {
    AtomicReference<byte[]> first = new AtomicReference<>();
    journal.first(id, (manifest, bytes) -> first.set(bytes));
    byte[] accepted = first.get();
    // Reads the one field directly: the event serializer needs an actor system.
    return accepted == null
        ? Optional.empty()
        : Optional.ofNullable(CBOR.readTree(accepted).path("signedRequest").textValue())
            .map(SignedRequest::again);
  }
}
