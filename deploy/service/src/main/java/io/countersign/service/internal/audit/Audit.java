package io.countersign.service.internal.audit;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.Halt;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeLog;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyEvent;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a service's audit entries. An entry holds no data, key, token or password. If it cannot be
 * written, the act fails with a {@link ServiceException}. Thread-safe.
 */
public final class Audit implements Closeable {
  /** The outcome of a call that succeeded. */
  public static final String OK = "ok";

  /** The outcome of a call that could not be logged. */
  public static final String UNAVAILABLE = "audit-unavailable";

  /** The outcome of a call whose caller has used its part of a nearly full disk. */
  static final String OVER_QUOTA = "audit-quota";

  private static final Logger LOG = LoggerFactory.getLogger(Audit.class);
  private static final int MAX_WAITING = 16_384;
  private static final int MAX_CHARS = 200;
  private static final Pattern NAME = Pattern.compile("(local|ldap|radius|oidc):[\\w.@-]{1,64}");

  private final NodeLog log;
  private final GroupCommitter committer;
  private final Segments segments;
  private final Optional<Forwarder> forwarder;
  private final Usage usage;
  private final RefusalLimiter refusalLimiter = new RefusalLimiter();
  private final Denials denials = new Denials();
  private final DiskQuotas quotas = new DiskQuotas();
  private final AtomicReference<@Nullable Halt> halt = new AtomicReference<>();
  private final Clock clock;

  /** One thread may wait for the collector while the other sums up the omitted calls. */
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(2, DaemonThreads.factory("service-audit"));

  /**
   * The state of the trail.
   *
   * @param head the number of the last entry
   * @param collector the syslog collector's address; empty if there is none
   * @param forwarded the number of the last entry that was sent without a sign of loss
   * @param problem the reason why entries wait, or empty
   * @param acknowledged whether the collector has acknowledged the forwarded entries; if not,
   *     nothing shows that they arrived
   */
  public record Trail(
      long head, String collector, long forwarded, String problem, boolean acknowledged) {}

  private Audit(NodeLog log, Segments segments, Optional<Forwarder> forwarder, Clock clock) {
    this.log = log;
    this.committer = GroupCommitter.start(log, MAX_WAITING);
    this.segments = segments;
    this.forwarder = forwarder;
    this.clock = clock;
    this.usage = new Usage(clock.instant());
  }

  /**
   * Starts to write and to forward. Closing the result closes the log.
   *
   * @param folder the service's directory, which keeps the position of forwarding
   */
  public static Audit start(
      NodeLog log, Path logFolder, Path folder, String node, AuditSettings settings, Clock clock) {
    return start(log, logFolder, folder, node, settings, clock, logFolder.toFile());
  }

  /** Starts with another source of the disk's free and total space. */
  static Audit start(
      NodeLog log,
      Path logFolder,
      Path folder,
      String node,
      AuditSettings settings,
      Clock clock,
      File disk) {
    Segments segments = new Segments(logFolder);
    Optional<Forwarder> forwarder =
        settings
            .collector()
            .map(to -> new Forwarder(segments, folder, to, node, SyslogRound.Watch.USUAL));
    Audit audit = new Audit(log, segments, forwarder, clock);
    Runnable measure = () -> audit.quotas.measured(disk.getUsableSpace(), disk.getTotalSpace());
    measure.run();
    audit.repeat(1, measure);
    audit.repeat(60, audit::sumUp);
    audit.repeat(1, audit::resume);
    forwarder.ifPresent(one -> audit.repeat(1, () -> one.forward(log.head().n())));
    return audit;
  }

  /** Returns the first segment of a log that its syslog collector still needs, if it has one. */
  public static OptionalInt firstUnforwarded(Path logFolder, Path folder, AuditSettings settings) {
    return settings.collector().isEmpty()
        ? OptionalInt.empty()
        : OptionalInt.of(
            Forwarder.firstWaiting(new Segments(logFolder), folder, settings.collector().get()));
  }

  private void repeat(int seconds, Runnable task) {
    var _ = timer.scheduleWithFixedDelay(task, seconds, seconds, TimeUnit.SECONDS);
  }

  /** Completes once the entry is synced, on the log's thread, so dependent steps must be short. */
  public CompletableFuture<Void> record(LogEntry entry) {
    return record(entry, () -> {});
  }

  private CompletableFuture<Void> record(LogEntry entry, Runnable onSynced) {
    CompletableFuture<Void> synced = new CompletableFuture<>();
    var _ =
        committer
            .submit(List.of(entry))
            .whenComplete((written, failure) -> {
              if (failure == null) {
                onSynced.run();
                synced.complete(null);
              } else {
                synced.completeExceptionally(unwritable(failure));
              }
            });
    return synced;
  }

  private ServiceException unwritable(Throwable cause) {
    // A full queue is no halt: it passes by itself, and the metrics count the refused calls.
    Optional<Halt> failed = Halt.of(cause, clock.instant());
    if (failed.isPresent() && halt.compareAndSet(null, failed.get())) {
      LOG.error("calls are refused, because they cannot be audited: {}", Causes.of(cause));
    }
    return new ServiceException(
        503,
        UNAVAILABLE,
        "the audit log cannot be written, so the service does not act: see /v1/health, or try again");
  }

  /** Returns why the log could not be written, until that is in the log. */
  public Optional<String> halted() {
    return Optional.ofNullable(halt.get()).map(Halt::reason);
  }

  /**
   * A service that is not ready gets no calls, so it has to find out by itself that it can write.
   */
  private void resume() {
    Halt was = halt.get();
    if (was != null) {
      var _ = record(was.entry()).thenRun(() -> halt.compareAndSet(was, null));
    }
  }

  /** Returns once the entry is synced. */
  public void write(LogEntry entry) {
    await(record(entry));
  }

  /** Waits for a result of {@link #record} or {@link #call}. */
  public static void await(CompletableFuture<Void> synced) {
    try {
      synced.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ServiceException refusal ? refusal : e;
    }
  }

  /** Writes an act of the key server, and returns once it is synced. */
  public void keyEvent(KeyEvent event) {
    write(
        LogEntry.of(
            "key-" + event.action(),
            Map.of(
                "label", event.label(),
                "uid", event.uid(),
                "mechanism", event.mechanism(),
                "by", event.by())));
  }

  /**
   * Records and meters a call of an authenticated caller, as {@link #record} does. Denied and
   * malformed calls beyond the caller's limit are only counted.
   *
   * @param op one of a fixed set of names, never the caller's own text
   * @param outcome {@link #OK}, or the code of the refusal
   * @param bytes the size of the input
   * @param details further fields; long texts are cut
   */
  public CompletableFuture<Void> call(
      String caller, String op, String outcome, long bytes, Map<String, Object> details) {
    usage.count(caller, op, outcome.equals(OK), bytes);
    if (denials.omits(caller, op, outcome, quotas.isExceededBy(caller))) {
      return CompletableFuture.completedFuture(null);
    }
    Map<String, Object> body = new HashMap<>(details);
    body.replaceAll((key, value) -> value instanceof String text ? cut(text) : value);
    body.putAll(Map.of("caller", caller, "op", op, "outcome", outcome, "bytes", bytes));
    return record(LogEntry.of("call", body), () -> quotas.charge(caller, body));
  }

  /** Refuses a caller who would fill the log's disk. */
  public void requireQuota(String caller) {
    if (quotas.isExceededBy(caller)) {
      throw new ServiceException(
          429,
          OVER_QUOTA,
          "the audit log's disk is nearly full, and this caller has used its part: ask the service's operators to free some space");
    }
  }

  private static String cut(String text) {
    return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
  }

  /**
   * Notes a refused call of somebody who is not authenticated, without waiting.
   *
   * @param op one of a fixed set of names, as is the code
   */
  public void stranger(InetAddress address, String op, String code) {
    refusalLimiter.note(address, op, code).ifPresent(this::recordLater);
  }

  /**
   * Writes the name that a wrong password was given for. The throttling of logons bounds these
   * entries. A text that is no logon name is left out, since it may be a misplaced password.
   */
  public void logonFailed(String name, InetAddress address, ServiceException failure) {
    if (failure.code().equals("logon-failed") && NAME.matcher(name).matches()) {
      write(LogEntry.of("logon-failed", Map.of("name", name, "address", address.getHostAddress())));
    }
  }

  private void sumUp() {
    refusalLimiter.sumUp().ifPresent(this::recordLater);
    denials.sumUp().forEach(this::recordLater);
  }

  private void recordLater(LogEntry entry) {
    var _ = record(entry);
  }

  public Usage.Report usage() {
    return usage.report();
  }

  public Trail trail() {
    long head = log.head().n();
    return forwarder.map(one -> one.trail(head)).orElseGet(() -> new Trail(head, "", 0, "", false));
  }

  /** Returns the lines of the latest entries, newest first and without seals. */
  public List<String> tail(int count) throws IOException {
    return segments.latest(count, log.head().n());
  }

  @Override
  public void close() throws IOException {
    timer.shutdown();
    forwarder.ifPresent(Forwarder::close);
    sumUp();
    committer.close();
  }
}
