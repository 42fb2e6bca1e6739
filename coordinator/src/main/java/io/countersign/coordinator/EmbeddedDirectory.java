package io.countersign.coordinator;

import io.countersign.coordinator.journal.JournalFile;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the embedded journal holds: of requests that ended only the last are looked into at a
 * coordinator's start, however many there are. Of very many the oldest are left to an archive
 * beside the journal, but for those that are valid still: what was refused, cancelled or signed
 * must not be accepted again. Thread: safe for concurrent use.
 */
public final class EmbeddedDirectory implements RequestDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedDirectory.class);

  /** How often a full journal is looked through for what may leave it. */
  private static final Duration AGAIN = Duration.ofMinutes(1);

  private final JournalFile journal;
  private final Clock clock;
  private final Bounds bounds;
  private final EventSerializer serializer = new EventSerializer();
  private final AtomicInteger uncounted;
  private final AtomicBoolean archiving = new AtomicBoolean();

  /** When it looked last for what may leave a full journal, in seconds since 1970. */
  private final AtomicLong looked = new AtomicLong();

  /**
   * How many requests that ended stay in a journal.
   *
   * @param most with so many the oldest may leave
   * @param kept so many of the last always stay
   * @param step they are counted at the first end, and after so many more
   * @param full with so many no more are taken: each needs some 300 octets of memory, and a start
   *     reads them all
   */
  record Bounds(int most, int kept, int step, int full) {
    static final Bounds DEFAULT = new Bounds(50_000, 10_000, 5_000, 400_000);
  }

  public EmbeddedDirectory(JournalFile journal, Clock clock) {
    this(journal, clock, Bounds.DEFAULT);
  }

  EmbeddedDirectory(JournalFile journal, Clock clock, Bounds bounds) {
    this.journal = journal;
    this.clock = clock;
    this.bounds = bounds;
    this.uncounted = new AtomicInteger(bounds.step() - 1);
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
      return Optional.empty();
    }
    long now = clock.instant().getEpochSecond();
    long last = looked.get();
    if (now > last + AGAIN.toSeconds() && looked.compareAndSet(last, now)) {
      startArchiving(); // Some may have expired, and none ends while none is taken.
    }
    return Optional.of(
        "the journal has "
            + journal.size()
            + " requests, most of them ended but valid still: let new ones be valid for less"
            + " time, or have PostgreSQL");
  }

  @Override
  public List<String> ended() {
    List<String> all = allEnded();
    return all.subList(Math.max(0, all.size() - Registry.LISTED_MAX), all.size());
  }

  private List<String> allEnded() {
    return journal.persistenceIds(PREFIX, EventSerializer::isEnding);
  }

  @Override
  public List<String> open() {
    return journal.persistenceIds(PREFIX, last -> !EventSerializer.isEnding(last));
  }

  @Override
  public void oneMoreEnded() {
    if (uncounted.incrementAndGet() >= bounds.step()) {
      startArchiving();
    }
  }

  private void startArchiving() {
    if (archiving.compareAndSet(false, true)) {
      uncounted.set(0);
      Thread thread = new Thread(this::archive, "request-archive");
      thread.setDaemon(true);
      thread.start();
    }
  }

  void archive() {
    try {
      Set<String> over = over();
      if (over.size() >= (bounds.most() - bounds.kept()) / 2) {
        journal
            .leaveOut(over)
            .ifPresent(
                archive ->
                    LOG.info(
                        "{} requests that ended long ago left the journal; they are in {}",
                        over.size(),
                        archive));
      }
    } catch (IOException e) {
      LOG.warn("The journal keeps all its requests, for they cannot be archived: {}", e.toString());
    } finally {
      archiving.set(false);
    }
  }

  /** What may leave; empty while there are few. */
  private Set<String> over() throws IOException {
    List<String> ended = allEnded();
    Set<String> over = new HashSet<>();
    if (ended.size() >= bounds.most()) {
      for (String id : ended.subList(0, ended.size() - bounds.kept())) {
        if (isExpired(id)) {
          over.add(id);
        }
      }
    }
    return over;
  }

  private boolean isExpired(String id) throws IOException {
    long latest = clock.instant().getEpochSecond() - SignedRequest.CLOCK_SKEW_SECONDS;
    AtomicBoolean expired = new AtomicBoolean();
    journal.first(
        id,
        (manifest, octets) ->
            expired.set(
                serializer.fromBinary(octets, manifest) instanceof RequestEvent.Accepted accepted
                    && SignedRequest.again(accepted.signedRequest()).notAfter() < latest));
    return expired.get();
  }
}
