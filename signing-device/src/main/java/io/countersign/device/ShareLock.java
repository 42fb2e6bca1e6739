package io.countersign.device;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Custody.Storage;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Unlocking;
import io.countersign.protocol.wire.LockState;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The lock on one key's share files: who may open it, and what each opening changes.
 *
 * <pre>
 *   unlock    opened by                 stays open
 *   request   an admitted request       for one computation; under an OrderHold for that order
 *   arming    an unlock request         until the device disarms; or under an OrderHold
 *   file      either, one last time     the share files are written back
 * </pre>
 *
 * <p>Opening the stored capsule replaces it, with a new group key if the cards have changed.
 *
 * <p>Secrets: the lock key while it is armed or held, and those of the {@link AnswerBook} and the
 * {@link ReceivedShares}. Thread-safe. Methods that open it write to disk, and throw
 * UncheckedIOException if they cannot.
 */
final class ShareLock implements AutoCloseable {
  private final String key;
  private final LockSetup setup;
  private final LockFolder folder;
  private final AnswerBook book;
  private final Map<Octets, Admitted> admitted = new HashMap<>();
  private final List<OrderHold> holds = new ArrayList<>();
  private final ReceivedShares received = new ReceivedShares();

  /** The requests that have opened it, until they expire. */
  private final Map<Octets, Opened> opened = new HashMap<>();

  private LockFile file;
  private @Nullable UnlockGroup nextGroup;
  private @Nullable AgreementKey kept;
  private boolean armed;

  /** True once the share files are back on disk. The lock then serves until they are loaded. */
  private boolean removed;

  private boolean closed;

  /**
   * A request that has passed the checks of I2.
   *
   * @param approved the request that the agents answered: itself or its batch
   * @param automatic true for an automatic record, which has no answers
   */
  private record Admitted(SignedRequest approved, boolean automatic, Optional<OrderHold> hold) {}

  /** The answers with which a request last opened the lock, as they were logged. */
  private record Opened(AnswerBook.Count count, Instant expires) {}

  ShareLock(String key, LockSetup setup, LockFolder folder, LockFile file) {
    this.key = key;
    this.setup = setup;
    this.folder = folder;
    this.book = new AnswerBook(new CardsInForce(setup.ring()));
    this.file = file;
    offer();
  }

  /** Writes a new lock that holds the given share files. */
  static ShareLock create(
      UnlockGroup group, Map<String, byte[]> files, LockSetup setup, LockFolder folder)
      throws IOException {
    try (P256KeyPair pair = P256Keys.generate()) {
      LockFile file = LockFile.create(group, 1, pair, setup.random()).with(files);
      setup.audit().accept(entry("node-share-locked", group));
      folder.write(group.key(), file);
      return new ShareLock(group.key(), setup, folder, file);
    }
  }

  synchronized LockFile file() {
    return file;
  }

  synchronized UnlockOffer currentOffer() {
    return book.current();
  }

  synchronized String state() {
    return isArmed() ? LockState.ARMED : signsAutomatic() ? LockState.HELD : LockState.LOCKED;
  }

  /** Returns true if it is shut, and too few of its cards are among those in force. */
  synchronized boolean isLost(Keepers inForce) {
    Keepers own = file.group().keepers();
    return kept == null
        && !removed
        && own.cards().stream().filter(inForce.cards()::contains).count() < own.need();
  }

  synchronized boolean isRemoved() {
    return removed;
  }

  /** Sets the group key that the next opening changes to; null to keep the present one. */
  synchronized void expect(@Nullable UnlockGroup group) {
    nextGroup = group == null || group.keepers().equals(file.group().keepers()) ? null : group;
  }

  /** Adds or removes share files, which needs no opening. */
  synchronized void change(UnaryOperator<LockFile> change) throws IOException {
    requireUsable();
    LockFile next = change.apply(file);
    if (!next.equals(file) && !removed) {
      folder.write(key, next);
    }
    file = next;
  }

  /** Notes the files of a new share that it has just stored. See {@link ReceivedShares}. */
  synchronized void received(Map<String, byte[]> files) {
    if (key.equals(RingRecord.SWA) && !closed) {
      received.add(files, setup.now());
      closeUnlessHeld();
    }
  }

  /** Takes answers, and returns the state of their request. */
  synchronized Unlocking take(SignedRequest request, List<UnlockAnswer> answers) {
    Octets id = request.id();
    boolean unlocks = UnlockDocument.isRequested(request.request());
    if (unlocks ? isArmed() || opened.containsKey(id) : isArmed() || isFor(Storage.ARMING)) {
      return new Unlocking(id, 0, List.of(), List.of(), "", unlocks, "");
    }
    Map<String, String> unusable = book.take(request, answers);
    AnswerBook.Count count = book.count(id);
    return new Unlocking(
        id,
        count.need(),
        count.agents(),
        List.copyOf(unusable.keySet()),
        isCurrent(count) ? "" : count.offer().text(),
        false,
        unusable.entrySet().stream()
            .map(one -> "the answer of " + one.getKey() + " " + one.getValue())
            .collect(Collectors.joining("; ")));
  }

  synchronized void end(Octets request) {
    admitted.values().removeIf(one -> one.approved().id().equals(request));
    book.end(request, setup.now(), setup.ring().sequence());
  }

  /**
   * Notes that a request has passed the checks of I2, if the share can be opened for it.
   *
   * @param approved the request itself, or its batch or grant
   * @throws RefusalException {@code unlock:arming}, {@code unlock:grant}, {@code unlock:answers},
   *     {@code share:locked}
   */
  synchronized void admit(
      Ring ring, SignedRequest request, SignedRequest approved, @Nullable Octets content) {
    if (isArmed()) {
      return;
    }
    boolean automatic = AutomaticRecord.isDeclared(ring, request.request());
    if (automatic) {
      closeUnlessHeld();
      if (!signsAutomatic()) {
        throw locked("share:locked");
      }
    } else if (isFor(Storage.ARMING)) {
      throw locked("unlock:arming");
    } else if (RequestKind.of(approved.request()) == RequestKind.GRANT) {
      throw new RefusalException(
          Code.NOT_AUTHORIZED,
          "unlock:grant",
          "key %s is unlocked for each request, which a grant cannot do: use a batch, or unlock = arming"
              .formatted(key));
    } else {
      requireAnswers(approved.id());
    }
    Optional<OrderHold> hold =
        automatic ? Optional.empty() : OrderHold.ofChange(ring, request.request(), content);
    admitted.put(request.id(), new Admitted(approved, automatic, hold));
  }

  /** Returns a sharing's files for a computation of an admitted request. */
  synchronized Map<String, byte[]> filesFor(Octets request, KeyId keyId) {
    Admitted one = admitted.get(request);
    if (isArmed() || (one != null && one.automatic())) {
      closeUnlessHeld();
      Map<String, byte[]> files = received.of(keyId);
      return files.isEmpty() ? heldFiles(hold -> true, keyId) : files;
    }
    if (one == null) {
      throw isFor(Storage.ARMING) ? locked("unlock:arming") : lacking(book.count(request));
    }
    try {
      open(one.approved(), one.hold());
      return keptFiles(keyId);
    } finally {
      closeUnlessHeld();
    }
  }

  /** Returns the files from which to deal for an order. */
  synchronized Map<String, byte[]> filesFor(ReshareOrder order) {
    return heldFiles(hold -> hold.covers(order), order.source().keyId());
  }

  /** Returns a sharing's files while the lock is armed or held. It opens nothing. */
  synchronized Map<String, byte[]> filesIfOpen(KeyId keyId) {
    return heldFiles(hold -> true, keyId);
  }

  /** Checks that the lock would be the same after a restart. */
  synchronized void requireStored() throws IOException {
    if (!removed && !folder.read(key).equals(file)) {
      throw new IOException("the lock of key " + key + " has changed on disk");
    }
  }

  synchronized boolean isOpenFor(ReshareOrder order) {
    return isHeld(hold -> hold.covers(order));
  }

  /** Carries out an unlock request that the device's agents have approved. */
  synchronized void unlock(SignedRequest request, Optional<OrderHold> hold) {
    try {
      open(request, hold);
      armed |= isFor(Storage.ARMING) && hold.isEmpty();
      book.end(request.id(), setup.now(), setup.ring().sequence());
    } finally {
      closeUnlessHeld();
    }
  }

  /** Ends what has expired, and follows the record as far as the lock can be opened. */
  synchronized void settle() {
    Instant now = setup.now();
    book.expire(now, setup.ring().sequence());
    opened.values().removeIf(one -> now.isAfter(one.expires()));
    admitted
        .values()
        .removeIf(one -> one.automatic() ? !signsAutomatic() : !book.holds(one.approved().id()));
    try {
      if (!removed && (nextGroup != null || isFor(Storage.FILE))) {
        if (kept == null && (isFor(Storage.FILE) || book.makeRoom())) {
          book.anyComplete().ifPresent(this::openToFollow);
        }
        if (kept != null) {
          renew(kept);
        }
      }
    } finally {
      armed &= removed || !isFor(Storage.REQUEST);
      closeUnlessHeld();
    }
  }

  private void openToFollow(Octets request) {
    logOpening(request, book.count(request));
    keep(book.open(request));
  }

  private void logOpening(Octets request, AnswerBook.Count count) {
    Map<String, Object> body =
        Map.of("key", key, "counter", count.offer().counter(), "agents", count.agents());
    setup.audit().accept(LogEntry.of("node-share-unlocked", request.hex(), body));
  }

  private void open(SignedRequest request, Optional<OrderHold> hold) {
    requireUsable();
    AnswerBook.Count count = requireAnswers(request.id());
    Instant expires = Instant.ofEpochSecond(request.request().notAfter());
    Opened earlier = opened.get(request.id());
    if (earlier == null || !earlier.count().equals(count)) {
      logOpening(request.id(), count);
    }
    AgreementKey lockKey = book.open(request.id());
    keep(lockKey);
    book.used(request.id(), setup.now(), setup.ring().sequence());
    if (!removed && (isCurrent(count) || nextGroup != null || isFor(Storage.FILE))) {
      renew(lockKey);
    }
    opened.put(request.id(), new Opened(count, expires));
    if (earlier == null) {
      hold.ifPresent(one -> holds.add(one.start(setup.now())));
    }
  }

  /** Replaces capsule and lock key, or returns the share files to the folder. */
  private void renew(AgreementKey lockKey) {
    try {
      if (isFor(Storage.FILE)) {
        setup.audit().accept(entry("node-lock-removed", file.group()));
        folder.restore(file.open(lockKey, name -> true));
        folder.delete(key);
        removed = true;
        armed = true;
        setup.vault().outdate();
        setup.reload().run();
      } else if (book.makeRoom()) {
        replaceCapsule(lockKey);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void replaceCapsule(AgreementKey lockKey) throws IOException {
    UnlockGroup group = nextGroup == null ? file.group() : nextGroup;
    try (P256KeyPair pair = P256Keys.generate()) {
      LockFile next =
          LockFile.create(group, file.counter() + 1, pair, setup.random())
              .with(file.open(lockKey, name -> true));
      if (nextGroup != null) {
        setup.audit().accept(entry("node-share-locked", group));
      }
      folder.write(key, next);
      file = next;
      nextGroup = null;
      book.replace(pair, setup.now());
      offer();
      keep(next.key(Optional.of(pair.pkcs8Pem())));
    }
  }

  private void offer() {
    AgreementKey recipient = AgreementKey.fresh();
    try {
      UnlockOffer offer =
          UnlockOffer.sign(
              file.group(),
              file.counter(),
              file.capsule(),
              recipient,
              setup.identity(),
              setup.vault().engine());
      book.offer(file, offer, recipient);
    } catch (RuntimeException damaged) {
      recipient.close();
      throw damaged;
    }
  }

  private Map<String, byte[]> heldFiles(Predicate<OrderHold> allows, KeyId keyId) {
    if (!isHeld(allows)) {
      throw locked("share:locked");
    }
    return keptFiles(keyId);
  }

  private Map<String, byte[]> keptFiles(KeyId keyId) {
    if (kept == null) {
      throw locked("share:locked");
    }
    return file.open(kept, LockFolder.of(keyId.toString()));
  }

  private void keep(@Nullable AgreementKey next) {
    if (kept != null) {
      kept.close();
    }
    kept = next;
  }

  private void closeUnlessHeld() {
    holds.removeIf(hold -> hold.isOver(setup.ring().snapshot(), setup.now()));
    received.expire(setup.ring().snapshot(), setup.now(), file.files().keySet());
    if (!armed && holds.isEmpty()) {
      keep(null);
    }
  }

  private boolean isHeld(Predicate<OrderHold> allows) {
    closeUnlessHeld();
    return isArmed() || holds.stream().anyMatch(allows);
  }

  private boolean signsAutomatic() {
    return !holds.isEmpty() || received.canSign(setup.ring());
  }

  private boolean isArmed() {
    return armed && !isFor(Storage.REQUEST);
  }

  private boolean isFor(String mode) {
    return setup.mode(key).equals(mode);
  }

  private boolean isCurrent(AnswerBook.Count count) {
    return count.offer().id().equals(book.current().id());
  }

  private AnswerBook.Count requireAnswers(Octets request) {
    AnswerBook.Count count = book.count(request);
    if (!count.isEnough()) {
      throw lacking(count);
    }
    return count;
  }

  private void requireUsable() {
    if (closed) {
      throw new RefusalException(setup.gate().shut(setup.device()));
    }
  }

  private RefusalException lacking(AnswerBook.Count count) {
    List<String> others = book.missing(count);
    int have = count.agents().size();
    String detail =
        "%s has %d of %d answers to unlock key %s; approve (again, after a restart): %s"
            .formatted(setup.device(), have, count.need(), key, String.join(", ", others));
    return new RefusalException(
        new Refusal(Code.NOT_READY, "unlock:answers", detail, have, count.need(), 0));
  }

  private RefusalException locked(String check) {
    Keepers lock = file.group().keepers();
    List<String> cards = lock.namesAlsoIn(Keepers.of(setup.ring(), key, setup.device()));
    return new RefusalException(
        Code.NOT_READY,
        check,
        "key %s is locked at %s: %s"
            .formatted(key, setup.device(), UnlockHint.of(setup.ring(), key, cards, lock.need())));
  }

  private static LogEntry entry(String kind, UnlockGroup group) {
    Keepers keepers = group.keepers();
    return LogEntry.of(
        kind,
        Map.of(
            "key",
            group.key(),
            "group",
            group.id().hex(),
            "need",
            keepers.need(),
            "agents",
            keepers.names()));
  }

  @Override
  public synchronized void close() {
    closed = true;
    armed = false;
    holds.clear();
    received.clear();
    admitted.clear();
    keep(null);
    book.close();
  }
}
