package io.countersign.coordinator.internal.entity;

import akka.actor.typed.javadsl.ActorContext;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.SigningInput;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.request.RequestEffect;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Ties a request for a certificate or CRL to the CA database. No device hears of an attempt until
 * the database has reserved the serial number or the next CRL for it, and the signature is stored
 * there before it is journalled. Other requests pass untouched. Runs on the request actor's thread.
 */
final class CaGate {
  private final ActorContext<RequestCommand> context;
  private final Map<String, RequestEffect> withheld = new LinkedHashMap<>();

  /** Identifies the reservation, which lasts while attempts are running; null otherwise. */
  private volatile @Nullable Object reservation;

  private boolean granted;

  CaGate(ActorContext<RequestCommand> context) {
    this.context = context;
  }

  /** Returns the effects that may be carried out now, given the state that they follow from. */
  List<RequestEffect> pass(RequestState stored, List<RequestEffect> effects) {
    Optional<SigningInput> input = stored.running() ? inputOf(stored) : Optional.empty();
    if (input.isEmpty()) {
      release();
      return effects;
    }
    if (granted) {
      return effects;
    }
    if (reservation == null) {
      reserve(input.get());
    }
    List<RequestEffect> others = new ArrayList<>();
    for (RequestEffect effect : effects) {
      if (effect instanceof RequestEffect.ToDevice toDevice) {
        boolean isRoute = toDevice.message() instanceof DeviceProtocol.RouteHop;
        withheld.put(toDevice.device() + (isRoute ? " route" : ""), effect);
      } else {
        others.add(effect);
      }
    }
    return others;
  }

  private void reserve(SigningInput input) {
    Object own = new Object();
    reservation = own;
    context.pipeToSelf(
        service().reserve(own, input, () -> own.equals(reservation)),
        (refusal, neverFails) -> new RequestCommand.CaChecked(own, refusal));
  }

  /** Returns false for the answer to a reservation that has been released since. */
  boolean awaits(RequestCommand.CaChecked answer) {
    return answer.reservation().equals(reservation);
  }

  /** Notes that the reservation is granted, and returns the effects that waited for it. */
  List<RequestEffect> grant() {
    granted = true;
    List<RequestEffect> waited = List.copyOf(withheld.values());
    withheld.clear();
    return waited;
  }

  /**
   * Extends a step's audit write by storing its signature, if it has one.
   *
   * @param before the state before the step, which still has the content
   */
  <T> CompletionStage<T> thenRecord(
      CompletionStage<T> logged, RequestState before, RequestState after) {
    Optional<Octets> signature = after.signature();
    Optional<SigningInput> input = signature.isPresent() ? inputOf(before) : Optional.empty();
    if (input.isEmpty()) {
      return logged;
    }
    Object own = Objects.requireNonNull(reservation, "a signature follows a reservation");
    CaService service = service();
    return logged.thenCompose(records ->
        service
            .record(input.get(), signature.get(), () -> own.equals(reservation))
            .thenApply(stored -> records));
  }

  void release() {
    Object own = reservation;
    if (own != null) {
      reservation = null;
      granted = false;
      withheld.clear();
      service().release(own);
    }
  }

  private CaService service() {
    return CaService.get(context.getSystem());
  }

  private static Optional<SigningInput> inputOf(RequestState stored) {
    return stored
        .request()
        .flatMap(
            resolved -> SigningInput.of(resolved.key(), resolved.signed(), resolved.content()));
  }
}
