package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.countersign.device.internal.ledger.ConfigCommitment;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.device.internal.reshare.Participant;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.pause.PauseHandover;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.WireException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Participant} on one thread of its own, so that signing never queues behind a
 * resharing. Replies reach the device actor as {@link CoreMessage.Reshared}. Thread-safe.
 */
final class ReshareRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ReshareRunner.class);
  private static final String DISPATCHER = "countersign.device.reshare-dispatcher";

  /** Bound on the bytes of waiting messages. The front bounds their number. */
  private static final long WAITING_BYTES = 8 * 1024 * 1024;

  private final DeviceSetup setup;
  private final ActorRef<CoreMessage> device;
  private final Executor thread;
  private final VaultShares storage;
  private final Participant participant;
  private final PauseHandover handover = new PauseHandover();
  private final AtomicLong waiting = new AtomicLong();
  private final AtomicBoolean cleaning = new AtomicBoolean();

  /** The record for which the last cleanup succeeded. */
  private volatile long cleaned = -1;

  private volatile boolean holdsSecrets;
  private volatile boolean closed;
  private String lastProblem = "";

  ReshareRunner(ActorContext<CoreMessage> context, DeviceSetup setup, ShareLocks locks) {
    this.setup = setup;
    this.device = context.getSelf();
    this.thread =
        context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER));
    this.storage = new VaultShares(setup, locks);
    this.participant =
        new Participant(
            setup.name(),
            statement -> Octets.of(setup.identity().sign(statement.toByteArray())),
            setup.vault().engine(),
            setup.random(),
            storage,
            this::shut);
  }

  /** Returns the thread, for other slow work that must not delay signing. */
  Executor thread() {
    return thread;
  }

  private Optional<Refusal> shut() {
    return closed
        ? Optional.of(Refusal.of(Refusal.Code.NOT_READY, "share", setup.name() + " is stopping"))
        : setup.gate().refusal(setup.name());
  }

  /** Queues a message. It always gets exactly one reply. */
  void ask(
      String from,
      DeviceProtocol.Reshare carrier,
      ConfigCommitment promise,
      List<SignedPause> pauses) {
    ReshareMessage message;
    try {
      message = ReshareMessage.of(carrier);
    } catch (WireException e) {
      Refusal unreadable =
          Refusal.of(Refusal.Code.BAD_REQUEST, e.check(), String.valueOf(e.getMessage()));
      reply(from, new ReshareMessage.Declined(Octets.EMPTY, 0, carrier.type(), unreadable, 0));
      return;
    }
    int bytes = carrier.payload().length();
    if (waiting.addAndGet(bytes) > WAITING_BYTES) {
      waiting.addAndGet(-bytes);
      long retry = setup.limits().retryAfter().toMillis();
      Refusal busy = Refusal.busy(setup.name() + " has too many messages of a resharing", retry);
      reply(from, Participant.declined(message, busy, 0));
      return;
    }
    thread.execute(() -> {
      reply(
          from,
          message instanceof ReshareMessage.AskPromise ask
              ? promised(ask, promise)
              : withPromise(answer(message, pauses), promise));
      waiting.addAndGet(-bytes);
    });
  }

  /** Notes another device's receipt for a pause, for which a dealing may be waiting. */
  void noteReceipt(String receipt, List<SignedPause> pauses) {
    handover.note(receipt, pauses, setup.ring().snapshot());
  }

  private void reply(String to, ReshareMessage message) {
    device.tell(new CoreMessage.Reshared(to, message));
  }

  private ReshareMessage promised(ReshareMessage.AskPromise ask, ConfigCommitment promise) {
    boolean bound = promise.given() && promise.sequence() == ask.sequence();
    try {
      return new ReshareMessage.Promised(
          ask.sequence(), bound ? storage.kept(promise.digest()) : Octets.EMPTY);
    } catch (IOException e) {
      String detail = setup.name() + " cannot use its disk: " + Causes.of(e);
      return Participant.declined(
          ask, Refusal.of(Refusal.Code.NOT_READY, "reshare:storage", detail), 0);
    }
  }

  /** Adds to a statement the next record that the device is bound to, if people approved it. */
  private ReshareMessage withPromise(ReshareMessage reply, ConfigCommitment promise) {
    Optional<Path> folder = setup.shares().folder();
    if (!(reply instanceof ReshareMessage.Applied applied)
        || !promise.given()
        || promise.sequence() <= setup.ring().sequence()
        || folder.isEmpty()) {
      return reply;
    }
    try {
      return new ReshareMessage.Applied(
          applied.statement(),
          new VotedRecords(folder.get()).read(promise.sequence(), promise.digest()));
    } catch (IOException e) {
      LOG.error("{} cannot read the record that it is bound to: {}", setup.name(), e.toString());
      return reply;
    }
  }

  private synchronized ReshareMessage answer(ReshareMessage message, List<SignedPause> pauses) {
    try {
      if (closed) {
        return Participant.declined(message, shut().orElseThrow(), 0);
      }
      Ring ring = setup.ring().snapshot();
      Instant now = setup.clock().instant();
      Optional<String> wait =
          message instanceof ReshareMessage.Deal deal
              ? ReshareOrder.pending(ring, now).stream()
                  .filter(order -> order.id().equals(deal.order()))
                  .findFirst()
                  .flatMap(
                      order -> handover.whyWait(order, deal.header().targets(), pauses, ring, now))
              : Optional.empty();
      return wait.isPresent()
          ? Participant.declined(
              message, Refusal.of(Refusal.Code.NOT_READY, "reshare:paused", wait.get()), 0)
          : participant.answer(message, ring, now);
    } catch (RuntimeException e) {
      LOG.error("{} failed in a resharing", setup.name(), e);
      Refusal failed = RefusalException.unexpected(setup.name(), e);
      return Participant.declined(
          message, Refusal.of(Refusal.Code.NOT_READY, failed.check(), failed.detail()), 0);
    } finally {
      holdsSecrets = participant.holdsSecrets();
    }
  }

  /** Starts a cleanup if the record has changed, or if a disarmed device holds a run's secrets. */
  void tick() {
    Ring ring = setup.ring();
    boolean due =
        (ring.sequence() != cleaned
                && Feature.CUSTODY.in(ring.formatVersion())
                && setup.shares().folder().isPresent())
            || (holdsSecrets && !setup.gate().isOpen());
    if (due && cleaning.compareAndSet(false, true)) {
      thread.execute(this::clean);
    }
  }

  private synchronized void clean() {
    cleaning.set(false);
    if (closed) {
      return;
    }
    if (!setup.gate().isOpen()) {
      participant.close();
    }
    Ring ring = setup.ring().snapshot();
    try {
      participant.clean(ring, setup.clock().instant());
      cleaned = ring.sequence();
    } catch (IOException e) {
      if (!lastProblem.equals(e.toString())) {
        lastProblem = e.toString();
        LOG.error(
            "{} cannot destroy obsolete shares, and keeps trying: {}", setup.name(), lastProblem);
      }
    }
    holdsSecrets = participant.holdsSecrets();
  }

  /** Waits for the message in progress, and erases the secrets of unfinished runs. Idempotent. */
  void close() {
    closed = true;
    synchronized (this) {
      participant.close();
    }
  }
}
