package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.WireException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state machine that carries out the ring's pending resharings. The same inputs in the same
 * contexts give the same effects. Not thread-safe.
 *
 * <p>Orders run side by side, and those that finish together share one automatic record. The admin
 * key is committed with or after the other ordered keys. A scheduled or catch-up refresh gives way
 * to {@link Proposals}.
 */
public final class CustodyDriver {
  /** The interval at which the driver needs a {@link CustodyInput.Tick}. */
  public static final Duration TICK = Duration.ofMillis(500);

  /**
   * The surroundings of one step.
   *
   * @param ring a {@link Ring#snapshot}
   * @param monotonicNow for deadlines and pauses, on the same clock as the health
   */
  public record Context(Ring ring, Health health, Instant wallClock, Instant monotonicNow) {}

  private final Promises promises = new Promises();
  private final Proposals proposals = new Proposals();
  private final RecordSigning record;
  private final Receipts receipts = new Receipts();
  private final AppliedRecords applied = new AppliedRecords();
  private Map<Octets, OrderProgress> orders = Map.of();
  private boolean recovered;

  /**
   * Creates the driver of one life of a coordinator.
   *
   * @param identity the coordinator's identity key; {@link CustodyEffect.Compute} jobs use it too
   */
  public CustodyDriver(String coordinator, Jws.Signer identity) {
    this.record = new RecordSigning(coordinator, identity, promises, proposals);
  }

  /** Takes one step, and returns its effects. */
  public List<CustodyEffect> step(CustodyInput input, Context context) {
    Turn turn = new Turn(context);
    update(turn);
    take(turn, input);
    // No record can verify what an interim coordinator signs.
    if (recovered && turn.ring().interimCoordinator().isEmpty()) {
      if (!orders.isEmpty() || !turn.ring().policy().custody().leaving().isEmpty()) {
        promises.ask(turn);
      }
      record.settle(turn);
      applied.ask(turn);
      receipts.ask(turn, applied);
      for (OrderProgress order : orders.values()) {
        order.settle(turn, !record.isBusy() && whyGivingWay(turn, order).isEmpty());
      }
      commit(turn);
    }
    return turn.effects();
  }

  private void update(Turn turn) {
    Map<Octets, OrderProgress> pending = new LinkedHashMap<>();
    for (ReshareOrder order : ReshareOrder.pending(turn.ring(), turn.wallClock())) {
      OrderProgress known = orders.get(order.id());
      if (known != null) {
        known.update(turn, order);
      }
      pending.put(order.id(), known != null ? known : new OrderProgress(order));
    }
    orders = pending;
    receipts.update(turn);
    promises.update(turn);
    applied.update(turn);
  }

  private void take(Turn turn, CustodyInput input) {
    if (input instanceof CustodyInput.Recovered) {
      recovered = true;
      receipts.startWaiting(turn);
    } else if (input instanceof CustodyInput.FromDevice m) {
      onReply(turn, m);
    } else if (input instanceof CustodyInput.RecordRequested m) {
      if (!m.state().isOpen()) {
        applied.requestEnded(turn);
      }
      if (record.on(turn, m).contains(AutomaticRecord.SHARE_LOST)) {
        orders.values().stream()
            .filter(order -> order.result().isPresent())
            .forEach(order -> order.fail(turn, "a device has lost a share that it acknowledged"));
      }
    } else if (input instanceof CustodyInput.Checked m) {
      orders.values().forEach(order -> order.on(turn, m));
    } else if (input instanceof CustodyInput.Drafted m) {
      record.on(turn, m);
      if (m.document().isEmpty()) {
        orders.values().stream()
            .filter(order -> m.orders().contains(order.order().id()))
            .forEach(order -> order.fail(turn, "no record can commit it: " + m.problem()));
      }
    } else if (!(input instanceof CustodyInput.Tick)) {
      throw new IllegalStateException("no handler for " + input.getClass());
    }
  }

  private void onReply(Turn turn, CustodyInput.FromDevice reply) {
    ReshareMessage message;
    try {
      message = ReshareMessage.of(reply.message());
    } catch (WireException e) {
      turn.effect(new CustodyEffect.Unreadable(e.check(), reply.device() + ": " + e.getMessage()));
      return;
    }
    OrderProgress order = orders.get(message.order());
    if (message instanceof ReshareMessage.Destroyed destroyed) {
      receipts.on(turn, reply.device(), destroyed.receipt());
    } else if (message instanceof ReshareMessage.Promised promised) {
      promises.on(turn, reply.device(), promised);
    } else if (message instanceof ReshareMessage.Applied answer) {
      applied.on(turn, reply.device(), answer);
    } else if (order != null) {
      order.on(turn, reply.device(), message);
    }
  }

  private void commit(Turn turn) {
    if (orders.values().stream().anyMatch(order -> order.isAdvancing(turn))) {
      return;
    }
    List<AutomaticDrafts.Commit> commits =
        orders.values().stream()
            .filter(order -> whyGivingWay(turn, order).isEmpty() && precedingKeys(order).isEmpty())
            .flatMap(order -> order.result().stream())
            .toList();
    List<String> departures = receipts.departures(turn);
    if (!commits.isEmpty() || !departures.isEmpty()) {
      record.begin(turn, commits, departures);
    }
  }

  private Optional<String> whyGivingWay(Turn turn, OrderProgress progress) {
    ReshareOrder order = progress.order();
    return switch (order.reason()) {
      case ORDERED -> Optional.empty();
      case SCHEDULED ->
          ReshareOrder.nextRefresh(turn.ring(), order.key())
              .flatMap(due -> proposals.whyWaiting(turn, due));
      case CATCH_UP -> proposals.whyWaiting(turn, Instant.EPOCH);
    };
  }

  /** Returns the unfinished keys for which a finished order of the admin key waits. */
  private List<String> precedingKeys(OrderProgress admin) {
    if (!admin.order().name().equals(RingRecord.SWA) || admin.result().isEmpty()) {
      return List.of();
    }
    return orders.values().stream()
        .filter(other -> other.order().isExplicit() && other.result().isEmpty())
        .map(other -> other.order().name())
        .toList();
  }

  /** Describes the state after a step. Pass that step's context. */
  public CustodyView view(Context context) {
    Turn turn = new Turn(context);
    Ring ring = context.ring();
    return new CustodyView(
        ring.sequence(),
        receipts.view(ring),
        orders.values().stream().map(order -> order.view(turn, hold(turn, order))).toList(),
        ring.policy().custody().leaving());
  }

  /** Describes the devices' statements after a step. Pass that step's context. */
  public RecordProgress progress(Context context) {
    return applied.view(context.ring());
  }

  private Optional<OrderViews.Stage> hold(Turn turn, OrderProgress order) {
    if (!recovered) {
      return Optional.of(OrderViews.Stage.waiting(false, "the coordinator reads its journal"));
    }
    Optional<OrderViews.Stage> deadlock = CommitDeadlock.find(turn, promises.bound());
    if (deadlock.isPresent()) {
      return deadlock;
    }
    if (record.isBusy()) {
      return Optional.of(record.stage(turn));
    }
    if (order.result().isPresent() && record.isHeld(turn)) {
      String note =
          "a device refused the commit; if it was restored, run 'countersign backup restore confirm'";
      return Optional.of(OrderViews.Stage.waiting(true, note));
    }
    Optional<String> proposal = whyGivingWay(turn, order);
    if (proposal.isPresent()) {
      return Optional.of(OrderViews.Stage.waiting(false, proposal.get()));
    }
    List<String> first = precedingKeys(order);
    String note = "the admin key is committed after " + String.join(", ", first);
    return first.isEmpty() ? Optional.empty() : Optional.of(OrderViews.Stage.waiting(false, note));
  }
}
