package io.countersign.device;

import io.countersign.device.internal.admission.HopRoutes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.RouteHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedRefusal;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.Subject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A device's part in passing serial hops from signer to signer. The core checks a hop from another
 * device like one from a coordinator; this class decides only where the answer goes. Not
 * thread-safe.
 */
final class HopRelay {
  /** Size limit of a message between devices. The hops of 16 signers with proofs fit. */
  static final int BYTES_MAX = 64 * 1024;

  private final Ring ring;
  private final BiConsumer<String, DeviceProtocol> out;
  private final HopRoutes routes = new HopRoutes();

  /** The hops that are not answered yet. The device's queue bounds them. */
  private final Map<Asker, Question> open = new HashMap<>();

  private record Asker(String name, Subject attempt) {}

  private record Question(String coordinator, SignHop hop) {}

  HopRelay(Ring ring, BiConsumer<String, DeviceProtocol> out) {
    this.ring = ring;
    this.out = out;
  }

  void route(String coordinator, RouteHop route) {
    routes.add(coordinator, route);
  }

  void askedByCoordinator(String coordinator, SignHop hop) {
    open.putIfAbsent(new Asker(coordinator, Subject.of(hop)), new Question(coordinator, hop));
  }

  /** Returns true if a route lets this device ask for the hop. */
  boolean admit(String device, SignHop hop) {
    Subject attempt = Subject.of(hop);
    Optional<String> coordinator = routes.admit(attempt, device);
    return coordinator.isPresent()
        && open.putIfAbsent(new Asker(device, attempt), new Question(coordinator.get(), hop))
            == null;
  }

  /** Sends an answer. That to another device's hop goes to the coordinator instead. */
  void answer(String to, DeviceProtocol answer) {
    Question question =
        answer instanceof HopSigned || answer instanceof Refused
            ? open.remove(new Asker(to, Subject.of(answer)))
            : null;
    if (question == null) {
      out.accept(to, answer);
      return;
    }
    boolean byDevice = !question.coordinator().equals(to);
    DeviceProtocol report = answer;
    if (answer instanceof HopSigned signed) {
      boolean passedOn = passOn(question.hop(), signed);
      if (passedOn || byDevice) {
        report = new RoutedHop(question.hop().earlier(), signed, passedOn);
      }
    } else if (byDevice && answer instanceof Refused refused) {
      report = new RoutedRefusal(question.hop().earlier(), refused);
    }
    out.accept(question.coordinator(), report);
  }

  private boolean passOn(SignHop asked, HopSigned signed) {
    Optional<String> next =
        routes
            .takeNext(Subject.of(asked))
            .filter(device -> ring.messageServerOf(device).isPresent() && !ring.revokes(device));
    next.ifPresent(
        device ->
            out.accept(
                device,
                new SignHop(
                    asked.request(),
                    asked.attempt(),
                    asked.header(),
                    asked.votes(),
                    Stream.concat(asked.earlier().stream(), Stream.of(signed.hop())).toList())));
    return next.isPresent();
  }
}
