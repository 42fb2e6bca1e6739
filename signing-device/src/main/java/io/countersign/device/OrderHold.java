package io.countersign.device;

import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The permission to keep a share open for resharing orders that its agents have approved. It allows
 * dealing for those orders and, with the admin key, signing automatic records. It ends with the
 * orders and any departure, or after an hour; see also {@link #FOR_NEW_DEVICE}. Not thread-safe.
 */
final class OrderHold {
  static final Duration LONGEST = Duration.ofHours(1);

  /**
   * A new device is installed only after the approvals, by an operator who may be away for a
   * weekend.
   */
  static final Duration FOR_NEW_DEVICE = Duration.ofDays(3);

  private final Predicate<ReshareOrder> covers;
  private final boolean admin;
  private Instant until = Instant.MIN;
  private Duration extension = Duration.ZERO;

  /** True once the orders have been pending, which is later if a record is yet to list them. */
  private boolean begun;

  private OrderHold(String key, Predicate<ReshareOrder> covers) {
    this.admin = key.equals(RingRecord.SWA);
    this.covers = covers.and(order -> admin || order.name().equals(key));
  }

  /** Returns the hold for a record or an owner's consent, if it gives the key such work. */
  static Optional<OrderHold> ofChange(Ring ring, SigningRequest request, @Nullable Octets content) {
    if (content == null || RequestKind.of(request) != RequestKind.ADMIN) {
      return Optional.empty();
    }
    byte[] bytes = content.toByteArray();
    boolean isRecord = SigningRule.isRingRecord(request);
    if (!isRecord && !OwnerConsent.isConsent(bytes)) {
      return Optional.empty();
    }
    Configuration next =
        isRecord
            ? AdminDocument.proposedConfiguration(bytes, ring)
            : OwnerConsent.read(bytes, ring).configuration();
    Custody before = ring.policy().custody();
    Custody after = next.policy().custody();
    List<Custody.Reshare> ordered =
        after.reshares().stream()
            .filter(order -> !before.reshares().contains(order))
            .filter(order -> isRecord || order.key().equals(request.key()))
            .toList();
    boolean departs = isRecord && !before.leaving().containsAll(after.leaving());
    return ordered.isEmpty() && !departs
        ? Optional.empty()
        : Optional.of(new OrderHold(request.key(), order -> ordered.contains(order.target())));
  }

  /**
   * Returns the hold for an unlock request, if its order is pending. The admin key commits every
   * order, so it is held for all that are pending now, and for departures.
   */
  static Optional<OrderHold> ofUnlock(Ring ring, UnlockDocument document, Instant now) {
    List<ReshareOrder> orders =
        ReshareOrder.pending(ring, now).stream()
            .filter(order ->
                document.key().equals(RingRecord.SWA) || order.name().equals(document.key()))
            .toList();
    List<Octets> ids = orders.stream().map(ReshareOrder::id).toList();
    OrderHold hold = new OrderHold(document.key(), order -> ids.contains(order.id()));
    boolean named =
        document.order().isEmpty()
            ? hold.awaitsDeparture(ring)
            : orders.stream().anyMatch(order -> order.isNamedBy(document.order(), ring));
    hold.begun = true;
    return named ? Optional.of(hold) : Optional.empty();
  }

  /** Returns a hold on the admin key that covers no order, and ends once no device is leaving. */
  static OrderHold ofDeparture() {
    OrderHold hold = new OrderHold(RingRecord.SWA, order -> false);
    hold.begun = true;
    return hold;
  }

  /** Starts the hour. */
  OrderHold start(Instant now) {
    until = now.plus(LONGEST);
    return this;
  }

  boolean covers(ReshareOrder order) {
    return covers.test(order);
  }

  /** Returns true once the share must be closed again. Call it after every record. */
  boolean isOver(Ring ring, Instant now) {
    boolean pending =
        awaitsDeparture(ring) || ReshareOrder.pending(ring, now).stream().anyMatch(covers);
    begun |= pending;
    if (!now.isAfter(until) && awaitsNewDevice(ring, now)) {
      extension = FOR_NEW_DEVICE.minus(LONGEST);
    }
    return now.isAfter(until.plus(extension))
        || now.isBefore(until.minus(LONGEST.multipliedBy(2)))
        || (begun && !pending);
  }

  private boolean awaitsNewDevice(Ring ring, Instant now) {
    return Feature.HOLDS_FOR_NEW_DEVICES.in(ring.formatVersion())
        && ReshareOrder.pending(ring, now).stream()
            .filter(covers)
            .flatMap(order -> order.target().devices().stream())
            .anyMatch(holder -> ring.keysOf(holder.device()).isEmpty());
  }

  private boolean awaitsDeparture(Ring ring) {
    return admin && !ring.policy().custody().leaving().isEmpty();
  }
}
