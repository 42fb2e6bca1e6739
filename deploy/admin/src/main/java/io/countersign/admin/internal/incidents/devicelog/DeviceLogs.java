package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.incidents.audit.RequestSearch;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.deploy.client.Inbox;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds out from the signing devices' audit logs what they signed, for {@code audit signatures} and
 * {@code request list --signature}. The logs come as signed excerpts through the coordinator, which
 * is not trusted, and can be compared with its history of requests.
 *
 * @param keys those whose requests the caller may see
 * @param requester the caller, if it sees only its own requests; otherwise empty
 * @param distrusted the devices whose logs are not read, and which may have signed anything
 * @param stored logs by device; if there are any, the coordinator is not asked
 */
public record DeviceLogs(
    Ring ring,
    Records records,
    Source source,
    RequestSearch.History history,
    List<String> keys,
    String requester,
    Clock clock,
    Set<String> distrusted,
    Map<String, StoredLog> stored) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The history is read from this long before a period, because clocks differ. */
  private static final long HISTORY_MARGIN_SECONDS = 24 * 3600;

  /** Fetches one excerpt, unverified. */
  @FunctionalInterface
  public interface Source {
    LogExcerpt.Signed read(LogQuestion question) throws InterruptedException;

    /** Returns the nonce for the next question. Excerpts that are kept must have a known one. */
    default String nonce() {
      return newNonce();
    }

    /** Returns the reason for a missing excerpt in the words that the user reads. */
    default String explain(String problem) {
      return "the coordinator reports: " + problem;
    }
  }

  /** Supplies the ring's records, from record 0. */
  @FunctionalInterface
  public interface Records {
    List<String> all() throws IOException, InterruptedException;
  }

  /**
   * The requests for which a device used its share on a digest.
   *
   * @param reasons why the answer is not complete
   */
  public record Found(
      List<LoggedRequest> requests, boolean complete, List<String> reasons, List<Trust> trusts) {}

  /** Reads every device's log through the coordinator. */
  public DeviceLogs(
      Ring ring,
      Records records,
      Source source,
      RequestSearch.History history,
      List<String> keys,
      String requester,
      Clock clock) {
    this(ring, records, source, history, keys, requester, clock, Set.of(), Map.of());
  }

  public DeviceLogs distrusting(Set<String> devices) {
    Trust.requireDevices(ring, devices);
    return new DeviceLogs(ring, records, source, history, keys, requester, clock, devices, stored);
  }

  /**
   * Returns the logs in some directories, for all keys.
   *
   * @param firstRecord the file of record 0, with the later ones beside it
   */
  public static DeviceLogs inFolders(Ring ring, Path firstRecord, List<Path> folders)
      throws IOException {
    Map<String, StoredLog> stored = new TreeMap<>();
    for (Path folder : folders) {
      StoredLog log = StoredLog.of(ring, folder);
      if (stored.put(log.device(), log) != null) {
        throw new AdminException(
            AdminException.Reason.LOCAL,
            "two directories hold the log of " + log.device() + ": give only the later copy");
      }
    }
    return new DeviceLogs(
        ring,
        () -> texts(new RecordFiles(firstRecord), ring.sequence()),
        question -> LogExcerpt.Signed.none("not asked"),
        (query, limit, after) -> new HistoryPage(List.of(), ""),
        ring.keys().stream().map(Ring.KeySet::name).toList(),
        "",
        Clock.systemUTC(),
        Set.of(),
        stored);
  }

  private static List<String> texts(RecordFiles files, long last) throws IOException {
    List<String> texts = new ArrayList<>();
    for (long sequence = 0; sequence <= last; sequence++) {
      texts.add(files.text(sequence).orElseThrow());
    }
    return texts;
  }

  /** Returns a random nonce for a question. */
  public static String newNonce() {
    byte[] nonce = new byte[16];
    RANDOM.nextBytes(nonce);
    return Octets.of(nonce).hex();
  }

  boolean isOffline() {
    return !stored.isEmpty();
  }

  /** Returns the logs as a person sees them, or as a principal for whom the person acts. */
  public static DeviceLogs of(Approver person, Optional<String> principal) {
    Inbox inbox = principal.map(person.inbox()::actingFor).orElseGet(person::inbox);
    Ring ring = person.ring().snapshot();
    List<String> keys =
        ring.registrations(principal.orElse(person.principal())).stream()
            .flatMap(one -> one.keys().stream())
            .filter(key -> ring.key(key).isPresent())
            .distinct()
            .sorted()
            .toList();
    return new DeviceLogs(
        ring, person::records, inbox::deviceLog, inbox::history, keys, "", Clock.systemUTC());
  }

  /** Returns the logs as a requester sees them, with only its own requests. */
  public static DeviceLogs of(Session session) throws InterruptedException {
    RecordSync.refresh(session);
    Ring ring = session.ring().snapshot();
    return new DeviceLogs(
        ring,
        () -> RecordSync.texts(session),
        session.api()::deviceLog,
        session.api()::history,
        ring.keys().stream().map(Ring.KeySet::name).toList(),
        session.config().requester(),
        Clock.systemUTC());
  }

  /**
   * Searches the whole logs for up to four digests, in hex.
   *
   * @param key empty for all of the caller's
   */
  public Found find(String key, List<String> digests) throws IOException, InterruptedException {
    Optional<String> denied = denial(key, "");
    if (denied.isPresent()) {
      return new Found(List.of(), false, List.of(denied.get()), List.of());
    }
    Scope scope =
        new Scope(
            key.isEmpty() ? keys : List.of(key), requester, digests, 0, SigningRequest.LAST_SECOND);
    Reading reading = new Reading(this, scope);
    try (Merge merge = new Merge(scope, clock.instant(), reading)) {
      reading.into(merge);
      List<LoggedRequest> found = new ArrayList<>();
      merge.forEach(found::add);
      List<String> reasons = reading.reasons();
      return new Found(found, reasons.isEmpty(), reasons, reading.trusts());
    }
  }

  /**
   * Returns the scope for some filters; an empty name is no filter.
   *
   * @throws AdminException if the caller may not see those requests
   */
  public Scope scope(String key, String askedBy, long since, long until) {
    Optional<String> denied = denial(key, askedBy);
    if (denied.isPresent()) {
      throw new AdminException(AdminException.Reason.REFUSED, denied.get());
    }
    try {
      new HistoryQuery(Map.of("requester", askedBy)).requireKnownIn(ring);
    } catch (IllegalArgumentException e) {
      throw new AdminException(AdminException.Reason.LOCAL, String.valueOf(e.getMessage()));
    }
    return new Scope(
        key.isEmpty() ? keys : List.of(key),
        askedBy.isEmpty() ? requester : askedBy,
        List.of(),
        since,
        until);
  }

  private Optional<String> denial(String key, String askedBy) {
    if (keys.isEmpty()) {
      return Optional.of("this card approves for no key: use an approver's card");
    }
    if (!key.isEmpty() && !keys.contains(key)) {
      return Optional.of(
          "'%s' is not a key whose requests you may see: name one of %s"
              .formatted(Name.printable(key), String.join(", ", keys)));
    }
    return requester.isEmpty() || askedBy.isEmpty() || askedBy.equals(requester)
        ? Optional.empty()
        : Optional.of("a requester sees only its own requests: give an approver's --card");
  }

  /** Hands over each request of a scope, oldest first, compared with the coordinator's history. */
  public Summary compare(Scope scope, Listener listener, Consumer<LoggedRequest> reader)
      throws IOException, InterruptedException {
    Reading reading = new Reading(this, scope);
    try (Merge merge = new Merge(scope, clock.instant(), reading)) {
      reading.into(merge);
      if (!isOffline()) {
        // The history comes second, so that it has all that was logged. An open request is listed
        // by the time of its acceptance, which may be long before the period.
        readHistory(scope, "state", "open", listener, merge);
        readHistory(
            scope,
            "since",
            Long.toString(Math.max(0, scope.since() - HISTORY_MARGIN_SECONDS)),
            listener,
            merge);
      }
      Map<LoggedRequest.Result, Long> counts = new TreeMap<>();
      merge.forEach(reader.andThen(one -> counts.merge(one.result(), 1L, Long::sum)));
      return Summary.of(scope, counts, reading, !isOffline());
    }
  }

  /** Receives a request for which a device used its share. */
  @FunctionalInterface
  public interface UseReader {
    /**
     * @param couldSign false if the logs show that too few devices did so
     */
    void accept(LoggedRequest request, boolean couldSign);
  }

  /** Hands over each request of a scope, oldest first, without reading the history. */
  public Coverage cover(Scope scope, UseReader reader) throws IOException, InterruptedException {
    Reading reading = new Reading(this, scope);
    try (Merge merge = new Merge(scope, clock.instant(), reading)) {
      reading.into(merge);
      merge.forEach(one ->
          reader.accept(one, reading.couldSign(one.request().key(), one.devices(), one.time())));
      return reading.coverage();
    }
  }

  private void readHistory(Scope scope, String filter, String value, Listener listener, Merge merge)
      throws InterruptedException {
    String key = scope.keys().size() == 1 ? scope.keys().get(0) : "";
    HistoryQuery query =
        new HistoryQuery(Map.of("key", key, "requester", scope.requester(), filter, value));
    String _ =
        new RequestSearch(query, Long.MAX_VALUE, "", listener)
            .run(
                history,
                page -> {
                  try {
                    merge.add(page);
                    return true;
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                });
  }

  /** Returns true if the only coordinator was replaced, so its history is incomplete. */
  public boolean hasNewCoordinator() {
    List<Ring.Party> all = ring.inForce(Role.COORDINATOR);
    return all.size() == 1
        && ring.history(all.get(0).name()).stream().map(Ring.Party::serial).distinct().count() > 1;
  }
}
