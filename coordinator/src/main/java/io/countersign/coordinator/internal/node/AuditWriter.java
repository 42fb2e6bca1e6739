package io.countersign.coordinator.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.internal.status.Counters;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.NoticeLog;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Coalescer;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes rate-limited audit entries for rejected requests, unreadable messages (I8) and other
 * nodes' log heads. Callers do not wait for the write. A flood becomes a few entries and a count,
 * and at most {@link NoticeLog#MAX_PENDING} entries wait for the disk.
 */
public final class AuditWriter extends AbstractBehavior<AuditWriter.Message> {

  /** Minimum interval between entries for one node's log head. */
  static final Duration WITNESS_EVERY = Duration.ofMinutes(10);

  /**
   * The same interval for devices, approvers' nodes and services. They check their logs against
   * these entries, so a rollback is detected only up to the last one.
   */
  static final Duration WITNESS_SIGNER_EVERY = Duration.ofSeconds(1);

  private static final String REFUSED = "submit-refused";

  public sealed interface Message {}

  /**
   * A client was rejected.
   *
   * @param requester the name from its certificate, or {@code unknown}
   * @param request id of the rejected request, if it has one
   */
  public record Refused(String check, String requester, Optional<Octets> request, String detail)
      implements Message {}

  /** A message could not be opened, or is not for a coordinator. */
  public record Unreadable(String check, String detail) implements Message {}

  /** A node reported its log head. */
  public record HeadReported(String from, HeadStatement head) implements Message {}

  /** Tells the parent that the audit log could not be written. */
  public record LogFailed(Throwable cause) {}

  private record Recorded() implements Message {}

  private record Lost(Throwable cause) implements Message {}

  private enum Flush implements Message {
    COUNTS
  }

  private final CoordinatorSetup setup;
  private final Clock clock;

  private final ActorRef<LogFailed> parent;
  private final Counters counters;
  private final NoticeLog notices;
  private HeadWitness heads;

  private AuditWriter(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      GroupCommitter log,
      HeadWitness heads,
      Counters counters,
      ActorRef<LogFailed> parent) {
    super(context);
    context.setLoggerName(AuditWriter.class);
    this.counters = counters;
    this.setup = setup;
    this.clock = setup.clock();

    this.parent = parent;
    this.notices =
        new NoticeLog(
            clock,
            NoticeLog.BAD_MESSAGE,
            context::getLog,
            entry ->
                context.pipeToSelf(
                    log.submit(List.of(entry)),
                    (records, failure) -> failure == null ? new Recorded() : new Lost(failure)));
    this.heads = heads;
    timers.startTimerWithFixedDelay(Flush.COUNTS, Coalescer.WINDOW);
  }

  public static Behavior<Message> create(
      CoordinatorSetup setup,
      GroupCommitter log,
      HeadWitness heads,
      Counters counters,
      ActorRef<LogFailed> parent) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new AuditWriter(context, timers, setup, log, heads, counters, parent)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Refused.class, this::onRefused)
        .onMessage(Unreadable.class, this::onUnreadable)
        .onMessage(HeadReported.class, this::onHeadReported)
        .onMessage(Flush.class, m -> onFlush())
        .onMessage(Recorded.class, m -> onRecorded())
        .onMessage(Lost.class, this::onLost)
        .build();
  }

  private Behavior<Message> onRefused(Refused refused) {
    counters.refused(refused.check());
    Map<String, Object> alike = Map.of("check", refused.check(), "requester", refused.requester());
    notices.refused(REFUSED, alike, refused.request().orElse(null), refused.detail());
    return this;
  }

  private Behavior<Message> onUnreadable(Unreadable message) {
    notices.badMessage(message.check(), message.detail());
    return this;
  }

  /** Logs another node's head, so that truncating that node's log can be detected (I7). */
  private Behavior<Message> onHeadReported(HeadReported told) {
    HeadStatement head = told.head();
    if (head.equals(HeadStatement.NONE)) {
      return this;
    }
    if (!head.node().equals(told.from())) {
      notices.badMessage(
          "heads:statement", told.from() + " told the head of another node as its own");
      return this;
    }
    boolean signer =
        setup
            .ring()
            .party(told.from())
            .filter(party ->
                party.role() == Role.DEVICE
                    || party.role() == Role.AGENTS
                    || party.role() == Role.SERVICE)
            .isPresent();
    Duration every = signer ? WITNESS_SIGNER_EVERY : WITNESS_EVERY;
    HeadWitness.Taken taken =
        heads.take(
            List.of(head), setup.ring(), setup.name(), clock.instant(), every, WITNESS_EVERY);
    heads = notices.witnessed(taken, told.from() + " told");
    return this;
  }

  private Behavior<Message> onFlush() {
    notices.flush();
    return this;
  }

  private Behavior<Message> onRecorded() {
    notices.written();
    return this;
  }

  private Behavior<Message> onLost(Lost lost) {
    parent.tell(new LogFailed(lost.cause()));
    return this;
  }
}
