package io.countersign.coordinator.internal.ca;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.x509.CopyMessage.AskCopies;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.internal.x509.CopyMessage.KeepCopies;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes one device's copies of one key's certificates with the CA database. Scans all copies
 * at first, and again after an unexpected change on either side; otherwise only sends new
 * certificates. Thread-safe.
 */
final class DeviceCopies {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceCopies.class);

  /** Both the longest line and the size at which a message is full, so two fit one page. */
  private static final int BATCH_BYTES = CopiesKept.PAGE_BYTES / 2;

  private static final int BATCH_LINES = 128;
  private static final long UNKNOWN = -1;

  /** The outcome of the last run. */
  enum State {
    SILENT,
    IN_STEP,
    FAILING
  }

  private record Batch(List<String> names, Optional<CopyLine> chain, Octets lines) {}

  private final CopyParties parties;
  private final SharedListings listings;
  private final String device;
  private final Ring.KeySet key;
  private final Runnable afterRestoring;
  private final Set<String> unsent = ConcurrentHashMap.newKeySet();
  private final Set<CopyLine> chains = ConcurrentHashMap.newKeySet();
  private final AtomicInteger restored = new AtomicInteger();
  private volatile State state = State.SILENT;
  private volatile Set<String> damaged = Set.of();
  private volatile boolean stale = true;
  private volatile long size = UNKNOWN;

  /** The database's generation at the last complete scan. */
  private volatile String compared = "";

  private CompletionStage<Boolean> last = completedFuture(true);
  private boolean queued;

  DeviceCopies(
      CopyParties parties,
      SharedListings listings,
      String device,
      Ring.KeySet key,
      Runnable afterRestoring) {
    this.parties = parties;
    this.listings = listings;
    this.device = device;
    this.key = key;
    this.afterRestoring = afterRestoring;
  }

  String device() {
    return device;
  }

  State state() {
    return state;
  }

  Set<CopyLine> chains() {
    return Set.copyOf(chains);
  }

  Set<String> damaged() {
    return damaged;
  }

  boolean isRestoring() {
    return restored.get() > 0;
  }

  boolean isComparedWith(String generation) {
    return compared.equals(generation);
  }

  /** Notes a certificate that was just stored. */
  void add(String name) {
    if (!stale) {
      unsent.add(name);
    }
  }

  void scanAgain() {
    stale = true;
  }

  /**
   * Queues a synchronization after the current one. Callers share a run that has not started.
   *
   * @return a stage that never fails; true if the device's copies match the database
   */
  synchronized CompletionStage<Boolean> run() {
    if (!queued) {
      queued = true;
      last =
          last.thenCompose(before -> parties.lookUp(this::start))
              .thenCompose(now ->
                  (stale || !isComparedWith(now) ? completedFuture(false) : send())
                      .thenCompose(same ->
                          same ? completedFuture(true) : scan(now).thenCompose(done -> send())))
              .handle((same, failure) -> {
                state = failure != null ? failed(failure) : same ? State.IN_STEP : State.SILENT;
                return state == State.IN_STEP;
              });
    }
    return last;
  }

  private String start(CaDatabase database) throws IOException {
    synchronized (this) {
      queued = false;
    }
    return database.copied().generation(key);
  }

  private State failed(Throwable failure) {
    LOG.debug("the copies of key {} at {} were not compared", key.name(), device, failure);
    if (size == UNKNOWN) {
      stale = true;
    }
    return failure.getCause() instanceof CopyScan.NotKept ? State.FAILING : State.SILENT;
  }

  /**
   * Compares all the device's copies with the database. Probes the device first, so that the
   * database is not listed for one that cannot answer.
   */
  private CompletionStage<Boolean> scan(String generation) {
    size = UNKNOWN;
    unsent.clear();
    stale = false;
    return append(Octets.EMPTY)
        .thenCompose(answers -> listings.names(key, generation))
        .thenCompose(
            names -> new CopyScan(parties, device, key, names, restored::incrementAndGet).run())
        .thenCompose(found ->
            parties.search(database -> {
              if (isRestoring()) {
                database.reviewCompromises(key);
                LOG.warn(
                    "the CA database lacked certificates of key {}: {} came back from {}",
                    key.name(),
                    restored.getAndSet(0),
                    device);
                afterRestoring.run();
              }
              unsent.addAll(found.lacking());
              unsent.addAll(damaged); // Another device may have returned them.
              if (!damaged.containsAll(found.damaged())) {
                LOG.warn(
                    "{} has damaged copies of key {}: {}", device, key.name(), found.damaged());
              }
              damaged = found.damaged();
              chains.addAll(found.chains());
              chains.retainAll(found.chains());
              size = found.size();
              compared = generation;
              return true;
            }));
  }

  /**
   * Sends the unsent certificates. Returns false if the device's file has an unexpected size, and
   * so needs a scan.
   */
  private CompletionStage<Boolean> send() {
    return parties
        .lookUp(this::batch)
        .thenCompose(batch ->
            append(batch.lines())
                .thenCompose(now -> {
                  if (now != size + batch.lines().length()) {
                    stale = true;
                    return completedFuture(false);
                  }
                  size = now;
                  batch.names().forEach(unsent::remove);
                  batch.chain().ifPresent(chains::add);
                  boolean full =
                      batch.names().size() == BATCH_LINES || batch.lines().length() >= BATCH_BYTES;
                  return full ? send() : completedFuture(true);
                }));
  }

  /**
   * Appends lines to the device's file, and returns its new size. With no lines, only asks for the
   * size.
   */
  private CompletionStage<Long> append(Octets lines) {
    return parties
        .call(
            device,
            id ->
                lines.length() == 0
                    ? new AskCopies(id, key.name(), CopiesKept.MAX_BYTES, /* namesOnly= */ true)
                    : new KeepCopies(id, key.name(), lines))
        .thenApply(reply -> CopyScan.required(reply).size());
  }

  private Batch batch(CaDatabase database) throws IOException {
    StringBuilder lines = new StringBuilder();
    Optional<CopyLine> chain = database.copied().chain(key).filter(own -> !chains.contains(own));
    lines.append(text(chain));
    List<String> names = new ArrayList<>();
    for (String name : unsent) {
      if (names.size() == BATCH_LINES || lines.length() >= BATCH_BYTES) {
        break;
      }
      names.add(name);
      lines.append(text(database.copied().certificate(key, name)));
    }
    return new Batch(names, chain, Octets.of(lines.toString().getBytes(StandardCharsets.US_ASCII)));
  }

  private static String text(Optional<CopyLine> line) {
    return line.map(CopyLine::text).filter(text -> text.length() <= BATCH_BYTES).orElse("");
  }
}
