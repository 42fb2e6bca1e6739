package io.countersign.coordinator.internal.ca;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Scheduler;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.dispatch.ExecutionContexts;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * The {@link CaDatabase} of an actor system, as an Akka extension: like the journal, it is chosen
 * by the system's settings and shared by the request actors and the HTTP API. Reservations and
 * writes run in order on one thread. Lookups have another, so that they cannot delay signing, and
 * searches a third. Thread-safe.
 *
 * <p>A stage fails with {@link UncheckedIOException} if the storage does.
 */
public final class CaService implements akka.actor.Extension {
  private static final Logger LOG = LoggerFactory.getLogger(CaService.class);
  private static final Id ID = new Id();
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration AUDIT = Duration.ofSeconds(10);

  /** Less than a client waits for an answer. */
  private static final Duration SEARCH = Duration.ofSeconds(8);

  /** Bound on the content that waits for an admission check. */
  private static final int ADMITTING_BYTES = 2 * LargeContent.MAX_BYTES;

  private final CaStorage storage;
  private final CaDatabase database;
  private final Executor writer;
  private final Executor reader;
  private final Executor searcher;
  private final ExecutionContext archiver;
  private final Scheduler scheduler;
  private final Semaphore admitting = new Semaphore(ADMITTING_BYTES);
  private final AcmeServers acmeServers = new AcmeServers(InstantSource.system());
  private volatile @Nullable GroupCommitter log;
  private volatile Optional<ArchiveSchedule> archiving = Optional.empty();
  private volatile Optional<CrlExchange> devices = Optional.empty();
  private volatile Optional<CopyExchange> copies = Optional.empty();
  private volatile Optional<ValidationRelay> validators = Optional.empty();

  /** Work on the database, which may block. */
  public interface Work<T> {
    T on(CaDatabase database) throws IOException;
  }

  /** Work on a folder of the storage that is not the database's. It may block. */
  public interface StorageWork<T> {
    T on(CaStorage storage) throws IOException;
  }

  private interface Check {
    void run() throws IOException;
  }

  private CaService(ExtendedActorSystem system) {
    Map<String, String> settings = CaStorageSettings.of(system);
    Path journal = Path.of(Objects.requireNonNull(settings.get(CaStorageSettings.JOURNAL_DIR)));
    this.storage = storage(settings);
    this.database = new CaDatabase(storage, journal, InstantSource.system());
    this.writer = system.dispatchers().lookup("countersign.ca-storage.writing-dispatcher");
    this.reader = system.dispatchers().lookup("countersign.ca-storage.reading-dispatcher");
    this.searcher = system.dispatchers().lookup("countersign.ca-storage.searching-dispatcher");
    this.archiver = system.dispatchers().lookup("countersign.ca-storage.archiving-dispatcher");
    this.scheduler = system.scheduler();
    system.registerOnTermination(
        () -> {
          database.inventory().stop();
          close(storage);
        });
  }

  public static CaService get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Sets the audit log in which imports are recorded. */
  public void auditTo(GroupCommitter auditLog) {
    this.log = auditLog;
  }

  /**
   * Connects the database with the devices. The caller passes their messages to the result.
   *
   * @param clock monotonic
   */
  public CrlExchange connect(
      Ring ring, ActorRef<SecureChannel.Message> channel, InstantSource clock) {
    DeviceCalls calls = new DeviceCalls(channel, Adapter.toTyped(scheduler));
    CopyExchange copying = new CopyExchange(new Parties(calls), ring, clock);
    database.onStored(copying::stored);
    copies = Optional.of(copying);
    CrlExchange exchange = new CrlExchange(this, ring, calls, copying, clock);
    devices = Optional.of(exchange);
    return exchange;
  }

  /** Connects ACME servers with the validators. The caller passes their messages to the result. */
  public ValidationRelay connectValidators(
      ActorRef<SecureChannel.Message> channel, Supplier<Health> health) {
    ValidationRelay relay =
        new ValidationRelay(
            channel::tell,
            health,
            (pause, task) ->
                scheduler.scheduleOnce(pause, task, ExecutionContexts.fromExecutor(Runnable::run)));
    validators = Optional.of(relay);
    return relay;
  }

  public AcmeServers acmeServers() {
    return acmeServers;
  }

  public CompletionStage<List<ValidationRelay.Report>> askValidators(
      AcmeTerms terms, Octets question) {
    return validators
        .map(relay -> relay.ask(terms, question))
        .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
  }

  /** Returns what each device knows beyond the database; empty for one that does not answer. */
  public CompletionStage<Map<String, Optional<CrlExchange.Standing>>> standings(Ring.KeySet key) {
    // Reads first, so that a failing storage is not taken for silent devices.
    return lookUp(db -> db.crl(key))
        .thenCompose(
            stored ->
                devices
                    .map(exchange -> exchange.standings(key, stored))
                    .orElseGet(() -> CompletableFuture.completedFuture(Map.of())));
  }

  /** Compares a key's certificates with the devices' copies, which brings lost ones back. */
  public CompletionStage<CopyStanding> copies(Ring.KeySet key) {
    return copies
        .map(exchange -> exchange.standing(key))
        .orElseGet(() -> CompletableFuture.completedFuture(CopyStanding.NONE));
  }

  private <T> CompletionStage<T> deposited(Ring.KeySet key, T result) {
    return copies
        .map(exchange -> exchange.deposit(key).thenApply(done -> result))
        .orElseGet(() -> CompletableFuture.completedFuture(result));
  }

  /** Returns true if the CRL that follows this one is being signed, or is stored already. */
  CompletionStage<Boolean> isSuperseding(Ring.KeySet key, Optional<CaDatabase.Crl> stored) {
    return run(db -> db.isSigningCrl(key) || !db.crl(key).equals(stored), writer);
  }

  /**
   * Moves the entries beside an embedded journal into the shared database. A coordinator that was
   * given a database calls it whenever it starts to serve.
   */
  public void adopt(Path journal) {
    persistently(db -> new FileCaStorage(journal).moveTo(storage), "moving " + journal, () -> true)
        .thenAccept(
            copied -> {
              database.inventory().imported();
              archiving.ifPresent(ArchiveSchedule::serve);
              if (copied > 0) {
                LOG.info("moved {} entries of the CA database to PostgreSQL", copied);
              }
            });
  }

  /** Brings the index up to date in the background, so that the first search need not wait. */
  public void index(Ring ring) {
    List<Ring.KeySet> keys = List.copyOf(ring.keys());
    searcher.execute(
        () -> {
          try {
            for (Ring.KeySet key : keys) {
              for (CertificateType type : CertificateType.values()) {
                database.inventory().catchUp(Inventory.folderOf(key, type), type);
              }
            }
          } catch (IOException e) {
            LOG.warn("the certificates will be indexed at the next search: {}", Causes.of(e));
          }
        });
  }

  /**
   * Archives certificates from now on, once they have been expired for a time. Call it once.
   *
   * @param shared present for a coordinator with a database, which may not write until {@link
   *     #adopt}
   * @param outcome takes the cause of each run's failure, or the empty text
   */
  public void archive(
      Ring ring, Duration retention, Optional<ArchiveCopies> shared, Consumer<String> outcome) {
    ArchiveSchedule schedule =
        new ArchiveSchedule(
            database,
            ring::keys,
            shared.orElse(ArchiveCopies.ALONE),
            retention,
            InstantSource.system(),
            outcome);
    if (shared.isEmpty()) {
      schedule.serve();
    }
    archiving = Optional.of(schedule);
    scheduler.scheduleWithFixedDelay(Duration.ZERO, ArchiveSchedule.TICK, schedule, archiver);
  }

  /**
   * Runs {@link Inventory#search}.
   *
   * @return fails with {@link TimeoutException} while the index is being built
   */
  public CompletionStage<CaDatabase.Page> search(
      Ring.KeySet key, CertificateQuery query, String after, int limit) {
    Work<CaDatabase.Page> work = db -> db.inventory().search(key, query, after, limit);
    return query.serials().isEmpty()
        ? run(work, searcher).toCompletableFuture().orTimeout(SEARCH.toSeconds(), TimeUnit.SECONDS)
        : lookUp(work);
  }

  public <T> CompletionStage<T> lookUp(Work<T> work) {
    return run(work, reader);
  }

  public <T> CompletionStage<T> reading(StorageWork<T> work) {
    return run(db -> work.on(storage), reader);
  }

  public <T> CompletionStage<T> writing(StorageWork<T> work) {
    return run(db -> work.on(storage), writer);
  }

  /**
   * Returns why a new request would be refused. If the database is busy or failing, the answer is
   * empty: {@link #reserve} checks again.
   */
  public CompletionStage<Optional<EvidenceException>> refusal(SigningInput input) {
    int bytes = input.content().length();
    if (!admitting.tryAcquire(bytes)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return lookUp(db -> refusal(() -> db.check(input)))
        .exceptionally(failure -> Optional.empty())
        .whenComplete((refusal, failure) -> admitting.release(bytes));
  }

  /**
   * Checks an input before it is signed, and reserves its serial number or the key's next CRL.
   *
   * @param holder identifies the reservation
   * @param wanted false once it no longer matters; until then a failing storage is tried again
   * @return why the input must not be signed; empty if it is reserved
   */
  public CompletionStage<Optional<EvidenceException>> reserve(
      Object holder, SigningInput input, BooleanSupplier wanted) {
    return persistently(
            db -> refusal(() -> db.reserve(holder, input)), "request " + input.id(), wanted)
        .thenCompose(
            refusal ->
                devices
                    .filter(exchange -> refusal.isEmpty() && input.isCrl())
                    .map(exchange -> exchange.beforeSigning(input).thenApply(told -> refusal))
                    .orElseGet(() -> CompletableFuture.completedFuture(refusal)));
  }

  public void release(Object holder) {
    writer.execute(() -> database.release(holder));
  }

  /**
   * Stores a signed input.
   *
   * @param wanted as for {@link #reserve}
   * @return completes when the entry is durable
   */
  public CompletionStage<Octets> record(
      SigningInput input, Octets signature, BooleanSupplier wanted) {
    return persistently(
            db -> {
              db.record(input, signature);
              devices.filter(exchange -> input.isCrl()).ifPresent(CrlExchange::afterStoring);
              return signature;
            },
            "request " + input.id(),
            wanted)
        .thenCompose(
            stored ->
                input.isCrl()
                    ? CompletableFuture.completedFuture(stored)
                    : deposited(input.key(), stored));
  }

  /**
   * Checks a chain, logs the import, and replaces the key's chain.
   *
   * @return why the chain is refused; empty if it is stored
   */
  public CompletionStage<Optional<EvidenceException>> importChain(
      Ring.KeySet key, KeyChain chain, String requester) {
    return run(
            db ->
                refusal(
                    () -> {
                      chain.requireOf(key);
                      auditImport(key, chain, requester);
                      db.replaceChain(key, chain);
                    }),
            writer)
        .thenCompose(refusal -> deposited(key, refusal));
  }

  private void auditImport(Ring.KeySet key, KeyChain chain, String requester) throws IOException {
    String hash = chain.certificates().get(0).sha256().hex();
    Map<String, Object> body =
        Map.of("key", key.name(), "requester", requester, "certificate", hash);
    GroupCommitter auditLog = log;
    if (auditLog == null) {
      throw new IOException("the coordinator has not opened its audit log yet");
    }
    try {
      auditLog
          .submit(List.of(LogEntry.of("chain-imported", body)))
          .toCompletableFuture()
          .get(AUDIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the audit log cannot be written", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while writing the audit log", e);
    }
  }

  private static Optional<EvidenceException> refusal(Check check) throws IOException {
    try {
      check.run();
      return Optional.empty();
    } catch (EvidenceException refused) {
      return Optional.of(refused);
    }
  }

  private <T> CompletionStage<T> run(Work<T> work, Executor thread) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.on(database);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        thread);
  }

  /** Repeats work on the writing thread until it succeeds. Abandoned work never completes. */
  private <T> CompletionStage<T> persistently(Work<T> work, String what, BooleanSupplier wanted) {
    CompletableFuture<T> result = new CompletableFuture<>();
    writer.execute(new Attempt<>(work, what, wanted, result));
    return result;
  }

  private final class Parties implements CopyParties {
    private final DeviceCalls calls;

    Parties(DeviceCalls calls) {
      this.calls = calls;
    }

    @Override
    public CompletionStage<CopiesKept> call(String device, LongFunction<CopyMessage> message) {
      return calls.copies(device, message).thenApplyAsync(reply -> reply, reader);
    }

    @Override
    public <T> CompletionStage<T> lookUp(Work<T> work) {
      return run(work, reader);
    }

    @Override
    public <T> CompletionStage<T> search(Work<T> work) {
      return run(work, searcher);
    }

    @Override
    public <T> CompletionStage<T> write(Work<T> work) {
      return run(work, writer);
    }

    @Override
    public void auditChain(Ring.KeySet key, KeyChain chain, String from) throws IOException {
      auditImport(key, chain, from);
    }

    @Override
    public void after(Duration pause, Runnable task) {
      calls.after(pause, task);
    }
  }

  private final class Attempt<T> implements Runnable {
    private final Work<T> work;
    private final String what;
    private final BooleanSupplier wanted;
    private final CompletableFuture<T> result;
    private boolean reported;

    Attempt(Work<T> work, String what, BooleanSupplier wanted, CompletableFuture<T> result) {
      this.work = work;
      this.what = what;
      this.wanted = wanted;
      this.result = result;
    }

    @Override
    public void run() {
      try {
        if (wanted.getAsBoolean()) {
          result.complete(work.on(database));
        }
      } catch (IOException e) {
        if (!reported) {
          LOG.error("{} waits until the CA database can be used: {}", what, Causes.of(e));
        }
        reported = true;
        scheduler.scheduleOnce(RETRY, this, ExecutionContexts.fromExecutor(writer));
      }
    }
  }

  private static CaStorage storage(Map<String, String> settings) {
    String name = settings.get("class");
    try {
      Constructor<? extends CaStorage> constructor =
          Class.forName(name).asSubclass(CaStorage.class).getDeclaredConstructor(Map.class);
      constructor.setAccessible(true);
      return constructor.newInstance(settings);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create the CA storage " + name, e);
    }
  }

  private static void close(CaStorage storage) {
    try {
      storage.close();
    } catch (IOException e) {
      LOG.warn("The CA database could not be closed: {}", Causes.of(e));
    }
  }

  private static final class Id extends AbstractExtensionId<CaService> {
    @Override
    public CaService createExtension(ExtendedActorSystem system) {
      return new CaService(system);
    }
  }
}
