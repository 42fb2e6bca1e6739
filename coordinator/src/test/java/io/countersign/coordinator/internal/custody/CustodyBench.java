package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.FakeHolder;
import io.countersign.coordinator.Parties;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.coordinator.internal.request.QuorumView;
import io.countersign.coordinator.internal.request.RequestViews;
import io.countersign.coordinator.internal.request.StepContext;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/** Runs a {@link CustodyDriver} against fake devices, with a manual clock and no threads. */
final class CustodyBench {
  final TestRing made;
  final Ring ring;
  final TestResharing shares;
  final Parties<FakeHolder> holders = new Parties<>();
  final Set<String> down = new HashSet<>();
  final Set<String> restored = new HashSet<>();
  final List<LogEntry> log = new ArrayList<>();
  final List<CustodyEffect.Submit> submitted = new ArrayList<>();
  final List<CustodyEffect.Unreadable> unreadable = new ArrayList<>();

  /** Selects the messages to devices that are lost. */
  BiPredicate<String, ReshareMessage> lost = (device, message) -> false;

  /** True while the coordinator's identity key throws. */
  boolean identityFails;

  /** How far the coordinator's wall clock is ahead. */
  Duration skew = Duration.ZERO;

  private final Instant start = Instant.now();
  private Instant now = start;
  private CustodyDriver driver;

  CustodyBench(TestRing made) {
    this.made = made;
    this.ring = made.freshRing();
    this.shares = new TestResharing(made);
    this.driver = newDriver();
    ring.parties(Role.DEVICE)
        .forEach(p -> holders.put(p.name(), new FakeHolder(ring, shares, p.name())));
    feed(new CustodyInput.Recovered());
  }

  private CustodyDriver newDriver() {
    return new CustodyDriver(
        TestRing.COORDINATOR,
        input -> {
          if (identityFails) {
            throw new IllegalStateException("the key is unavailable");
          }
          return made.identity(TestRing.COORDINATOR).sign(input);
        });
  }

  /** Replaces the driver by one that has read these requests from its journal. */
  void restart(RequestState... journal) {
    driver = newDriver();
    List.of(journal).forEach(this::report);
    feed(new CustodyInput.Recovered());
  }

  /** Applies an administrator's record. */
  void take(RingChange change) {
    new TestPeople(made).take(ring, change);
    tick(Duration.ZERO);
  }

  void tick(Duration later) {
    now = now.plus(later);
    feed(new CustodyInput.Tick());
  }

  void feed(CustodyInput first) {
    Deque<CustodyInput> inputs = new ArrayDeque<>(List.of(first));
    while (!inputs.isEmpty()) {
      driver.step(inputs.remove(), context()).forEach(e -> carryOut(e).ifPresent(inputs::add));
    }
  }

  private Optional<CustodyInput> carryOut(CustodyEffect effect) {
    switch (effect) {
      case CustodyEffect.Compute e -> {
        return Optional.of(e.job().get());
      }
      case CustodyEffect.Send e -> {
        return Optional.of(ReshareMessage.of((DeviceProtocol.Reshare) e.message()))
            .filter(message -> !lost.test(e.device(), message))
            .map(holders.get(e.device())::answer)
            .map(answer -> new CustodyInput.FromDevice(e.device(), answer.wire()));
      }
      case CustodyEffect.Log e -> log.add(e.entry());
      case CustodyEffect.Submit e -> submitted.add(e);
      case CustodyEffect.Apply e -> {
        ring.take(ring.next(e.record()));
        return Optional.of(new CustodyInput.Tick());
      }
      default -> unreadable.add((CustodyEffect.Unreadable) effect);
    }
    return Optional.empty();
  }

  CustodyEffect.Submit lastSubmitted() {
    return submitted.get(submitted.size() - 1);
  }

  /** Accepts the last request that the driver submitted. */
  RequestState accept() {
    return accept(lastSubmitted().request(), lastSubmitted().content());
  }

  RequestState accept(SignedRequest request, Octets content) {
    var accepted = new RequestEvent.Accepted(request.jws().text(), content, now.getEpochSecond());
    return report(RequestState.EMPTY.apply(accepted, ring));
  }

  RequestState expire(RequestState open) {
    return report(open.apply(new RequestEvent.Expired(now.getEpochSecond()), ring));
  }

  /** Lets a request expire that the first device has refused for good. */
  RequestState refuse(RequestState open, String check) {
    var exclusions = List.of(new RequestEvent.Exclusion(1, check, false));
    return expire(
        open.apply(
            new RequestEvent.AttemptFailed(0, check, exclusions, now.getEpochSecond()), ring));
  }

  /** Signs the last request that the driver submitted, and leaves it to the driver to apply it. */
  void sign() {
    String input = new String(lastSubmitted().content().toByteArray(), StandardCharsets.US_ASCII);
    String text =
        new TestPeople(made)
            .signed(new Jws.Unsigned(input, "RS256", RingRecord.TYPE, "", Octets.EMPTY));
    Octets signature = Octets.of(Base64.getUrlDecoder().decode(text.substring(input.length() + 1)));
    var signed =
        new RequestEvent.Signed(
            1, Octets.EMPTY, signature, List.of(), List.of(), List.of(), "", "", 1);
    report(accept().apply(signed, ring));
    tick(Duration.ofSeconds(2));
  }

  private RequestState report(RequestState state) {
    var context =
        new StepContext(now, now, now, context().health(), true, true, LatencyEstimator.UNKNOWN);
    var quorums = new QuorumView(ring, state, TransientState.NONE, context);
    feed(
        new CustodyInput.RecordRequested(
            state, new RequestViews(ring).of(state, TransientState.NONE, quorums)));
    return state;
  }

  private CustodyDriver.Context context() {
    Map<String, Health.Device> devices = new HashMap<>();
    for (String name : holders.names()) {
      boolean up = !down.contains(name) && !ring.revokes(name);
      devices.put(name, new Health.Device(up, false, now, start, state(name)));
    }
    return new CustodyDriver.Context(
        ring.snapshot(), new Health(devices, Map.of(), Map.of(), Map.of()), now.plus(skew), now);
  }

  private DeviceProtocol.DeviceState state(String device) {
    return new DeviceProtocol.DeviceState(
        1,
        device,
        List.of("main/add", "swa/add"),
        "java",
        false,
        ring.sequence(),
        ring.hash(),
        1,
        Octets.EMPTY,
        0,
        64,
        1,
        -1,
        List.of(),
        restored.contains(device)
            ? List.of(DeviceCondition.RESTORE_UNCONFIRMED.alarm())
            : List.of());
  }

  RecordProgress progress() {
    return driver.progress(context());
  }

  CustodyView view() {
    return driver.view(context());
  }

  CustodyView.Order order() {
    return view().orders().get(0);
  }

  CustodyView.Key main() {
    return view().keys().stream()
        .filter(k -> k.name().equals(TestRing.MAIN))
        .findAny()
        .orElseThrow();
  }

  /** Returns one field of the audit entries of a kind. */
  List<Object> logged(String kind, String field) {
    return log.stream().filter(e -> e.kind().equals(kind)).map(e -> e.body().get(field)).toList();
  }
}
