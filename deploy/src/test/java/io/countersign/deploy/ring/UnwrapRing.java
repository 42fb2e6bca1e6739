package io.countersign.deploy.ring;

import io.countersign.agent.AgentOnBench;
import io.countersign.client.RequestStatus;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Unwrapping;
import io.countersign.coordinator.Admission;
import io.countersign.coordinator.RequestOnBench;
import io.countersign.coordinator.RequestOnBench.Sent;
import io.countersign.coordinator.RequestView;
import io.countersign.device.DealtVault;
import io.countersign.device.DeviceOnBench;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A 2-of-3 ring with a key of purpose unwrap: the real cores of coordinator, agents and devices,
 * without actors, behind the calls of the real client.
 */
final class UnwrapRing implements Unwrapping.Calls {
  static final String KEY = "vault";
  static final TestRing MADE = TestRing.of(2, 3);

  private static final FurtherKey DEALT = FurtherKey.of(MADE.ring(), KEY, Purposes.UNWRAP);

  final Instant now = Instant.now();
  final List<String> records = new ArrayList<>(List.of(MADE.text()));
  final Set<String> down = new HashSet<>();

  /** Every message that was sent to a device. */
  final List<Sent> asked = new ArrayList<>();

  /** Changes the devices' answers on their way. */
  UnaryOperator<DeviceProtocol> replies = UnaryOperator.identity();

  /** Changes the result on its way to the requester. */
  UnaryOperator<Octets> result = UnaryOperator.identity();

  /** The coordinator restarts after this many answers of devices. */
  int restartAfter = -1;

  /** Who makes the requests. */
  String requester = TestRing.REQUESTER;

  IdentitySigner identity = MADE.identity(TestRing.REQUESTER);

  private final Ring ring = MADE.freshRing();
  private final TestResharing resharing = new TestResharing(MADE);
  private final Map<String, DeviceOnBench> devices = new HashMap<>();
  private final Map<String, RequestOnBench> requests = new HashMap<>();
  private int nonce;

  UnwrapRing() {
    List<String> agents = List.copyOf(ring.record().cards().keySet());
    take(
        DEALT
            .addedTo(MADE, ring, agents, MADE.identity(TestRing.REQUESTER))
            .policy(policy -> policy.with(settings(/* ownerConsent= */ false))));
    resharing.use(DEALT);
    load();
  }

  static AccessPolicy.Key settings(boolean ownerConsent) {
    return new AccessPolicy.Key(KEY, Map.of(), false, true, false, ownerConsent);
  }

  void take(RingChange change) {
    records.add(new TestPeople(MADE).take(ring, change));
  }

  /** Carries out an order for new shares. */
  void reshare(RingChange order) {
    take(order);
    records.add(resharing.commit(ring, KEY));
    load();
  }

  private void load() {
    PublicRecord record = key().sharing(SigningMode.PARALLEL).orElseThrow();
    devices.clear();
    for (KeyRecord.Device device : key().record().devices()) {
      KeyShare share = resharing.share(KEY, record, device.index());
      String name = device.name();
      devices.put(
          name,
          new DeviceOnBench(ring, name, DealtVault.of(KEY, record, share), MADE.identity(name)));
    }
  }

  Ring.KeySet key() {
    return ring.key(KEY).orElseThrow();
  }

  RequestOnBench coordinator(String id) {
    return Objects.requireNonNull(requests.get(id));
  }

  List<DeviceProtocol> tell(String device, DeviceProtocol message) {
    WireMessage decoded = Wire.decode(Wire.typeOf(message), Wire.encode(message));
    return Objects.requireNonNull(devices.get(device))
        .hear(TestRing.COORDINATOR, (DeviceProtocol) decoded, now);
  }

  @Override
  public Ring ring() {
    return ring;
  }

  @Override
  public void refresh() {}

  @Override
  public SignedRequest request(String key, ToBeSigned content) {
    return SignedRequest.sign(
        new SigningRequest(
            SigningRequest.VERSION,
            key,
            content.purpose(),
            content.algorithm().label(),
            "parallel",
            content.digest().hex(),
            content.size(),
            content.name(),
            SigningRequest.FORM_CONTENT,
            requester,
            now.getEpochSecond(),
            now.getEpochSecond() + 3600,
            "%032x".formatted(++nonce)),
        identity.publicKey().serial(),
        identity::sign);
  }

  @Override
  public Answer run(SignedRequest request, Octets content, Duration wait) {
    var _ = Admission.check(request.jws().text(), Optional.of(content), ring, now);
    RequestOnBench coordinator =
        requests.computeIfAbsent(request.id().hex(), id -> new RequestOnBench(ring));
    devices.forEach((name, one) -> coordinator.probed(one.state(1), !down.contains(name), now));
    for (Ring.Party node : ring.parties(Role.AGENTS)) {
      List<String> cards =
          ring.agentsAt(node.name()).stream().map(a -> a.name() + " auto").toList();
      coordinator.probed(
          new AgentProtocol.AgentState(1, node.name(), cards, ring.sequence(), 1), now);
    }
    Deque<Sent> todo = new ArrayDeque<>(coordinator.submit(request, content, now));
    while (!todo.isEmpty()) {
      Sent sent = todo.remove();
      if (sent.message() instanceof AgentProtocol.AskApproval ask) {
        todo.addAll(coordinator.hear(sent.to(), approval(request, ask), now));
      } else if (sent.message() instanceof DeviceProtocol message && !down.contains(sent.to())) {
        asked.add(sent);
        for (DeviceProtocol reply : tell(sent.to(), message)) {
          todo.addAll(coordinator.hear(sent.to(), replies.apply(reply), now));
          if (--restartAfter == 0) {
            todo.addAll(coordinator.restart(now));
          }
        }
      }
    }
    RequestView view = coordinator.view();
    return new Answer(
        new RequestStatus(
            view.id(), view.state(), view.missing(), view.reason(), view.canSucceed()),
        coordinator.signature().map(result).orElse(Octets.EMPTY),
        Octets.EMPTY);
  }

  private AgentProtocol approval(SignedRequest request, AgentProtocol.AskApproval ask) {
    String refusal = new AgentOnBench(ring, ask.agent()).refusal(ask, now);
    if (!refusal.isEmpty()) {
      throw new IllegalStateException(ask.agent() + " declines: " + refusal);
    }
    SigningRequest of = request.request();
    Approval approval =
        new Approval(
            Approval.VERSION,
            request.id().hex(),
            ask.device(),
            ring.party(ask.device()).orElseThrow().serial(),
            of.digest(),
            of.key(),
            of.purpose(),
            ask.agent(),
            of.notBefore(),
            of.notAfter());
    String serial = ring.agent(ask.agent()).orElseThrow().serial();
    SignedApproval signed =
        SignedApproval.sign(approval, AgentKind.MACHINE, "", serial, MADE.cardSigner(ask.agent()));
    return new AgentProtocol.Approved(
        ask.request(), ask.agent(), ask.device(), signed.jws().text());
  }

  @Override
  public void cancel(String id) {
    requests.remove(id);
  }

  /** Adds a service, which then makes the requests. */
  void enrolService(String name, Services.Domain domain) throws Exception {
    try (P256KeyPair pair = P256Keys.generate();
        AgreementKey agreement = AgreementKey.fresh()) {
      take(
          RingChange.of(ring())
              .put(
                  new RingRecord.PartyEntry(
                      name,
                      Role.SERVICE.label(),
                      name + ".example:1",
                      Octets.of(pair.spki()).hex(),
                      Octets.of(agreement.spki()).hex(),
                      Octets.of(TestRing.freshCertificate(name).getEncoded()).hex(),
                      "",
                      false))
              .policy(p ->
                  p.with(new AccessPolicy.Requester(name, "", List.of(KEY)))
                      .services(s -> s.with(domain).with(new Services.Node(name, domain.name())))));
      requester = name;
      identity = IdentitySigner.fromPem(pair.pkcs8Pem());
    }
  }
}
