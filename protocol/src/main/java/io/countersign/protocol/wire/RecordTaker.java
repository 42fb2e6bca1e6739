package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the ring's next configuration record at a node (I3), one at a time and in this order:
 * verify, store on disk, log (I7), make current. It trusts only the admin key's signature, not the
 * sender. Not thread-safe; only the disk write runs on the executor.
 */
public final class RecordTaker {
  /** Log entry kind: this node applied a configuration record. */
  public static final String KIND = "node-record-taken";

  private static final Logger LOG = LoggerFactory.getLogger(RecordTaker.class);

  private final Ring ring;
  private final Keeper keeper;
  private final Executor disk;
  private boolean busy;

  /** The record store: a node's storage for the configuration records after record 0. */
  @FunctionalInterface
  public interface Keeper {
    /**
     * Stores and syncs a record.
     *
     * @throws IOException naming the file
     */
    void keep(Ring.Next next) throws IOException;

    /**
     * Returns a stored record, or record 0 if its file is known.
     *
     * @param sequence from 0
     * @throws IOException naming the file
     */
    default Optional<String> text(long sequence) throws IOException {
      return Optional.empty();
    }

    /** Returns an unverified record that another node has stored for this one. Does not block. */
    default Optional<String> waiting(long sequence) {
      return Optional.empty();
    }
  }

  /**
   * @param disk runs the blocking disk write
   */
  public RecordTaker(Ring ring, Keeper keeper, Executor disk) {
    this.ring = ring;
    this.keeper = keeper;
    this.disk = disk;
  }

  /**
   * Verifies a received record and starts storing it. When the stage completes, the caller calls
   * {@link #kept}, logs {@link #entry} and calls {@link #obey}, or {@link #giveUp} on failure.
   *
   * @return empty if another record is in progress, or this one is not next in sequence
   * @throws EvidenceException as {@link Ring#next}, except for a record out of sequence
   */
  public Optional<CompletionStage<Ring.Next>> begin(String text) {
    if (busy) {
      return Optional.empty();
    }
    Ring.Next next;
    try {
      next = ring.next(text);
    } catch (EvidenceException e) {
      if (e.check().equals("ring-record:sequence")) {
        return Optional.empty(); // A duplicate, or an earlier record has not arrived yet.
      }
      throw e;
    }
    return Optional.of(begin(next));
  }

  /**
   * Like {@link #begin(String)}, for a record that is already verified.
   *
   * @throws IllegalStateException if another record is in progress
   */
  public CompletionStage<Ring.Next> begin(Ring.Next next) {
    if (busy) {
      throw new IllegalStateException("another configuration record is being applied");
    }
    busy = true;
    return CompletableFuture.supplyAsync(() -> kept(next), disk);
  }

  /** Returns true if a record is in progress. */
  public boolean isBusy() {
    return busy;
  }

  private Ring.Next kept(Ring.Next next) {
    try {
      keeper.keep(next);
      return next;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the ring's configuration record cannot be stored: " + Causes.of(e), e);
    }
  }

  /**
   * Handles the result of storing a record, on the caller's thread.
   *
   * @return the record, or empty if storing failed, in which case another may begin
   */
  public Optional<Ring.Next> kept(Ring.@Nullable Next next, @Nullable Throwable failure) {
    if (next == null) {
      LOG.error("a configuration record could not be stored and was not applied", failure);
      giveUp();
    }
    return Optional.ofNullable(next);
  }

  /** Makes the record current. Call it only after its entry is in the node's log. */
  public void obey(Ring.Next next) {
    busy = false;
    ring.take(next);
    LOG.info("applied configuration record {}", next.sequence());
  }

  /** Abandons the record in progress, so that it can be received again. */
  public void giveUp() {
    busy = false;
  }

  /** Returns the log entry for applying a record. */
  public static LogEntry entry(long sequence, Octets hash) {
    return LogEntry.of(KIND, Map.of("sequence", sequence, "hash", hash.hex()));
  }
}
