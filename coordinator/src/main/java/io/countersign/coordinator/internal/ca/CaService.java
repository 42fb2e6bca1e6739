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
import io.countersign.coordinator.internal.node.VetoForwarder.VetoStore;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.GroupCommitter;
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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link CaDatabase} of an actor system, as an Akka extension: like the journal, it is chosen
 * by the system's settings and shared by the request actors and the HTTP API. Thread-safe.
 *
 * <p>A stage fails with {@link UncheckedIOException} if the storage does.
 */
public final class CaService implements akka.actor.Extension {
  private static final Logger LOG = LoggerFactory.getLogger(CaService.class);
  private static final Id ID = new Id();

  /** Less than a client waits for an answer. */
  private static final Duration SEARCH = Duration.ofSeconds(8);

  /** Bound on the content that waits for an admission check. */
  private static final int ADMITTING_BYTES = 2 * LargeContent.MAX_BYTES;

  private final CaStorage storage;
  private final CaDatabase database;
  private final CaThreads threads;
  private final CaUpkeep upkeep;
  private final Optional<VetoStore> vetoes;
  private final ChainAudit audit = new ChainAudit();
  private final Scheduler scheduler;
  private final Semaphore admitting = new Semaphore(ADMITTING_BYTES);
  private final AcmeServers acmeServers = new AcmeServers(InstantSource.system());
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
    this.threads = CaThreads.of(database, system);
    this.upkeep =
        new CaUpkeep(
            storage,
            threads,
            system.dispatchers().lookup("countersign.ca-storage.archiving-dispatcher"));
    boolean inMemory = storage instanceof FileCaStorage && journal.toString().isEmpty();
    this.vetoes = inMemory ? Optional.empty() : Optional.of(new StoredVetoes(storage, threads));
    this.scheduler = system.scheduler();
    system.registerOnTermination(() -> {
      database.inventory().stop();
      close(storage);
    });
  }

  public static CaService get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Sets the audit log in which imports are recorded. */
  public void auditTo(GroupCommitter auditLog) {
    audit.writeTo(auditLog);
  }

  public OpenPgpStore.Log openPgpLog() {
    return audit::openPgpStored;
  }

  /** Returns the store of vetoes, unless the journal has no directory, as in a simulation. */
  public Optional<VetoStore> vetoes() {
    return vetoes;
  }

  /** Returns the storage, if the settings choose one that coordinators replicate. */
  public Optional<ReplicatedCaStorage> replicated() {
    return storage instanceof ReplicatedCaStorage it ? Optional.of(it) : Optional.empty();
  }

  public CaUpkeep upkeep() {
    return upkeep;
  }

  /**
   * Connects the database with the devices. The caller passes their messages to the result.
   *
   * @param clock monotonic
   */
  public CrlExchange connect(
      Ring ring, ActorRef<SecureChannel.Message> channel, InstantSource clock) {
    DeviceCalls calls = new DeviceCalls(channel, Adapter.toTyped(scheduler));
    CopyExchange copying =
        new CopyExchange(new ConnectedParties(calls, threads, audit), ring, clock);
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
        .thenCompose(stored ->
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
    return threads.write(db -> db.isSigningCrl(key) || !db.crl(key).equals(stored));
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
        ? threads.search(work).toCompletableFuture().orTimeout(SEARCH.toSeconds(), TimeUnit.SECONDS)
        : lookUp(work);
  }

  public <T> CompletionStage<T> lookUp(Work<T> work) {
    return threads.lookUp(work);
  }

  public <T> CompletionStage<T> reading(StorageWork<T> work) {
    return threads.lookUp(db -> work.on(storage));
  }

  public <T> CompletionStage<T> writing(StorageWork<T> work) {
    return threads.write(db -> work.on(storage));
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
    return threads
        .persistently(
            db -> refusal(() -> db.reserve(holder, input)), "request " + input.id(), wanted)
        .thenCompose(refusal ->
            devices
                .filter(exchange -> refusal.isEmpty() && input.isCrl())
                .map(exchange -> exchange.beforeSigning(input).thenApply(told -> refusal))
                .orElseGet(() -> CompletableFuture.completedFuture(refusal)));
  }

  /** Reserves without a check, for an input that is signed already and not yet stored. */
  public void hold(Object holder, SigningInput input) {
    threads.writer().execute(() -> database.hold(holder, input));
  }

  public void release(Object holder) {
    threads.writer().execute(() -> database.release(holder));
  }

  /**
   * Stores a signed input.
   *
   * @param wanted as for {@link #reserve}
   * @return completes when the entry is durable
   */
  public CompletionStage<Octets> record(
      SigningInput input, Octets signature, BooleanSupplier wanted) {
    return threads
        .persistently(
            db -> {
              db.record(input, signature);
              devices.filter(exchange -> input.isCrl()).ifPresent(CrlExchange::afterStoring);
              return signature;
            },
            "request " + input.id(),
            wanted)
        .thenCompose(stored ->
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
      Ring.KeySet key, KeyChain chain, ChainTrust trust, String requester) {
    return threads
        .write(db ->
            refusal(() -> {
              KeyChain next = db.admitted(key, chain, trust);
              audit.imported(key, next, requester);
              db.replaceChain(key, next);
            }))
        .thenCompose(refusal -> deposited(key, refusal));
  }

  private static Optional<EvidenceException> refusal(Check check) throws IOException {
    try {
      check.run();
      return Optional.empty();
    } catch (EvidenceException refused) {
      return Optional.of(refused);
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
