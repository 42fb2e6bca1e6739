package io.countersign.coordinator.internal.ca;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.countersign.coordinator.internal.ca.DeviceCopies.State;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.CopyStanding;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Replicates the CA database's certificates and chains to the signing devices, and restores from
 * them what the database has lost. The key's signature proves a certificate, so one device suffices
 * to return it. Anybody can make a chain for a key, so as many devices must return one as can sign.
 * Thread-safe.
 */
final class CopyExchange {
  private static final Duration SILENCE = Duration.ofSeconds(3);
  private static final Duration ROUTINE = Duration.ofMinutes(1);

  /**
   * The longest wait for devices. It is shorter than the timeout of the status query that may be
   * waiting.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /**
   * The fewest devices that must have a copy, so that no single device can hide a certificate or
   * plant a chain.
   */
  private static final int WITNESSES = 2;

  private static final int SHOWN_PER_DEVICE = 5;

  private record Heard(Instant at, long record, Instant due) {}

  private record Place(String device, String key, String serial) {}

  private final CopyParties parties;
  private final SharedListings listings;
  private final Ring ring;
  private final InstantSource clock;
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();
  private final Map<Place, DeviceCopies> copies = new ConcurrentHashMap<>();

  /**
   * @param clock monotonic
   */
  CopyExchange(CopyParties parties, Ring ring, InstantSource clock) {
    this.parties = parties;
    this.listings = new SharedListings(parties);
    this.ring = ring;
    this.clock = clock;
  }

  /**
   * Handles a device's status report. Compares its copies if it was down, has a new record, or was
   * last compared a minute ago.
   */
  void reported(String device, long record) {
    Instant now = clock.instant();
    Heard before = heard.get(device);
    if (before != null && isUp(device) && before.record() == record && now.isBefore(before.due())) {
      heard.put(device, new Heard(now, record, before.due()));
      return;
    }
    heard.put(device, new Heard(now, record, now.plus(ROUTINE)));
    for (Ring.KeySet key : ring.keys()) {
      of(key).stream().filter(one -> one.device().equals(device)).forEach(one -> compare(key, one));
    }
  }

  void stored(Ring.KeySet key, String name) {
    listings.outdate(key);
    for (DeviceCopies one : of(key)) {
      if (isUp(one.device())) {
        one.add(name);
      } else {
        one.scanAgain();
      }
    }
  }

  /**
   * Sends new certificates to the devices. Completes when enough have stored them, or after {@link
   * #PATIENCE}. Never fails.
   */
  CompletionStage<Boolean> deposit(Ring.KeySet key) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    AtomicInteger lacking = new AtomicInteger(witnesses(key));
    List<CompletionStage<?>> running = new ArrayList<>();
    for (DeviceCopies one : up(key)) {
      boolean answers = one.state() == State.IN_STEP;
      CompletionStage<?> run =
          one.run()
              .thenAccept(kept -> {
                if (kept && lacking.decrementAndGet() == 0) {
                  done.complete(true);
                }
              });
      if (answers) {
        running.add(run);
      }
    }
    awaitBriefly(running).thenAccept(done::complete);
    return done;
  }

  /**
   * Compares the database with the devices that are up, and returns the result so far after at most
   * {@link #PATIENCE}.
   */
  CompletionStage<CopyStanding> standing(Ring.KeySet key) {
    return awaitBriefly(up(key).stream().map(one -> compare(key, one)).toList())
        .thenCompose(done -> parties.lookUp(database -> report(database, key)));
  }

  private CopyStanding report(CaDatabase database, Ring.KeySet key) throws IOException {
    String generation = database.copied().generation(key);
    boolean chainless = database.chain(key).isEmpty();
    List<String> unread = names(of(key), one -> !one.isComparedWith(generation));
    int blind =
        names(of(key), one -> !one.isComparedWith(generation) || one.state() == State.FAILING)
            .size();
    return new CopyStanding(
        names(up(key), one -> one.isRestoring() && !one.isComparedWith(generation)),
        blind < witnesses(key) ? List.of() : unread,
        names(up(key), one -> one.state() == State.FAILING),
        names(up(key), one -> chainless && !one.chains().isEmpty()),
        unread,
        damaged(database, key),
        (unread.isEmpty() || blind < witnesses(key)) && lacksOwnRoot(database, key));
  }

  private static boolean lacksOwnRoot(CaDatabase database, Ring.KeySet key) throws IOException {
    Optional<KeyChain> root = database.chain(key).filter(chain -> chain.isRootOf(key));
    if (root.isEmpty()) {
      return false;
    }
    String entry =
        Inventory.nameOf(CertificateType.X509.facts(root.get().certificates().get(0)).serial());
    return !database.copied().has(key, CopyLine.nameOf(CertificateType.X509, entry));
  }

  private List<String> damaged(CaDatabase database, Ring.KeySet key) throws IOException {
    List<String> shown = new ArrayList<>();
    for (DeviceCopies one : of(key)) {
      int most = shown.size() + SHOWN_PER_DEVICE;
      for (String name : new TreeSet<>(one.damaged())) {
        if (shown.size() < most && !database.copied().has(key, name)) {
          shown.add(CopyLine.shown(name) + " at " + one.device());
        }
      }
    }
    return shown;
  }

  private CompletionStage<Boolean> compare(Ring.KeySet key, DeviceCopies one) {
    return one.run()
        .thenCompose(done ->
            one.chains().isEmpty()
                ? completedFuture(false)
                : parties.write(database -> restoreChain(database, key)));
  }

  private boolean restoreChain(CaDatabase database, Ring.KeySet key) throws IOException {
    long own = database.copied().chain(key).map(CopyLine::time).orElse(-1L);
    Function<CopyLine, List<String>> holders =
        chain -> names(of(key), one -> one.chains().contains(chain));
    Optional<CopyLine> newer =
        of(key).stream()
            .flatMap(one -> one.chains().stream())
            .filter(chain -> chain.time() > own && holders.apply(chain).size() >= witnesses(key))
            .max(Comparator.comparing(CopyLine::name));
    if (newer.isPresent()) {
      CopyLine chain = newer.get();
      parties.auditChain(
          key, KeyChain.decode(chain.value()), String.join(",", holders.apply(chain)));
      database
          .copied()
          .storeChain(key, new CaEntry(CaEntry.NO_REQUEST, chain.value()), chain.time());
    }
    return newer.isPresent();
  }

  private int witnesses(Ring.KeySet key) {
    int threshold = ring.key(key.name()).orElse(key).record().threshold();
    return Math.max(threshold, Math.min(WITNESSES, ring.inForce(Role.DEVICE).size()));
  }

  private CompletionStage<Boolean> awaitBriefly(List<? extends CompletionStage<?>> running) {
    CompletableFuture<Boolean> done =
        CompletableFuture.allOf(
                running.stream()
                    .map(CompletionStage::toCompletableFuture)
                    .toArray(CompletableFuture<?>[]::new))
            .handle((none, failure) -> failure == null);
    if (!done.isDone()) {
      parties.after(PATIENCE, () -> done.complete(false));
    }
    return done;
  }

  private List<DeviceCopies> of(Ring.KeySet key) {
    if (key.deleted()
        || key.name().equals(RingRecord.SWA)
        || Stream.of(CertificateType.values())
            .noneMatch(type -> key.record().purposes().contains(type.label()))) {
      return List.of();
    }
    Runnable afterRestoring =
        () -> {
          listings.outdate(key);
          of(key).forEach(DeviceCopies::scanAgain);
        };
    return ring.inForce(Role.DEVICE).stream()
        .map(device ->
            copies.computeIfAbsent(
                new Place(device.name(), key.name(), key.serial()),
                place -> new DeviceCopies(parties, listings, place.device(), key, afterRestoring)))
        .toList();
  }

  private List<DeviceCopies> up(Ring.KeySet key) {
    return of(key).stream().filter(one -> isUp(one.device())).toList();
  }

  private boolean isUp(String device) {
    Heard last = heard.get(device);
    return last != null && last.at().plus(SILENCE).isAfter(clock.instant());
  }

  private static List<String> names(List<DeviceCopies> all, Predicate<DeviceCopies> which) {
    return all.stream().filter(which).map(DeviceCopies::device).toList();
  }
}
