package io.countersign.coordinator.internal.ca;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.countersign.coordinator.internal.ca.CrlComparison.Stored;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.policy.RevocationRule;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.CrlKnown;
import io.countersign.protocol.wire.WireMessage;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps every device in step with the newest CRL of each key, and finds out what devices know that
 * the database does not. A device is compared after a CRL is stored, when it returns, when it takes
 * a record or refuses a CRL, and otherwise now and then. Its comparisons run one after another.
 * Thread-safe.
 */
public final class CrlExchange {
  private static final Logger LOG = LoggerFactory.getLogger(CrlExchange.class);

  /** A device that reports twice a second and is silent for this long may have restarted. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final Duration ROUTINE = Duration.ofMinutes(10);

  /** Less than a client waits for an answer. */
  private static final Duration ANSWER = Duration.ofSeconds(12);

  /** Less than a survey waits. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private static final Duration PER_PROOF = Duration.ofMillis(10);

  /**
   * What one device claims beyond the database.
   *
   * @param number of its newest CRL; -1 if it has none
   * @param ahead true if that is above the database's
   * @param missing the revocations that the database's newest CRL lacks
   */
  public record Standing(BigInteger number, boolean ahead, List<RevokedEntry> missing) {
    boolean isBeyond() {
      return ahead || !missing.isEmpty();
    }
  }

  private final class Device implements CrlComparison.Parties {
    private final String name;
    private Instant heard = Instant.MIN;
    private Instant due = Instant.MIN;
    private long record;
    private CompletionStage<?> last = completedFuture(true);

    /** The comparisons that have not started yet, by key. Later callers share them. */
    private final Map<String, CompletionStage<Optional<Standing>>> queued = new HashMap<>();

    Device(String name) {
      this.name = name;
    }

    @Override
    public CompletionStage<CrlKnown> call(LongFunction<DeviceProtocol> message) {
      return calls.call(name, message).thenCompose(known -> lookUp(database -> known));
    }

    @Override
    public <T> CompletionStage<T> lookUp(CaService.Work<T> work) {
      return service.lookUp(work);
    }

    synchronized void reported(long sequence) {
      Instant now = clock.instant();
      boolean isDue = !isUp() || sequence != record || !now.isBefore(due);
      heard = now;
      record = sequence;
      if (isDue) {
        due = now.plus(ROUTINE);
        ring.keys().stream().filter(CrlExchange::signsCrls).forEach(this::teach);
      }
    }

    synchronized boolean isUp() {
      return heard.plus(SILENCE).isAfter(clock.instant());
    }

    synchronized void dueIn(Duration time) {
      Instant then = clock.instant().plus(time);
      due = then.isBefore(due) ? then : due;
    }

    /** Without a stored CRL there is nothing to tell a device. */
    private void teach(Ring.KeySet key) {
      lookUp(database -> database.crl(key).isPresent())
          .thenAccept(exists -> {
            if (exists) {
              var _ = compare(key, List.of());
            }
          });
    }

    /** Returns a stage that never fails, and is empty if the comparison did. */
    synchronized CompletionStage<Optional<Standing>> compare(
        Ring.KeySet key, List<BigInteger> dropping) {
      CompletionStage<Optional<Standing>> waiting = queued.get(key.name());
      if (waiting != null && dropping.isEmpty()) {
        return waiting;
      }
      CompletionStage<Optional<Standing>> result =
          last.thenCompose(before -> lookUp(database -> start(database, key)))
              .thenCompose(comparison -> comparison.run(dropping))
              .thenApply(Optional::of)
              .exceptionally(failure -> {
                LOG.debug("{} was not compared with key {}", name, key.name(), failure);
                dueIn(RETRY);
                return Optional.empty();
              });
      queued.put(key.name(), result);
      last = result;
      return result;
    }

    private CrlComparison start(CaDatabase database, Ring.KeySet key) throws IOException {
      synchronized (this) {
        queued.remove(key.name());
      }
      return new CrlComparison(this, key, stored(database, key));
    }
  }

  private final CaService service;
  private final Ring ring;
  private final DeviceCalls calls;
  private final CopyExchange copies;
  private final InstantSource clock;
  private final Map<String, Device> devices = new ConcurrentHashMap<>();

  /** Each key's CRL as last read. All devices are compared with the same, and it may be large. */
  private final Map<String, SoftReference<Stored>> parsed = new ConcurrentHashMap<>();

  /**
   * @param clock monotonic
   */
  CrlExchange(
      CaService service, Ring ring, DeviceCalls calls, CopyExchange copies, InstantSource clock) {
    this.service = service;
    this.ring = ring;
    this.calls = calls;
    this.copies = copies;
    this.clock = clock;
  }

  /** Sees every message of a node, and returns true if it concerns nobody else. */
  public boolean take(String from, WireMessage message) {
    if (message instanceof CrlKnown reply) {
      calls.answered(from, reply.id(), reply);
      return true;
    }
    if (DeviceProtocol.enclosed(message, CopyMessage.class).orElse(null)
        instanceof CopiesKept reply) {
      calls.answered(from, reply.id(), reply);
      return true;
    }
    if (message instanceof DeviceProtocol.DeviceState state) {
      device(from).ifPresent(device -> device.reported(state.ring()));
      copies.reported(from, state.ring());
    } else if (message instanceof DeviceProtocol.Refused refused
        && refused.refusal().check().equals(RevocationRule.CHECK)) {
      device(from).ifPresent(device -> device.dueIn(RETRY));
    }
    return false;
  }

  /**
   * Returns what each device of the ring knows, by name; empty for one that does not answer.
   * Devices log a CRL before they sign it, so one that is under way gets some time to be stored.
   *
   * @param stored the database's newest CRL before this call
   */
  CompletionStage<Map<String, Optional<Standing>>> standings(
      Ring.KeySet key, Optional<CaDatabase.Crl> stored) {
    return settled(key, stored, clock.instant().plus(SETTLING));
  }

  private CompletionStage<Map<String, Optional<Standing>>> settled(
      Ring.KeySet key, Optional<CaDatabase.Crl> stored, Instant until) {
    return compareAll(key, List.of())
        .thenCompose(all ->
            all.values().stream().flatMap(Optional::stream).noneMatch(Standing::isBeyond)
                    || clock.instant().isAfter(until)
                ? completedFuture(all)
                : service
                    .isSuperseding(key, stored)
                    .thenCompose(again ->
                        again
                            ? pause().thenCompose(over -> settled(key, stored, until))
                            : completedFuture(all)));
  }

  private CompletionStage<Boolean> pause() {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    calls.after(SETTLING.dividedBy(10), () -> over.complete(true));
    return over;
  }

  /** Completes once the devices that are up know which entries of the next CRL have expired. */
  CompletionStage<Boolean> beforeSigning(SigningInput input) {
    return service
        .lookUp(database -> dropped(database, input))
        .thenCompose(dropping ->
            dropping.isEmpty()
                ? completedFuture(true)
                : compareAll(input.key(), dropping).thenApply(all -> true))
        .exceptionally(unreadable -> false);
  }

  void afterStoring() {
    devices.values().forEach(device -> device.dueIn(Duration.ZERO));
  }

  private List<BigInteger> dropped(CaDatabase database, SigningInput input) throws IOException {
    Optional<Stored> newest = stored(database, input.key());
    if (newest.isEmpty()) {
      return List.of();
    }
    CrlContents next = CrlContents.of(input.content());
    return newest.get().contents().revoked().entries().stream()
        .map(RevokedEntry::serial)
        .filter(serial -> next.complete() && !next.revoked().has(serial))
        .toList();
  }

  private CompletionStage<Map<String, Optional<Standing>>> compareAll(
      Ring.KeySet key, List<BigInteger> dropping) {
    Map<String, Optional<Standing>> all = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> running = new ArrayList<>();
    for (Ring.Party party : ring.inForce(Role.DEVICE)) {
      all.put(party.name(), Optional.empty());
      Device device = devices.get(party.name());
      if (device != null && device.isUp()) {
        running.add(
            device
                .compare(key, dropping)
                .thenAccept(standing -> all.put(party.name(), standing))
                .toCompletableFuture());
      }
    }
    Duration timeout = ANSWER.plus(PER_PROOF.multipliedBy(dropping.size()));
    CompletableFuture<Boolean> done =
        CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
            .thenApply(none -> true);
    calls.after(timeout, () -> done.complete(false));
    return done.thenApply(whole -> new TreeMap<>(all));
  }

  private Optional<Device> device(String name) {
    return ring.party(name)
        .filter(party -> party.role() == Role.DEVICE)
        .map(party -> devices.computeIfAbsent(name, Device::new));
  }

  private Optional<Stored> stored(CaDatabase database, Ring.KeySet key) throws IOException {
    Optional<CaEntry> entry = database.crl(key).map(CaDatabase.Crl::entry);
    if (entry.isEmpty()) {
      return Optional.empty();
    }
    Optional<Stored> known = Optional.ofNullable(parsed.get(key.name())).map(SoftReference::get);
    if (known.map(Stored::entry).equals(entry)) {
      return known;
    }
    Optional<Stored> read =
        entry.map(crl -> new Stored(crl, CrlContents.of(SignedDer.of(crl.der()).content())));
    read.ifPresent(crl -> parsed.put(key.name(), new SoftReference<>(crl)));
    return read;
  }

  private static boolean signsCrls(Ring.KeySet key) {
    return !key.deleted() && key.record().purposes().contains(ContentKind.CRL.purpose());
  }
}
