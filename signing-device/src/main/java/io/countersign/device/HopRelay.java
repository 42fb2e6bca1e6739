package io.countersign.device;

import io.countersign.device.internal.admission.HopRoutes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.RouteHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedPartial;
import io.countersign.protocol.wire.DeviceProtocol.RoutedRefusal;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Subject;
import java.util.HashMap;
import java.util.List;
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

  private record Question(String coordinator, DeviceProtocol hop) {}

  HopRelay(Ring ring, BiConsumer<String, DeviceProtocol> out) {
    this.ring = ring;
    this.out = out;
  }

  void route(String coordinator, RouteHop route) {
    routes.add(coordinator, route);
  }

  /** Returns true for the requests that may follow a route: those of either kind of chain. */
  static boolean isHop(DeviceProtocol message, SealedEnvelope sealed) {
    return (message instanceof SignHop || message instanceof SignPartially)
        && sealed.length() <= BYTES_MAX;
  }

  void askedByCoordinator(String coordinator, DeviceProtocol hop) {
    if (routes.has(Subject.of(hop))) {
      open.putIfAbsent(new Asker(coordinator, Subject.of(hop)), new Question(coordinator, hop));
    }
  }

  /** Returns true if a route lets this device ask for the hop. */
  boolean admit(String device, DeviceProtocol hop) {
    Subject attempt = Subject.of(hop);
    Optional<String> coordinator = routes.admit(attempt, device);
    return coordinator.isPresent()
        && open.putIfAbsent(new Asker(device, attempt), new Question(coordinator.get(), hop))
            == null;
  }

  /** Sends an answer. That to another device's hop goes to the coordinator instead. */
  void answer(String to, DeviceProtocol answer) {
    Question question =
        answer instanceof HopSigned
                || answer instanceof PartiallySigned
                || answer instanceof Refused
            ? open.remove(new Asker(to, Subject.of(answer)))
            : null;
    if (question == null) {
      out.accept(to, answer);
      return;
    }
    String coordinator = question.coordinator();
    boolean byDevice = !coordinator.equals(to);
    if (question.hop() instanceof SignHop asked) {
      out.accept(coordinator, continueChain(asked, answer, byDevice));
    } else if (answer instanceof PartiallySigned signed) {
      out.accept(coordinator, passOn(question.hop()) ? new RoutedPartial(signed) : signed);
    } else if (!byDevice) {
      // Another device may be the cause of a refusal, so the coordinator is left to ask itself.
      out.accept(coordinator, answer);
    }
  }

  /** Passes a signed hop on, and returns the report for the coordinator. */
  private DeviceProtocol continueChain(SignHop asked, DeviceProtocol answer, boolean byDevice) {
    if (answer instanceof HopSigned signed) {
      List<Hop> hops = Stream.concat(asked.earlier().stream(), Stream.of(signed.hop())).toList();
      boolean passedOn =
          passOn(
              new SignHop(asked.request(), asked.attempt(), asked.header(), asked.votes(), hops));
      return passedOn || byDevice ? new RoutedHop(asked.earlier(), signed, passedOn) : signed;
    }
    return byDevice && answer instanceof Refused refused
        ? new RoutedRefusal(asked.earlier(), refused)
        : answer;
  }

  private boolean passOn(DeviceProtocol hop) {
    Optional<String> next =
        routes
            .takeNext(Subject.of(hop))
            .filter(device -> ring.messageServerOf(device).isPresent() && !ring.revokes(device));
    next.ifPresent(device -> out.accept(device, hop));
    return next.isPresent();
  }
}
