package io.countersign.device;

import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.LockState;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shares of a device that its agents lock. The {@link ShareVault} never holds them: each is
 * loaded for one computation and erased. {@link #settle} makes the folder follow the record.
 *
 * <p>Secrets: those of each {@link ShareLock}, and of the {@link LockedShareLoader}. All are erased
 * when the vault disarms. Thread-safe.
 */
final class ShareLocks {
  private final LockSetup setup;
  private final Optional<LockFolder> folder;
  private final LockGroups groups;
  private final LockedShareLoader loader;
  private final Map<String, ShareLock> locks = new ConcurrentHashMap<>();
  private final Map<String, String> problems = new ConcurrentHashMap<>();

  /** Hash of the record that the folder is known to match. */
  private volatile Octets settled = Octets.EMPTY;

  ShareLocks(LockSetup setup) {
    this.setup = setup;
    this.folder = setup.shares().folder().map(LockFolder::new);
    this.groups = new LockGroups(setup);
    this.loader = new LockedShareLoader(setup);
    setup.vault().onDisarm(this::forget);
  }

  private void forget() {
    locks.values().forEach(ShareLock::close);
    locks.clear();
    settled = Octets.EMPTY;
    loader.forget();
  }

  /** Returns true if the key's shares come from here, and not from the vault. */
  boolean governs(String key) {
    return locks.containsKey(key)
        || (folder.isPresent() && setup.ring().policy().custody().isLocked(key));
  }

  Optional<ShareLock> lock(String key) {
    return Optional.ofNullable(locks.get(key));
  }

  Collection<ShareLock> all() {
    return locks.values();
  }

  /** Returns the governed key that has this sharing in the current record. */
  Optional<Ring.KeySet> keyOf(KeyId keyId) {
    return setup.ring().keys().stream()
        .filter(key -> governs(key.name()) && sharing(key, keyId).isPresent())
        .findAny();
  }

  private static Optional<PublicRecord> sharing(Ring.KeySet key, KeyId keyId) {
    return key.families().values().stream().filter(one -> one.keyId().equals(keyId)).findAny();
  }

  /** Returns true if a key's lock holds all files of a sharing. */
  boolean has(String key, PublicRecord record) {
    Predicate<String> rows = LockFolder.of(record.keyId().toString());
    return lock(key)
        .filter(
            one -> one.file().files().keySet().stream().filter(rows).count() == record.phf().size())
        .isPresent();
  }

  /** Returns true if a verified share is loaded, or a lock holds it. */
  boolean isUsable(KeyId keyId) {
    return keyOf(keyId)
        .map(key -> has(key.name(), sharing(key, keyId).orElseThrow()))
        .orElseGet(() -> setup.vault().held(keyId).isPresent());
  }

  /** Returns {@code name/family} for each share that is loaded or locked. */
  List<String> ready() {
    Set<String> ready = new LinkedHashSet<>(setup.vault().ready());
    for (Ring.KeySet key : setup.ring().keysOf(setup.device())) {
      key.families().values().stream()
          .filter(record -> has(key.name(), record))
          .forEach(record -> ready.add(key.name() + "/" + record.family().label()));
    }
    return List.copyOf(ready);
  }

  /** Returns the state of each governed key of this device, with the whole offer. */
  List<LockState> states() {
    return setup.ring().keysOf(setup.device()).stream()
        .map(Ring.KeySet::name)
        .filter(this::governs)
        .map(this::state)
        .toList();
  }

  private LockState state(String key) {
    ShareLock lock = locks.get(key);
    String problem = problems.getOrDefault(key, "");
    if (lock == null) {
      return new LockState(key, LockState.LOCKING, 0, List.of(), Octets.EMPTY, "", problem);
    }
    UnlockOffer offer = lock.currentOffer();
    Keepers keepers = offer.keepers();
    // A replaced card's successor has the same name, and no part in the lock.
    List<String> inForce =
        keepers.cards().stream()
            .filter(groups.keepers(key).cards()::contains)
            .map(Keepers.Keeper::name)
            .toList();
    return new LockState(
        key,
        lock.state(),
        keepers.need(),
        inForce,
        offer.id(),
        offer.text(),
        problem.isEmpty() ? loss(key).orElseGet(() -> groups.difference(key, keepers)) : problem);
  }

  /** Returns the cause and the cure, if nobody can open a key's lock any more. */
  Optional<String> loss(String key) {
    return lock(key)
        .filter(lock -> lock.isLost(groups.keepers(key)))
        .map(lock ->
            "its lock of key %s is lost, because too few of the lock's cards are in force: cancel any pending resharing, and run 'countersign device replace %s --with NEW'"
                .formatted(key, setup.device()));
  }

  /**
   * Checks that a new share of a key could be opened. A commit counts on every acknowledged share.
   *
   * @throws RefusalException {@code share:locked}
   */
  void requireNotLost(String key) {
    Optional<String> loss = loss(key);
    if (loss.isPresent()) {
      throw new RefusalException(Refusal.Code.NOT_READY, "share:locked", loss.get());
    }
  }

  /** Makes the group key that the next opening needs, if any. It may take seconds. */
  void prepare(String key) {
    Optional<UnlockGroup> next = groups.next(key, lock(key));
    lock(key).ifPresent(lock -> lock.expect(next.orElse(null)));
  }

  /**
   * Opens a share for one computation of an admitted request. Call it within {@link
   * ShareVault#using}.
   *
   * @throws RefusalException if it stays locked
   */
  <T> T withShare(Ring.KeySet key, Job job, Function<ShareVault.Held, T> work) {
    PublicRecord record = sharing(key, job.keyId()).orElseThrow();
    Map<String, byte[]> files = required(key.name()).filesFor(job.id().request(), job.keyId());
    try (KeyShare share = loader.load(key, record, files)) {
      return work.apply(new ShareVault.Held(key.name(), record, share));
    }
  }

  /** Like {@link #withShare(Ring.KeySet, Job, Function)}, for dealing under an order. */
  <T> T withShare(ReshareOrder order, Function<KeyShare, T> work) {
    try (KeyShare share =
        loader.load(order.key(), order.source(), required(order.name()).filesFor(order))) {
      return work.apply(share);
    }
  }

  /**
   * Loads a share whose lock is armed or held, for a rehearsal.
   *
   * @throws RefusalException if it is neither
   */
  <T> T withOpenShare(Ring.KeySet key, PublicRecord record, Function<KeyShare, T> work) {
    try (KeyShare share =
        loader.load(key, record, required(key.name()).filesIfOpen(record.keyId()))) {
      return work.apply(share);
    }
  }

  /** See {@link ShareInventory#admit}. */
  void admit(Ring ring, SignedRequest request, SignedRequest approved, @Nullable Octets content) {
    String key = request.request().key();
    if (governs(key)) {
      required(key).admit(ring, request, approved, content);
    }
  }

  ShareLock required(String key) {
    return lock(key)
        .orElseThrow(() ->
            new RefusalException(
                Refusal.Code.NOT_READY,
                "share:locked",
                "%s has not locked its share of key %s: %s"
                    .formatted(
                        setup.device(), key, problems.getOrDefault(key, "try again shortly"))));
  }

  /**
   * Stores new share files. Those of a locked key never lie on disk under the passphrase alone.
   *
   * @return true if they went into the key's lock
   * @throws RefusalException if the key's cards cannot lock them
   */
  synchronized boolean store(String key, Map<String, byte[]> files) throws IOException {
    LockFolder shares = folder.orElseThrow();
    if (!setup.ring().policy().custody().isLocked(key) && !shares.has(key)) {
      shares.restore(files);
      return false;
    }
    settle(key, Map.of()); // Loads the lock after a restart.
    requireNotLost(key);
    settle(key, files);
    if (!required(key).file().files().keySet().containsAll(files.keySet())) {
      throw new IOException(problems.getOrDefault(key, "the device is disarmed"));
    }
    required(key).received(files);
    return true;
  }

  /** Removes a sharing's files from a key's lock. */
  synchronized void destroy(String key, KeyId id) throws IOException {
    ShareLock lock = locks.get(key);
    LockFolder files = folder.orElseThrow();
    Predicate<String> names = LockFolder.of(id.toString());
    if (lock != null) {
      lock.change(file -> file.without(names));
      settled = Octets.EMPTY; // A device that has left the key drops its empty lock.
    } else if (isStored(key, id)) {
      files.write(key, files.read(key).without(names));
    }
  }

  /** Returns true if a key's lock file holds any file of a sharing, also before it is loaded. */
  boolean isStored(String key, KeyId id) throws IOException {
    ShareLock lock = locks.get(key);
    LockFolder files = folder.orElseThrow();
    if (lock == null && !files.has(key)) {
      return false;
    }
    LockFile file = lock == null ? files.read(key) : lock.file();
    return file.files().keySet().stream().anyMatch(LockFolder.of(id.toString()));
  }

  /**
   * Returns the cards that open a key's lock, if it holds any share; also before it is loaded. A
   * lock that cannot be read has nothing left to lose.
   */
  Optional<Keepers> keepers(String key) {
    try {
      Optional<LockFile> file = lock(key).filter(one -> !one.isRemoved()).map(ShareLock::file);
      if (file.isEmpty() && folder.isPresent() && folder.get().has(key)) {
        file = Optional.of(folder.get().read(key));
      }
      return file.filter(one -> !one.files().isEmpty()).map(one -> one.group().keepers());
    } catch (IOException | EvidenceException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns true if {@link #settle} may have work. */
  boolean isDue() {
    return folder.isPresent() && (!locks.isEmpty() || !settled.equals(setup.ring().hash()));
  }

  /**
   * Locks the share files that the record wants locked, drops those of deleted keys, and closes
   * what must no longer be open. It may take seconds. A failure is reported with the key's state,
   * and the next call tries again.
   */
  synchronized void settle() throws IOException {
    Ring ring = setup.ring().snapshot();
    if (ring.hash().equals(settled) && locks.values().stream().noneMatch(ShareLock::isRemoved)) {
      whileArmed(() -> locks.values().forEach(ShareLock::settle));
      return;
    }
    Set<String> keys = new LinkedHashSet<>(folder.orElseThrow().keys());
    keys.addAll(locks.keySet());
    ring.keys().stream()
        .map(Ring.KeySet::name)
        .filter(key -> governs(key) && isWanted(key))
        .forEach(keys::add);
    problems.keySet().retainAll(keys);
    settled = ring.hash();
    keys.forEach(key -> settle(key, Map.of()));
  }

  private void settle(String key, Map<String, byte[]> added) {
    if (setup.ring().policy().custody().isLocked(key)) {
      setup.vault().unstage(key); // The key may have been locked during a resharing.
    }
    try {
      if (whileArmed(() -> read(key))) {
        Optional<UnlockGroup> next = isWanted(key) ? groups.next(key, lock(key)) : Optional.empty();
        if (whileArmed(() -> follow(key, next, added))) {
          return;
        }
      }
    } catch (RuntimeException failed) {
      problems.put(key, "its lock file cannot be used: " + Causes.of(failed));
    }
    settled = Octets.EMPTY;
  }

  private void read(String key) throws IOException {
    LockFolder files = folder.orElseThrow();
    if (!locks.containsKey(key) && files.has(key)) {
      locks.put(key, new ShareLock(key, setup, files, files.read(key)));
    }
  }

  private void follow(String key, Optional<UnlockGroup> next, Map<String, byte[]> added)
      throws IOException {
    LockFolder files = folder.orElseThrow();
    boolean locked = setup.ring().policy().custody().isLocked(key);
    problems.remove(key);
    if (lock(key).filter(ShareLock::isRemoved).isPresent()) {
      if (!locked && !isLoaded(key)) {
        return;
      }
      drop(key);
    }
    if (next.isPresent() && loss(key).isPresent() && required(key).file().files().isEmpty()) {
      drop(key); // The cards changed while the device waited for its share. It starts a new lock.
    }
    Map<String, byte[]> plain = new HashMap<>(locked ? files.unlocked(key) : Map.of());
    plain.putAll(added);
    if (!locks.containsKey(key) && next.isPresent()) {
      locks.put(key, ShareLock.create(next.get(), plain, setup, files));
    }
    ShareLock lock = locks.get(key);
    if (lock == null) {
      groups.keepers(key).obstacle().ifPresent(why -> problems.put(key, why));
      return;
    }
    plain.keySet().removeAll(lock.file().files().keySet());
    lock.change(file -> file.with(plain));
    if (locked) {
      files.destroyUnlocked(lock.file());
    }
    lock.change(file -> file.without(this::hasEnded));
    if (!isWanted(key) && lock.file().files().isEmpty()) {
      files.delete(key);
      drop(key);
      return;
    }
    lock.expect(next.orElse(null));
    lock.settle();
  }

  private void drop(String key) {
    lock(key).ifPresent(ShareLock::close);
    locks.remove(key);
  }

  /** Returns true if the device holds the key, or is to receive a share of it. */
  private boolean isWanted(String key) {
    Ring ring = setup.ring();
    return ring.keysOf(setup.device()).stream().anyMatch(held -> held.name().equals(key))
        || ring.policy().custody().reshare(key).flatMap(o -> o.holder(setup.device())).isPresent();
  }

  private boolean isLoaded(String key) {
    return setup.vault().held().stream().anyMatch(held -> held.key().equals(key));
  }

  /** Returns true for the name of a share file of a deleted or replaced key. */
  private boolean hasEnded(String name) {
    Ring ring = setup.ring().snapshot();
    return isOf(ring.retiredKeys().stream(), name)
        && !isOf(ring.keysOf(setup.device()).stream(), name);
  }

  private static boolean isOf(Stream<Ring.KeySet> keys, String name) {
    return keys.flatMap(key -> key.families().values().stream())
        .anyMatch(record -> LockFolder.of(record.keyId().toString()).test(name));
  }

  /** Work on the folder. */
  interface Work {
    void run() throws IOException;
  }

  /** Runs work and returns true, unless the device is disarmed. Disarming waits for it. */
  boolean whileArmed(Work work) {
    return setup
        .vault()
        .using(() -> {
          if (!setup.gate().isOpen() || setup.vault().isClosed()) {
            return false;
          }
          try {
            work.run();
            return true;
          } catch (IOException e) {
            throw new UncheckedIOException(Causes.of(e), e);
          }
        });
  }
}
