package io.countersign.device.internal.log;

import io.countersign.device.DeviceLimits;
import io.countersign.device.LockOutMemory;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.LedgerCapacity;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.RecordMark;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a device's state from its audit log in one streaming pass. It drops expired requests and
 * retires attempts on the way, so that a long log needs no more memory than a running device.
 *
 * <p>Expiry is judged by the earlier of the entry's time and the current time, so that a clock that
 * is or was ahead does not drop valid requests. Not thread-safe.
 */
public final class LedgerReplay implements Consumer<LogRecord> {
  /** Number of entries between two sweeps for expired requests. */
  public static final int STRIDE = 1_000;

  private final LedgerCapacity room;
  private final Clock clock;
  private AttemptLedger ledger = AttemptLedger.EMPTY;
  private HeadWitness heads = HeadWitness.NONE;
  private final RecordMark ringRecords = new RecordMark();
  private final LockOutMemory lockOuts = new LockOutMemory();
  private final LoggedHolds holds = new LoggedHolds();
  private final LatestRecords notices = new LatestRecords(LedgerSnapshot::topic);
  private long records;
  private @Nullable IllegalStateException unreadable;

  public LedgerReplay(DeviceLimits limits, Clock clock) {
    this.room = new LedgerCapacity(limits);
    this.clock = clock;
  }

  @Override
  public void accept(LogRecord record) {
    if (unreadable != null) {
      return;
    }
    try {
      ledger = after(record);
      heads = heads.replayed(record);
      ringRecords.accept(record);
      lockOuts.accept(record);
      holds.accept(record);
      notices.accept(record);
    } catch (IllegalStateException e) {
      unreadable = e;
      return;
    }
    records++;
    if (records % STRIDE == 0) {
      Instant when = earlier(record.at(), clock.instant());
      ledger = room.settledIfOver(ledger.forget(when), when);
    }
  }

  private AttemptLedger after(LogRecord record) {
    if (!record.kind().equals(LedgerSnapshot.KIND)) {
      return EventReader.read(record).map(ledger::with).orElse(ledger);
    }
    try {
      return LedgerSnapshot.restored(ledger, record);
    } catch (IllegalArgumentException | ArithmeticException | EvidenceException e) {
      throw EventReader.unreadable(record, e);
    }
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /**
   * Returns the rebuilt ledger.
   *
   * @throws IllegalStateException if this version cannot read an entry: a device that does not know
   *     what it did must not act
   */
  public AttemptLedger ledger() {
    if (unreadable != null) {
      throw unreadable;
    }
    return ledger;
  }

  /** Returns the source of segment snapshots; empty if an entry was unreadable. */
  public Optional<LedgerSnapshot> memory() {
    return unreadable == null ? Optional.of(new LedgerSnapshot(ledger, notices)) : Optional.empty();
  }

  /** Returns the logged lock-outs. */
  public LockOutMemory lockOuts() {
    return lockOuts;
  }

  public LoggedHolds holds() {
    return holds;
  }

  /** Returns the latest configuration record that the log mentions. */
  public RecordMark records() {
    return ringRecords;
  }

  /** Returns the logged checkpoints of other nodes. */
  public HeadWitness heads() {
    return heads;
  }
}
