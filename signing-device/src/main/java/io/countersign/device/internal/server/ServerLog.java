package io.countersign.device.internal.server;

import io.countersign.device.MessageServerSetup;
import io.countersign.device.internal.core.OperatorMessages;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.device.internal.log.NoticeLimiter;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.ServerProtocol.Pass;
import io.countersign.protocol.wire.Subject;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Writes a message server's audit log, and runs each forwarding action, in order, once its entry is
 * durable (I7). Not thread-safe.
 */
public final class ServerLog {
  private static final int APPENDS_WAITING = 4;

  private final WriteAheadQueue queue;
  private final MessageServerSetup setup;
  private final String device;
  private final Supplier<Logger> operatorLog;
  private NoticeLimiter notices = NoticeLimiter.NONE;

  /**
   * Takes ownership of the log.
   *
   * @param operatorLog the operator log, which also receives the notices
   */
  public ServerLog(MessageServerSetup setup, Supplier<Logger> operatorLog) {
    this.queue = new WriteAheadQueue(GroupCommitter.start(setup.log(), APPENDS_WAITING));
    this.setup = setup;
    this.device = DeviceQueue.deviceOf(setup);
    this.operatorLog = operatorLog;
  }

  public void started() {
    queue.add(
        LogEntry.of("node-started", Map.of("device", device, "record", setup.ring().hash().hex())));
  }

  public void linked(boolean now) {
    operatorLog.get().info("{} {}", device, now ? "is connected" : "is not connected any more");
    queue.add(LogEntry.of(now ? "device-linked" : "device-lost", Map.of("device", device)));
  }

  public void passedIn(DeviceQueue.Waiting next, Runnable act) {
    queue.add(passed("passed-in", "from", next.from(), next.about(), next.message()), act);
  }

  public void passedOut(String to, Subject about, SealedEnvelope sealed, Runnable act) {
    queue.add(passed("passed-out", "to", to, about, sealed), act);
  }

  /** Builds the entry for a forwarded message; empty if it concerns no request, like a probe. */
  private static Optional<LogEntry> passed(
      String kind, String direction, String party, Subject about, SealedEnvelope sealed) {
    Octets request = about.request();
    if (request.length() != Pass.REQUEST_OCTETS) {
      return Optional.empty();
    }
    Map<String, Object> body = new LinkedHashMap<>();
    body.put(direction, party);
    body.put("attempt", (long) about.attempt());
    body.put("octets", (long) sealed.length());
    return Optional.of(LogEntry.of(kind, request.hex(), body));
  }

  public void recordTaken(Ring.Next next, Runnable act) {
    queue.add(Optional.of(RecordTaker.entry(next.sequence(), next.hash())), act);
  }

  public void lockedOut(LockedOut out) {
    notice(new DeviceEvent.SenderLockedOut(out));
  }

  /** Logs a refusal, rate-limited so that refusals cannot fill the disk (I8). */
  public void refused(String check, String detail) {
    Instant now = setup.clock().instant();
    NoticeLimiter.Noted noted =
        notices.note(new DeviceEvent.BadMessage(check, detail), check, now, setup.limits());
    notices = noted.notices();
    noted.records().forEach(this::notice);
  }

  private void notice(DeviceEvent record) {
    operatorLog.get().warn("{}", OperatorMessages.of(record).text());
    queue.add(EventWriter.entry(record));
  }

  /** See {@link WriteAheadQueue#next}. */
  public Optional<CompletionStage<List<LogRecord>>> next() {
    return queue.next();
  }

  /** See {@link WriteAheadQueue#synced}. */
  public void synced() {
    queue.synced();
  }

  /** See {@link WriteAheadQueue#afterFailure}. */
  public CompletionStage<List<LogRecord>> afterFailure(LogEntry entry) {
    return queue.afterFailure(entry);
  }

  /** Waits for the running write, then closes the log. */
  public void close() throws IOException {
    queue.close();
  }
}
