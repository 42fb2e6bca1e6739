package io.countersign.service.internal.keys;

import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.storage.Storage;
import java.security.interfaces.ECPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of one domain, from unsealing to sealing. Thread-safe. It makes no policy decision: the
 * caller passes only labels that the policy in force allows for the call. Methods may read the
 * store, and throw {@link KeyException} or {@link StorageException}. The use of a retired version
 * throws {@link ServiceException}.
 */
public final class KeyServer implements AutoCloseable {
  private static final String SCHEDULE = "schedule";
  private static final String RETIRED = "key-retired";

  static final String KEYS = "key/";
  static final String STATE = "state/";

  private final Roots roots;
  private final Domain domain;
  private final Storage storage;
  private final Duration interval;
  private final Clock clock;
  private final Histories histories;
  private final Rollover rollover;
  private final Derivation derivation;
  private final EarlierKeys earlierKeys;
  private final MergedKeys merged;
  private final Set<String> missed = ConcurrentHashMap.newKeySet();
  private final KeyCache cache;
  private final Engines engines;
  private final KeyRefresh refresher;
  private volatile ToIntFunction<String> minVersions = label -> 1;

  private KeyServer(
      Roots roots,
      Domain domain,
      Storage storage,
      KeySettings settings,
      List<Engine> engines,
      Predicate<Engine> enrolled,
      Consumer<KeyEvent> audit,
      Clock clock) {
    this.roots = roots;
    this.domain = domain;
    this.storage = storage;
    this.interval = settings.refresh();
    this.clock = clock;
    histories =
        new Histories(
            new SealedRows(storage, roots.current(), roots::accepted, domain, KEYS), clock);
    rollover = new Rollover(histories, roots, domain, audit, clock);
    derivation = new Derivation(roots.first(), domain).under(roots.current());
    earlierKeys = new EarlierKeys(roots, derivation, rows(EarlierKeys.OWNER));
    merged = new MergedKeys(rows(MergedKeys.OWNER));
    cache = new KeyCache(settings.cacheSize(), clock);
    this.engines = new Engines(engines, enrolled, cache, rollover::unwrap, clock);
    refresher = new KeyRefresh(storage, histories, cache, this.engines);
  }

  /**
   * Opens the keys under all versions of the root key, which it owns, and moves the store to the
   * last. In an empty store it creates the token key.
   *
   * @param enrolled tells if the ring's record enrols an engine, with its kind and fingerprint, in
   *     this domain; asked before each use of an engine that is not built in
   * @param audit called before each act; it returns once the entry is synced, or throws
   * @throws KeyException if the store belongs to another root key or domain
   */
  public static KeyServer open(
      Roots roots,
      Domain domain,
      Storage storage,
      KeySettings settings,
      List<Engine> engines,
      Predicate<Engine> enrolled,
      Consumer<KeyEvent> audit,
      Clock clock) {
    KeyServer server =
        new KeyServer(roots, domain, storage, settings, engines, enrolled, audit, clock);
    try {
      server.start();
      return server;
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  public int rootVersion() {
    return roots.version();
  }

  private void start() {
    new RootRollover(roots, domain, storage, histories, rollover).run();
    current(BaseKey.TOKEN.label(), "");
    refresher.start(interval);
  }

  /**
   * Sets the source of each data label's lowest usable version. It is asked at every use and
   * nothing is stored, so neither a cache nor a restored store brings a retired version back.
   */
  public void retireBelow(ToIntFunction<String> minVersions) {
    this.minVersions = minVersions;
  }

  private int minVersion(Label label) {
    return label.isBase() ? 1 : minVersions.applyAsInt(label.name());
  }

  private void requireNotRetired(Label label, String uid) {
    if (KeyInfo.numberOf(uid) < minVersion(label)) {
      throw new ServiceException(
          422,
          RETIRED,
          "the key %s is retired: to use it again, lower its label's min-version in the policy"
              .formatted(uid));
    }
  }

  /** Returns the key for new data. It is created at the first use of a label or a mechanism. */
  public KeyHandle current(Label label, String caller) {
    requireOpen();
    History history = rollover.serving(label, caller);
    History.Version version = history.serving(label).orElseThrow();
    if (version.number() < minVersion(label)) {
      throw new ServiceException(
          422,
          RETIRED,
          "the current key %s is retired: rotate its label, or lower min-version in the policy"
              .formatted(version.uid()));
    }
    return handle(label, history, version, caller);
  }

  /** Returns the version with a UID, in any state. A UID of another label reads nothing. */
  public Optional<KeyHandle> find(Label label, String uid, String caller) {
    requireOpen();
    if (!KeyInfo.labelOf(uid).equals(Optional.of(label.name()))) {
      return Optional.empty();
    }
    History recent = histories.recent(label);
    History history = recent.withUid(uid).isPresent() ? recent : histories.read(label.name());
    Optional<History.Version> found = history.withUid(uid);
    Optional<KeyHandle> handle =
        found
            .map(version -> handle(label, history, version, caller))
            .or(() ->
                merged.find(uid).map(version -> handle(label, History.EMPTY, version, caller)));
    handle.ifPresent(_ -> requireNotRetired(label, uid));
    return handle;
  }

  /**
   * Adds the data keys that only another store of the domain has.
   *
   * @param linked the owner of {@link #rows} that are taken too, unless this store has others
   * @return false if a row of the other store did not open
   */
  public boolean merge(Storage other, String linked) {
    requireOpen();
    boolean whole =
        new StoreMerge(roots, domain, other, clock).into(this, rollover, merged, linked);
    var _ = merged.read();
    return whole;
  }

  /** Returns true if no service has been unsealed on a store. */
  public static boolean isNew(Storage storage) {
    return storage.list(KEYS).isEmpty();
  }

  /** Notes that data named a key that could not be had. */
  public void miss(String uid) {
    missed.add(uid);
  }

  /** Returns the UIDs that were missed since the last call. */
  public Set<String> takeMissed() {
    Set<String> taken = Set.copyOf(missed);
    missed.removeAll(taken);
    return taken;
  }

  /**
   * Derives a version that {@link #find} does not find, if the UID is that of a derived key.
   *
   * @param label with the mechanism that the version serves
   * @param retiredRoot says if a retired root key may give the version. It is told if data named
   *     the version before that key was retired
   */
  public Optional<KeyHandle> recover(
      Label label, String uid, String caller, Predicate<Boolean> retiredRoot) {
    requireOpen();
    if (!KeyInfo.labelOf(uid).equals(Optional.of(label.name()))) {
      return Optional.empty();
    }
    Optional<Derivation> earlier =
        earlierKeys
            .accept(label, uid)
            .or(() ->
                earlierKeys
                    .retired(label, uid)
                    .filter(_ -> retiredRoot.test(earlierKeys.wasSeen(uid))));
    if (earlier.isEmpty() && !derivation.derives(label, uid)) {
      return Optional.empty();
    }
    requireNotRetired(label, uid);
    int number = KeyInfo.numberOf(uid);
    History.Version version =
        earlier
            .map(from -> rollover.unstored(from, label, number))
            .orElseGet(() -> rollover.recover(label, number, caller));
    return Optional.of(handle(label, histories.recent(label), version, caller));
  }

  /** Returns true if only a retired root key derives a UID of this label. */
  public boolean isOfRetiredRoot(Label label, String uid) {
    requireOpen();
    return earlierKeys.retired(label, uid).isPresent();
  }

  /** Returns the UIDs of earlier root keys that data has named, and that no label has. */
  public List<String> seenEarlierKeys() {
    requireOpen();
    return earlierKeys.seen();
  }

  /** Returns true if a service of this domain made a UID. Those of release 0.2.0 do not show it. */
  public boolean hasIssued(String uid) {
    requireOpen();
    return KeyInfo.labelOf(uid).isPresent() && derivation.isTagged(uid);
  }

  /** Returns true if release 0.2.0 began this store, so that {@link #hasIssued} may miss a UID. */
  public boolean hasUntaggedKeys() {
    return all(BaseKey.TOKEN.label(), "").stream().anyMatch(key -> !hasIssued(key.uid()));
  }

  /** Returns the data keys that would be lost with the store. */
  public List<KeyInfo> storeOnly() {
    return search(key -> BaseKey.named(key.label()).isEmpty() && !derivation.isDerived(key));
  }

  /** Returns every version that is not retired, newest first, and creates none. */
  public List<KeyHandle> all(Label label, String caller) {
    requireOpen();
    History recent = histories.recent(label);
    History history = recent.serving(label).isPresent() ? recent : histories.read(label.name());
    int least = minVersion(label);
    return Stream.concat(
            history.newestFirst().map(version -> handle(label, history, version, caller)),
            merged.recent(label.name()).stream()
                .filter(version -> history.withUid(version.uid()).isEmpty())
                .map(version -> handle(label, History.EMPTY, version, caller)))
        .filter(key -> key.info().version() >= least)
        .toList();
  }

  private KeyHandle handle(Label label, History history, History.Version version, String caller) {
    return new KeyHandle(
        engines, new Engines.Demand(label, version, caller), history.info(label.name(), version));
  }

  /** Returns the stored versions with the wanted attributes, by label and then by version. */
  public List<KeyInfo> search(Predicate<KeyInfo> wanted) {
    requireOpen();
    List<KeyInfo> found = new ArrayList<>();
    for (String label : histories.labels()) {
      History history = histories.read(label);
      history.versions().forEach(version -> found.add(history.info(label, version)));
    }
    Set<String> own = found.stream().map(KeyInfo::uid).collect(Collectors.toSet());
    merged.read().stream()
        .filter(version -> !own.contains(version.uid()))
        .forEach(version -> found.add(History.EMPTY.info(MergedKeys.labelOf(version), version)));
    return found.stream()
        .filter(wanted)
        .sorted(Comparator.comparing(KeyInfo::label).thenComparingInt(KeyInfo::version))
        .toList();
  }

  /**
   * Stores a new version, waits two refresh intervals for the other servers to load it, and makes
   * it current. Rotations that overlap, on any servers, yield one version. The rotation of a
   * wrapping key also wraps its keys again.
   */
  public KeyInfo rotate(Label label, String by) {
    requireOpen();
    KeyInfo info = activate(label, rollover.stage(label, by), by);
    BaseKey.named(label.name()).ifPresent(base -> rollover.rewrap(base, by));
    return info;
  }

  /** Rotates a data label if it has a current version of at least this age. */
  public void rotateIfDue(Label label, Duration age) {
    requireOpen();
    rollover.stageIfDue(label, age, SCHEDULE).ifPresent(next -> activate(label, next, SCHEDULE));
  }

  private KeyInfo activate(Label label, History.Version version, String by) {
    if (storage.shared()) {
      try {
        Thread.sleep(interval.multipliedBy(2).toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw KeyException.unavailable(
            "the rollover of " + label.name() + " was interrupted: repeat it");
      }
    }
    return rollover.activate(label, version, by).info(label.name(), version);
  }

  /** Returns the public JWK for which keys are wrapped to import them. */
  public String importKey() {
    KeyHandle key = current(BaseKey.IMPORT.label(), "");
    return Transfer.ecKey((ECPublicKey) key.publicKey().orElseThrow(), key.uid())
        .build()
        .toJSONString();
  }

  /**
   * Imports a key as the next version of an importable label, which then rolls over to it.
   *
   * @param jwe the key's JWK in a compact JWE for {@link #importKey}
   */
  public KeyInfo put(Label label, String jwe, String by) {
    if (!label.importable()) {
      throw KeyException.refused(
          "label " + label.name() + " is not importable: change the policy, or rotate it instead");
    }
    History.Version version;
    try (Material key = Transfer.open(jwe, all(BaseKey.IMPORT.label(), ""), label.type())) {
      version = rollover.stage(label, key, by);
    }
    return activate(label, version, by);
  }

  /**
   * Returns one version of an exportable label as a JWK in a compact JWE for the recipient.
   *
   * @param grant an entry of the ring's record in force
   */
  public String export(Label label, ExportGrant grant, String by) {
    requireOpen();
    if (!label.exportable()) {
      throw KeyException.refused(
          "label " + label.name() + " is not exportable: change the policy to export it");
    }
    if (!grant.domain().equals(domain.name()) || !grant.label().equals(label.name())) {
      throw KeyException.refused(
          "the approved export is for another domain or label: use 'service key allow-export'");
    }
    if (!clock.instant().isBefore(grant.until())) {
      throw KeyException.refused(
          "the approved export ended at "
              + grant.until()
              + ": use 'service key allow-export' again");
    }
    History.Version version =
        histories
            .read(label.name())
            .numbered(grant.version())
            .orElseThrow(() ->
                KeyException.refused(
                    "label %s has no version %d: see 'service key list'"
                        .formatted(label.name(), grant.version())));
    requireNotRetired(label, version.uid());
    try (Material key = rollover.unwrap(version)) {
      String jwe = Transfer.export(version, key, grant.recipient());
      rollover.report("export", label.name(), version, by);
      return jwe;
    }
  }

  /**
   * Loads the current and new versions of the cacheable labels that have keys, now and whenever
   * another server changes them. Replaces the labels of an earlier call. A label that cannot be
   * read is logged, so that it does not stop the others.
   */
  public void prefetch(Collection<Label> labels) {
    requireOpen();
    refresher.prefetch(labels);
  }

  /** Drops expired keys, and reads the labels that other servers have changed. */
  public void refresh() {
    refresher.refresh();
  }

  /** Drops every cached key that a caller has used. Call it at logoff. */
  public void flush(String caller) {
    cache.flush(caller);
  }

  /** Returns the number of keys that the engines keep loaded. */
  public int cached() {
    return cache.size();
  }

  public List<EngineStatus> engines() {
    requireOpen();
    return engines.status();
  }

  /**
   * Returns rows for another part of the service, encrypted and authenticated under the root key.
   * Reading a row that was changed, renamed or moved throws {@link KeyException}. The deletion or
   * rollback of a row goes unnoticed.
   */
  public Storage rows(String owner) {
    return new SealedRows(storage, roots.current(), roots::accepted, domain, STATE + owner + "/");
  }

  private void requireOpen() {
    if (refresher.isStopped()) {
      throw KeyException.sealed();
    }
  }

  /** Wipes the root key and resets the engines. The store stays open. */
  @Override
  public void close() {
    refresher.stop();
    roots.close();
    engines.close();
  }
}
