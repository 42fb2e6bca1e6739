package io.countersign.device.internal.reshare;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.reshare.internal.ReshareMessage.Acknowledged;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A device's durable memory of one order, and the decisions that depend on it. Runs are numbered by
 * their epoch, and a device never returns to a lower number. Immutable; holds no secret.
 *
 * @param v format version
 * @param base the keyId of the sharing that the order ends
 * @param explicit true if a record lists the order
 * @param highest the highest epoch number for which the device has made a key or a dealing
 * @param dealt its latest dealing, if any
 * @param candidates its shares that a record may still commit
 */
@ReadsUpTo(OrderJournal.VERSION)
public record OrderJournal(
    int v,
    Octets order,
    String key,
    Octets base,
    boolean explicit,
    int highest,
    List<Dealt> dealt,
    List<Acknowledged> candidates) {
  static final int VERSION = 1;

  /**
   * The most candidates of one order. None can be dropped to make room, because a coordinator may
   * hold enough acknowledgements to commit it.
   */
  public static final int MAX_CANDIDATES = 32;

  /** The check of a refusal after which only a run with a higher number can succeed. */
  static final String EPOCH = "reshare:epoch";

  public OrderJournal {
    dealt = List.copyOf(dealt);
    candidates = List.copyOf(candidates);
  }

  static OrderJournal of(ReshareOrder order) {
    Octets base = order.source().keyId().octets();
    return new OrderJournal(
        VERSION, order.id(), order.name(), base, order.isExplicit(), 0, List.of(), List.of());
  }

  /** Returns true if the share was stored in full. Until then a candidate has no signature. */
  static boolean isComplete(Acknowledged candidate) {
    return candidate.signature().length() > 0;
  }

  /**
   * Returns true if a candidate is the key's current sharing, but its commit recorded other
   * continuity keys than the run announced. A device's first acknowledgement for a key has only its
   * identity signature, so old copies of enough devices can forge a commit's acknowledgements.
   */
  boolean isForged(Ring ring) {
    return ring.key(key).stream()
        .anyMatch(current ->
            candidates.stream()
                .filter(OrderJournal::isComplete)
                .filter(one -> current.record().families().containsValue(one.keyId().hex()))
                .anyMatch(one -> !ContinuityKeys.areListedIn(ring, current, one.signature())));
  }

  /** Refuses a run that a later one has replaced. */
  void requireCurrent(int epoch) {
    if (epoch < highest) {
      throw over("a run for epoch " + highest + " has begun");
    }
  }

  /** Refuses a second encryption key for a run, and a run whose result could not be kept. */
  void requireNewRun(int epoch) {
    if (epoch <= highest) {
      throw over("the run for epoch " + highest + " has ended here, or a restart erased its key");
    }
    if (candidates.stream().filter(OrderJournal::isComplete).count() >= MAX_CANDIDATES) {
      throw new RefusalException(
          Code.NOT_READY,
          "reshare:full",
          "%d runs of this order were never committed: order it again with 'countersign key refresh %s'"
              .formatted(MAX_CANDIDATES, key));
    }
  }

  /** Returns the dealing already made for this run, and refuses a second one for its number. */
  Optional<Dealt> dealing(Run run) {
    int epoch = run.header().epoch();
    requireCurrent(epoch);
    Optional<Dealt> made = dealt.stream().filter(one -> one.epoch() == epoch).findFirst();
    if (made.isPresent() && !made.get().run().equals(run.hash())) {
      throw over("this device has dealt under another header for epoch " + epoch);
    }
    return made;
  }

  /** Returns the acknowledgement already given for this run. */
  Optional<Acknowledged> acknowledgement(Run run) {
    return candidates.stream()
        .filter(one -> one.run().equals(run.hash()) && isComplete(one))
        .findFirst();
  }

  static RefusalException over(String why) {
    return new RefusalException(Code.ATTEMPT_USED, EPOCH, why + "; start a later run");
  }

  OrderJournal begun(int epoch) {
    return new OrderJournal(v, order, key, base, explicit, epoch, List.of(), candidates);
  }

  OrderJournal with(Dealt dealing) {
    return new OrderJournal(
        v, order, key, base, explicit, dealing.epoch(), List.of(dealing), candidates);
  }

  /** Adds a candidate, or replaces the one with its epoch. */
  OrderJournal with(Acknowledged candidate) {
    Stream<Acknowledged> others =
        candidates.stream().filter(one -> one.epoch() != candidate.epoch());
    return keeping(Stream.concat(others, Stream.of(candidate)).toList());
  }

  OrderJournal keeping(List<Acknowledged> kept) {
    return new OrderJournal(v, order, key, base, explicit, highest, dealt, kept);
  }
}
