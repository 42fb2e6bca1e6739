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
 * the database has reserved the serial number or the next CRL for it, and the committed result is
 * stored there before the request ends. Other requests pass untouched. Runs on the request actor's
 * thread.
 *
 * <p>A reservation belongs to the request and outlives its actor, because a journal write that
 * seemed to fail may have committed a signature.
 */
final class CaGate {
  private final Octets id;
  private final CompletionStage<Boolean> openRequestsRead;
  private final ActorContext<RequestCommand> context;
  private final Map<String, RequestEffect> withheld = new LinkedHashMap<>();

  /** Identifies this actor's work on the database while attempts are running; null otherwise. */
  private volatile @Nullable Object reservation;

  private boolean granted;

  /** True if the database may have a reservation for this request. */
  private boolean mayHold;

  /**
   * @param openRequestsRead new reservations wait for it, so that the results which the journal has
   *     committed get theirs first
   */
  CaGate(
      Octets id, CompletionStage<Boolean> openRequestsRead, ActorContext<RequestCommand> context) {
    this.id = id;
    this.openRequestsRead = openRequestsRead;
    this.context = context;
  }

  /** Makes the reservation agree with the journal. Call it before the request is published. */
  void recovered(RequestState stored) {
    forget();
    mayHold =
        stored.request().filter(it -> SigningInput.concerns(it.key(), it.request())).isPresent();
    if (!stored.running()) {
      release();
    } else if (mayHold && stored.combined().isPresent()) {
      reservation = new Object();
      inputOf(stored).ifPresent(input -> service().hold(id, input));
    }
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
    mayHold = true;
    CaService service = service();
    context.pipeToSelf(
        openRequestsRead.thenCompose(
            _ -> service.reserve(id, input, () -> own.equals(reservation))),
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

  /** Extends the audit write of a committed signature by storing its certificate or CRL. */
  <T> CompletionStage<T> thenRecord(CompletionStage<T> logged, RequestState committed) {
    Octets signature = committed.combined().orElseThrow().signature();
    Optional<SigningInput> input = inputOf(committed);
    if (input.isEmpty()) {
      return logged;
    }
    Object own = Objects.requireNonNull(reservation, "a signature follows a reservation");
    CaService service = service();
    return logged.thenCompose(records ->
        service
            .record(input.get(), signature, () -> own.equals(reservation))
            .thenApply(stored -> records));
  }

  /** Abandons this actor's work on the database. The reservation stays. */
  void forget() {
    reservation = null;
    granted = false;
    withheld.clear();
  }

  private void release() {
    forget();
    if (mayHold) {
      mayHold = false;
      service().release(id);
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
