package io.countersign.deploy.fuzz;

import io.countersign.agent.AgentOnBench;
import io.countersign.coordinator.RequestOnBench;
import io.countersign.coordinator.RequestOnBench.Sent;
import io.countersign.device.DealtVault;
import io.countersign.device.DeviceOnBench;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Fuzzes messages from enrolled parties by feeding them to the real state machines at every stage
 * of a request. A {@code message:unexpected} refusal counts as an unforeseen error.
 */
final class Messages implements Entry {
  private static final List<String> TYPES = Wire.types().keySet().stream().sorted().toList();

  private final AgentOnBench agent = new AgentOnBench(Scene.RING, "agent-1-1");
  private final List<byte[]> samples = new ArrayList<>();
  private final List<Moment> moments = new ArrayList<>();

  /** The state of the coordinator and devices between two messages. */
  private record Moment(RequestOnBench coordinator, List<DeviceOnBench> devices) {
    Moment copy() {
      return new Moment(coordinator.copy(), devices.stream().map(DeviceOnBench::copy).toList());
    }
  }

  Messages() {
    play(Scene.REQUEST);
    play(Scene.request("serial"));
  }

  /** Runs an honest request, saving every message and every intermediate state. */
  private void play(SignedRequest request) {
    RequestOnBench coordinator = new RequestOnBench(Scene.RING);
    List<DeviceOnBench> devices = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      DeviceOnBench device =
          new DeviceOnBench(
              Scene.RING,
              "device-" + i,
              DealtVault.of(Scene.MEMORY, i),
              Scene.MEMORY.identity("device-" + i));
      devices.add(device);
      coordinator.probed(device.state(1), true, Scene.NOW);
    }
    for (int i = 1; i <= 3; i++) {
      List<String> cards = List.of("agent-" + i + "-1 auto", "agent-" + i + "-2 auto");
      coordinator.probed(new AgentProtocol.AgentState(1, "agents-" + i, cards, 0, 1), Scene.NOW);
    }
    Moment now = new Moment(coordinator, devices);
    Deque<Sent> todo =
        new ArrayDeque<>(coordinator.submit(request, Octets.of(Scene.DOCUMENT), Scene.NOW));
    while (!todo.isEmpty() || coordinator.hasWork()) {
      if (todo.isEmpty()) {
        todo.addAll(coordinator.compute(Scene.NOW));
        continue;
      }
      moments.add(now.copy());
      Sent sent = todo.remove();
      keep(sent.message());
      for (WireMessage answer : answers(request, now, sent)) {
        keep(answer);
        moments.add(now.copy());
        todo.addAll(coordinator.hear(sent.to(), answer, Scene.NOW));
      }
    }
    if (coordinator.signature().isEmpty()) {
      throw new IllegalStateException("the samples make no signature");
    }
  }

  private static List<? extends WireMessage> answers(SignedRequest request, Moment now, Sent sent) {
    if (sent.message() instanceof AskApproval ask) {
      return List.of(approved(request, ask));
    }
    int device = Integer.parseInt(sent.to().substring("device-".length()));
    return now.devices()
        .get(device - 1)
        .hear(TestRing.COORDINATOR, (DeviceProtocol) sent.message(), Scene.NOW);
  }

  private static AgentProtocol approved(SignedRequest request, AskApproval ask) {
    SigningRequest asked = request.request();
    Ring.Agent agent = Scene.RING.agent(ask.agent()).orElseThrow();
    Approval approval =
        new Approval(
            Approval.VERSION,
            request.id().hex(),
            ask.device(),
            Scene.RING.party(ask.device()).orElseThrow().serial(),
            asked.digest(),
            asked.key(),
            asked.purpose(),
            ask.agent(),
            asked.notBefore(),
            asked.notAfter());
    String signed =
        SignedApproval.sign(approval, agent.serial(), Scene.MEMORY.cardSigner(ask.agent()))
            .jws()
            .text();
    return new AgentProtocol.Approved(ask.request(), ask.agent(), ask.device(), signed);
  }

  private void keep(WireMessage message) {
    byte[] payload = Wire.encode(message);
    byte[] octets = new byte[payload.length + 1];
    octets[0] = (byte) TYPES.indexOf(Wire.typeOf(message));
    System.arraycopy(payload, 0, octets, 1, payload.length);
    samples.add(octets);
  }

  @Override
  public Form form() {
    return Form.MESSAGE;
  }

  @Override
  public List<byte[]> samples() {
    return samples;
  }

  @Override
  public boolean take(byte[] octets) {
    if (octets.length == 0) {
      return false;
    }
    WireMessage message;
    try {
      String type = TYPES.get((octets[0] & 0xff) % TYPES.size());
      message = Wire.decode(type, Arrays.copyOfRange(octets, 1, octets.length));
    } catch (WireException refused) {
      return false;
    }
    Moment moment = moments.get(Math.floorMod(Arrays.hashCode(octets), moments.size())).copy();
    if (message instanceof AskApproval ask) {
      requireForeseen(agent.refusal(ask, Scene.NOW));
    }
    if (message instanceof DeviceProtocol m) {
      for (DeviceProtocol answer :
          moment.devices().get(0).hear(TestRing.COORDINATOR, m, Scene.NOW)) {
        if (answer instanceof DeviceProtocol.Refused refused) {
          requireForeseen(refused.refusal().check() + " " + refused.refusal().detail());
        }
      }
    }
    for (String party : List.of("device-1", "device-2", "device-3", "agents-1", "agents-2")) {
      if (party.startsWith("device") == message instanceof DeviceProtocol
          && !(message instanceof ServerProtocol || message instanceof TransferProtocol)) {
        moment.copy().coordinator().hear(party, message, Scene.NOW);
      }
    }
    return true;
  }

  private static void requireForeseen(String refusal) {
    if (refusal.startsWith("message:unexpected")) {
      throw new IllegalStateException(refusal);
    }
  }
}
