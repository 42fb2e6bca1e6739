package io.countersign.device;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareLabel;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A device's key shares. On disk there is one encrypted, write-once file per key, family and row.
 * At startup they are decrypted into the arithmetic engine and verified against the configuration
 * record (I1). The vault of a guarded device holds shares only between {@link #arm} and {@link
 * #disarm}.
 *
 * <p>Secrets: the shares, inside the engine; erased by {@link #disarm()} and {@link #close()}.
 * Thread-safe.
 */
public final class ShareVault implements AutoCloseable {
  /** Orders the loading of shares and the changes to their files, which run on several threads. */
  private static final AtomicLong TICKS = new AtomicLong();

  private final SecretArithmetic engine;
  private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
  private volatile Content content;

  /**
   * The latest candidate of each key that is being reshared, by key name. It serves from the moment
   * that a record commits it, until the shares are reloaded. Written under the write lock.
   */
  private final Map<String, Held> staged = new ConcurrentHashMap<>();

  /** The tick at which share files last appeared. */
  private final AtomicLong outdatedAt = new AtomicLong();

  private volatile Runnable onDisarm = () -> {};

  /** True once permanently closed. Written under the write lock. */
  private volatile boolean closed;

  /**
   * The loaded shares.
   *
   * @param wanted ids of the keys for which shares were expected
   * @param begun the tick before the first file was read
   */
  private record Content(
      Map<KeyId, Held> held,
      Set<KeyId> wanted,
      List<String> problems,
      long begun,
      KeptPassphrase passphrase) {
    private static final Content NONE =
        new Content(Map.of(), Set.of(), List.of(), 0, new KeptPassphrase());

    void erase() {
      held.values().forEach(share -> share.share().close());
      passphrase.erase();
    }
  }

  /**
   * A verified share.
   *
   * @param files the SHA-256 of each row's file, if the vault loaded it from there
   */
  record Held(String key, PublicRecord record, KeyShare share, List<Octets> files) {
    Held(String key, PublicRecord record, KeyShare share) {
      this(key, record, share, List.of());
    }

    String label() {
      return key + "/" + record.family().label();
    }
  }

  /**
   * @param wanted ids of the keys for which shares were expected
   */
  ShareVault(SecretArithmetic engine, List<Held> shares, Set<KeyId> wanted, List<String> problems) {
    this(engine, shares, wanted, problems, tick());
  }

  /**
   * @param begun a {@link #tick} from before the first file was read
   */
  ShareVault(
      SecretArithmetic engine,
      List<Held> shares,
      Set<KeyId> wanted,
      List<String> problems,
      long begun) {
    this.engine = engine;
    Map<KeyId, Held> held = new LinkedHashMap<>();
    shares.forEach(share -> held.put(share.record().keyId(), share));
    this.content =
        new Content(
            Collections.unmodifiableMap(held),
            Set.copyOf(wanted),
            List.copyOf(problems),
            begun,
            new KeptPassphrase());
  }

  static long tick() {
    return TICKS.incrementAndGet();
  }

  /** Creates an empty vault, to be filled by {@link #arm}. */
  public static ShareVault closed(SecretArithmetic engine) {
    return new ShareVault(engine, List.of(), Set.of(), List.of());
  }

  /**
   * Creates a vault from in-memory shares.
   *
   * @param shares returns this device's share for each sharing; the caller keeps ownership
   */
  public static ShareVault dealt(
      Ring ring,
      String device,
      Function<PublicRecord, DealtShare> shares,
      SecretArithmetic engine) {
    List<Held> held = new ArrayList<>();
    for (Ring.KeySet key : ring.keysOf(device)) {
      for (PublicRecord record : key.families().values()) {
        held.add(new Held(key.name(), record, shares.apply(record).load(engine)));
      }
    }
    return new ShareVault(engine, held, wanted(ring, device), List.of());
  }

  /** Returns the ids of the device's shares in the configuration, except those of locked keys. */
  static Set<KeyId> wanted(Ring ring, String device) {
    return ring.keysOf(device).stream()
        .filter(key -> !ring.policy().custody().isLocked(key.name()))
        .flatMap(key -> key.families().values().stream())
        .map(PublicRecord::keyId)
        .collect(toUnmodifiableSet());
  }

  /**
   * Returns true if the vault was loaded for exactly the keys that the configuration now assigns.
   */
  boolean isOf(Ring ring, String device) {
    Content loaded = content;
    return loaded.begun() >= outdatedAt.get() && loaded.wanted().equals(wanted(ring, device));
  }

  /** Makes {@link #isOf} false until the vault has shares whose loading began after this call. */
  void outdate() {
    outdatedAt.accumulateAndGet(tick(), Math::max);
  }

  /** Sets what else to erase when the vault disarms or closes. No computation runs meanwhile. */
  void onDisarm(Runnable erase) {
    onDisarm = erase;
  }

  /** Returns true if a key's shares in a directory are locked, so that no passphrase opens them. */
  public static boolean isLocked(Path folder, String key) {
    return new LockFolder(folder).has(key);
  }

  /**
   * Writes a device's share of one key and family, one file per row. A crash never leaves a partial
   * file under a final name, and files are never overwritten.
   *
   * @param folder the device's share directory, created with mode 0700 if missing; its parent must
   *     exist
   * @param key name of the key set
   * @param deviceSerial serial of the device's identity key
   * @param share the dealt share; the caller closes it
   * @param vaultKey the key that encrypts the files; the caller closes it
   * @throws java.nio.file.FileAlreadyExistsException if one of the files exists; then nothing is
   *     written
   */
  public static void write(
      Path folder, String key, String deviceSerial, DealtShare share, VaultKey vaultKey)
      throws IOException {
    ShareFiles files = new ShareFiles(folder);
    files.createFolder();
    PublicRecord record = share.record();
    for (int row = 0; row < share.size(); row++) {
      files.requireAbsent(files.path(key, record, row));
    }
    for (int row = 0; row < share.size(); row++) {
      byte[] secret = share.octets(row);
      try {
        byte[] sealed = vaultKey.seal(label(record, deviceSerial, row), secret);
        files.write(files.path(key, record, row), sealed);
      } finally {
        Arrays.fill(secret, (byte) 0);
      }
    }
  }

  /** Writes a share of one row from inside its engine, in the same way. The caller closes it. */
  public static void write(
      Path folder,
      String key,
      String deviceSerial,
      PublicRecord record,
      SecretInteger share,
      VaultKey vaultKey)
      throws IOException {
    ShareFiles files = new ShareFiles(folder);
    files.createFolder();
    files.requireAbsent(files.path(key, record, 0));
    files.write(files.path(key, record, 0), vaultKey.seal(label(record, deviceSerial, 0), share));
  }

  /**
   * Derives the key that encrypts a directory's shares, with one scrypt run.
   *
   * @param key name of a key set that has a share there
   * @param passphrase the vault's passphrase; the caller closes it
   * @return the key, which the caller closes
   * @throws ShareFileException.WrongPassphrase if the passphrase is wrong
   */
  public static VaultKey vaultKey(
      Path folder, String key, PublicRecord record, Passphrase passphrase, SecretArithmetic engine)
      throws IOException {
    ShareFiles files = new ShareFiles(folder);
    return ShareSealing.vaultOf(files.read(files.path(key, record, 0)), passphrase, engine);
  }

  /**
   * Derives the key that encrypts new shares in a directory, with one scrypt run. It is the key of
   * the shares that are there, or a new one for a device that has none yet.
   *
   * @param passphrase the vault's passphrase; the caller closes it
   * @return the key, which the caller closes
   * @throws ShareFileException.WrongPassphrase if the passphrase is wrong
   */
  public static VaultKey sealingKey(Path folder, Passphrase passphrase, SecretArithmetic engine)
      throws IOException {
    return new ShareFiles(folder)
        .any()
        .map(file -> ShareSealing.vaultBeside(file, passphrase, engine))
        .orElseGet(() -> ShareSealing.newVault(passphrase, ScryptCost.DEFAULT, engine));
  }

  /**
   * Returns true if a directory has all rows of a share. It compares the full key id inside the
   * files, because an attacker could match the prefix in their names.
   *
   * @param key name of the key set
   */
  public static boolean has(Path folder, String key, PublicRecord record) {
    ShareFiles files = new ShareFiles(folder);
    return IntStream.range(0, record.phf().size())
        .allMatch(row -> isOf(record, row, files, files.path(key, record, row)));
  }

  private static boolean isOf(PublicRecord record, int row, ShareFiles files, Path file) {
    try {
      if (Files.notExists(file)) {
        return false;
      }
      ShareLabel found = ShareSealing.labelOf(files.read(file));
      return found.equals(label(record, found.deviceSerial(), row));
    } catch (IOException | ShareFileException e) {
      return false; // Loading the share reports the cause.
    }
  }

  /**
   * Loads one share into the engine and verifies it against its public sharing data. For use before
   * a ring lists the key.
   *
   * @param key name of the key set
   * @param device the device's index in that key, from 1
   * @return the share, which the caller closes
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed {@code share:value} if the share does
   *     not match
   * @throws ShareFileException.Damaged if a file was altered
   */
  public static KeyShare load(
      Path folder,
      String key,
      String deviceSerial,
      PublicRecord record,
      int device,
      VaultKey vaultKey)
      throws IOException {
    ShareFiles files = new ShareFiles(folder);
    List<SecretInteger> rows = new ArrayList<>();
    boolean usable = false;
    try {
      for (int row = 0; row < record.phf().size(); row++) {
        byte[] sealed = files.read(files.path(key, record, row));
        rows.add(vaultKey.open(sealed, label(record, deviceSerial, row)));
      }
      KeyShare share = KeyShare.of(record, device, rows);
      share.checkAgainst(record);
      usable = true;
      return share;
    } finally {
      if (!usable) {
        rows.forEach(SecretInteger::close);
      }
    }
  }

  static ShareLabel label(PublicRecord record, String deviceSerial, int row) {
    return new ShareLabel(
        record.keyId().toString(), deviceSerial, record.family().label(), row, record.shareBits());
  }

  /**
   * Loads all shares that the configuration assigns to the device, and verifies {@code v^s = v_s}
   * for each. Missing or damaged shares are listed in {@link #problems()}; the others are usable.
   * Also destroys the share files of deleted keys.
   *
   * @param passphrase the vault's passphrase; the caller closes it
   * @throws ShareFileException.WrongPassphrase if the passphrase is wrong
   */
  public static ShareVault open(
      Path folder, Ring ring, String device, Passphrase passphrase, SecretArithmetic engine) {
    return new VaultOpener(new ShareFiles(folder), ring, device, passphrase, engine).open();
  }

  /**
   * Keeps a copy of the passphrase as long as the shares that were just loaded, so that a locked
   * share opens without a call of the device's token.
   */
  public void keep(Passphrase passphrase) {
    exclusively(() -> {
      if (content.begun() > 0) {
        content.passphrase().keep(passphrase);
      }
    });
  }

  /** Derives a share file's key, from the kept passphrase if there is one. The caller closes it. */
  VaultKey keyOf(byte[] file, ShareSource source) {
    return content.passphrase().keyOf(file, engine).orElseGet(() -> source.vaultKey(file));
  }

  /** Returns {@code name/family} for each usable share. */
  public List<String> ready() {
    return content.held().values().stream().map(Held::label).toList();
  }

  /** Returns one sentence per unusable share, with the cause and the remedy. */
  public List<String> problems() {
    return content.problems();
  }

  /** Returns the engine that holds the shares. */
  public SecretArithmetic engine() {
    return engine;
  }

  /** Returns true if the vault is permanently closed. */
  boolean isClosed() {
    return closed;
  }

  /** Returns all usable shares. */
  Collection<Held> held() {
    return content.held().values();
  }

  /** Returns the usable share with the given key id. */
  Optional<Held> held(KeyId keyId) {
    // Look among the candidates first: a reload removes one only after it has replaced the content.
    return staged.values().stream()
        .filter(held -> held.record().keyId().equals(keyId))
        .findFirst()
        .or(() -> Optional.ofNullable(content.held().get(keyId)));
  }

  /** Keeps a candidate loaded, unless the device was disarmed meanwhile. Takes ownership of it. */
  void stage(Held candidate, Gate gate) {
    exclusively(() -> {
      eraseStaged(held -> held.key().equals(candidate.key()));
      if (closed || !gate.isOpen()) {
        candidate.share().close();
      } else {
        staged.put(candidate.key(), candidate);
      }
    });
  }

  /** Erases a candidate from memory, if it is loaded. */
  void unstage(KeyId keyId) {
    exclusively(() -> eraseStaged(held -> held.record().keyId().equals(keyId)));
  }

  /** Erases a key's candidate from memory, if one is loaded. */
  void unstage(String key) {
    if (staged.containsKey(key)) {
      exclusively(() -> eraseStaged(held -> held.key().equals(key)));
    }
  }

  private void eraseStaged(Predicate<Held> which) {
    for (Held held : List.copyOf(staged.values())) {
      if (which.test(held)) {
        staged.remove(held.key());
        held.share().close();
      }
    }
  }

  /** Runs the work under the read lock, so that no share is erased meanwhile. */
  <T> T using(Supplier<T> work) {
    lock.readLock().lock();
    try {
      return work.get();
    } finally {
      lock.readLock().unlock();
    }
  }

  /**
   * Replaces this vault's shares with those of a freshly opened one, and erases the old ones. If
   * this vault is closed, it erases the new ones too.
   *
   * @param opened a vault with the same engine; the caller must not use or close it afterwards
   */
  public void arm(ShareVault opened) {
    if (!opened.engine.equals(engine)) {
      throw new IllegalArgumentException("the shares are in another engine");
    }
    replace(opened.content, false);
  }

  /** Waits for running computations, then erases the shares as thoroughly as the engine can. */
  public void disarm() {
    exclusively(() -> {
      replace(Content.NONE, false);
      eraseStaged(held -> true);
      onDisarm.run();
    });
  }

  private void replace(Content next, boolean forGood) {
    exclusively(() -> {
      closed |= forGood;
      if (forGood) {
        onDisarm.run();
      }
      Content before = content;
      content = closed ? Content.NONE : next;
      before.erase();
      if (closed) {
        next.erase();
      }
      eraseStaged(held -> closed || next.held().containsKey(held.record().keyId()));
    });
  }

  private void exclusively(Runnable change) {
    lock.writeLock().lock();
    try {
      change.run();
    } finally {
      lock.writeLock().unlock();
    }
  }

  /**
   * Erases the shares as thoroughly as the engine can, and closes the vault permanently.
   * Idempotent.
   */
  @Override
  public void close() {
    replace(Content.NONE, true);
  }

  @Override
  public String toString() {
    return "ShareVault[" + ready() + ", redacted]";
  }
}
