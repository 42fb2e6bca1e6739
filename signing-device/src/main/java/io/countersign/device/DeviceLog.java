package io.countersign.device;

import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.log.ExcerptReader;
import io.countersign.device.internal.log.LedgerReplay;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.device.internal.log.LoggedHolds;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.TornEnd;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.RecordMark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A device's audit log, together with the state rebuilt from it at startup (I7). Entries are not
 * kept in memory, and are written on a dedicated thread.
 *
 * <p>Threading: the device actor has at most one {@link #append} outstanding, so its calls to
 * {@link #head} never wait for the disk.
 */
public final class DeviceLog implements AutoCloseable {
  /** Queue bound of the writer. The device has one append outstanding and its guard a few. */
  private static final int APPENDS_WAITING = 16;

  private final LogStore store;
  private final NodeLog log;
  private final GroupCommitter committer;
  private final HeadWitness heads;
  private final RecordMark records;
  private final LockOutMemory lockOuts;
  private final LoggedHolds holds;
  private final Optional<LedgerSnapshot> memory;
  private @Nullable LedgerReplay replay;

  DeviceLog(LogStore store, NodeLog log, LedgerReplay replay) {
    this.store = store;
    this.log = log;
    this.committer = GroupCommitter.start(log, APPENDS_WAITING);
    this.heads = replay.heads();
    this.records = replay.records();
    this.lockOuts = replay.lockOuts();
    this.holds = replay.holds();
    this.replay = replay;
    this.memory = replay.memory();
    memory.ifPresent(log::remember);
  }

  /**
   * Creates the log of a new device, once, at installation. This is separate from {@link #open} so
   * that a device that lost its log cannot start an empty one and forget its votes.
   *
   * @param folder the log directory; its parent must exist
   * @throws java.nio.file.FileAlreadyExistsException if a log exists already
   */
  public static void create(Path folder, String device, IdentitySigner identity, Clock clock)
      throws IOException {
    NodeLog.create(folder, owner(device, identity), clock).close();
  }

  /**
   * Opens a device's log: verifies and replays it.
   *
   * @throws io.countersign.protocol.log.LogDamaged if it is missing, altered or another node's
   * @throws io.countersign.protocol.log.LogInUse if another process has it
   */
  public static DeviceLog open(Path folder, String device, IdentitySigner identity, Clock clock)
      throws IOException {
    return open(FileLogStore.open(folder), device, identity, clock);
  }

  /**
   * Opens a log like {@link #open(Path, String, IdentitySigner, Clock)}, but from a store. Closes
   * the store on failure.
   */
  public static DeviceLog open(LogStore store, String device, IdentitySigner identity, Clock clock)
      throws IOException {
    return open(store, device, identity, clock, LogLimits.SEGMENT_OCTETS);
  }

  /**
   * Opens a log from a store, with a custom segment size.
   *
   * @param segmentOctets size in bytes at which a new segment starts; {@link
   *     LogLimits#SEGMENT_OCTETS} except in a simulator
   */
  public static DeviceLog open(
      LogStore store, String device, IdentitySigner identity, Clock clock, long segmentOctets)
      throws IOException {
    LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, clock);
    NodeLog log = NodeLog.open(store, owner(device, identity), clock, segmentOctets, replay);
    return new DeviceLog(store, log, replay);
  }

  static LogOwner owner(String device, IdentitySigner identity) {
    return new LogOwner(
        new NodeIdentity(device, identity.publicKey().serial()),
        identity::sign,
        (message, signature) -> IdentityVerifier.verify(identity.publicKey(), message, signature));
  }

  /**
   * Returns the remains of an interrupted write that were set aside on opening. They were never
   * acknowledged.
   */
  public Optional<TornEnd> torn() {
    return log.torn();
  }

  /** Returns the latest restore of this device from a backup, if any. */
  Optional<Restoration> restoration() {
    return log.restoration();
  }

  /** Reads a part of the log. It blocks on the disk, takes no lock, and may run on any thread. */
  LogExcerpt excerpt(Ring ring, LogQuestion question) throws IOException {
    return ExcerptReader.read(store, log.head(), ring, question);
  }

  /** Returns the log's latest signed checkpoint. */
  public LogHead head() {
    return log.head();
  }

  /**
   * Detects a rollback of this log; see {@link OwnHead#require(String, List, Ring.Party, NodeLog)}.
   */
  void requireOwnHead(String from, List<HeadStatement> told, Ring.Party self) {
    OwnHead.require(from, told, self, log);
  }

  /**
   * Returns the replayed ledger, once. The reference is dropped so that the ledger can shrink
   * later.
   *
   * @throws IllegalStateException if this version cannot read a log entry, or on a second call
   */
  AttemptLedger handOverLedger() {
    LedgerReplay ready = replay;
    if (ready == null) {
      throw new IllegalStateException("this log's memory was handed over before");
    }
    replay = null;
    return ready.ledger();
  }

  /** Sets the ledger to snapshot at the next segment. It must include the entries appended next. */
  void setLedger(AttemptLedger ledger) {
    memory.ifPresent(known -> known.setLedger(ledger));
  }

  /**
   * Reconciles the log with the current configuration record. Call it before the device acts.
   *
   * @throws IllegalArgumentException as {@link RecordMark#agree}
   * @throws IOException if it cannot be written
   */
  public void agree(Ring ring) throws IOException {
    records.agree(ring, log);
  }

  /** Returns the lock-outs logged before this start. */
  LockOutMemory lockOuts() {
    return lockOuts;
  }

  /** Returns the holds logged before this start. */
  LoggedHolds holds() {
    return holds;
  }

  /** Returns the checkpoints of other nodes logged before this start. */
  HeadWitness heads() {
    return heads;
  }

  /** Appends entries. The result completes when they are durable, and fails if the write failed. */
  CompletionStage<List<LogRecord>> append(List<LogEntry> entries) {
    return committer.submit(entries);
  }

  /** Waits for pending appends, then closes the log. */
  @Override
  public void close() throws IOException {
    committer.close();
  }
}
