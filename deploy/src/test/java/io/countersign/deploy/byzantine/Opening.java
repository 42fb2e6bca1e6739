package io.countersign.deploy.byzantine;

import io.countersign.coordinator.RequestOnBench;
import io.countersign.coordinator.RequestOnBench.Sent;
import io.countersign.device.DeviceOnBench;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot of a request at the point where lying begins. Trials continue from copies of it.
 *
 * @param votes the questions put to the devices that have voted
 * @param sent the coordinator's latest messages
 */
record Opening(
    RequestOnBench coordinator,
    Map<String, DeviceOnBench> devices,
    Map<String, Prepare> votes,
    List<Sent> sent) {

  /** Returns a request that has just been submitted. */
  static Opening submitted(Stage stage, SignedRequest request) {
    RequestOnBench coordinator = new RequestOnBench(stage.ring());
    Map<String, DeviceOnBench> devices = new HashMap<>();
    for (String name : stage.devices()) {
      DeviceOnBench device = stage.device(name);
      devices.put(name, device);
      coordinator.probed(device.state(1), true, Stage.START);
    }
    for (Ring.Party node : stage.ring().parties(Role.AGENTS)) {
      List<String> cards =
          stage.ring().agentsAt(node.name()).stream().map(a -> a.name() + " auto").toList();
      coordinator.probed(new AgentProtocol.AgentState(1, node.name(), cards, 0, 1), Stage.START);
    }
    List<Sent> sent = coordinator.submit(request, Stage.DOCUMENT, Stage.START);
    return new Opening(coordinator, devices, Map.of(), sent);
  }

  /**
   * Returns a request that is approved and voted for by t devices, which are being asked for their
   * values.
   */
  static Opening voted(Stage stage, SignedRequest request) {
    Opening begun = submitted(stage, request);
    Map<String, Prepare> votes = new TreeMap<>();
    List<Sent> values = new ArrayList<>();
    Deque<Sent> todo = new ArrayDeque<>(begun.sent());
    while (!todo.isEmpty()) {
      Sent sent = todo.remove();
      List<? extends WireMessage> answers = List.of();
      if (sent.message() instanceof AskApproval ask) {
        answers = stage.honest(request, ask);
      } else if (sent.message() instanceof Prepare prepare) {
        votes.put(sent.to(), prepare);
        answers = device(begun, sent.to()).hear(TestRing.COORDINATOR, prepare, Stage.START);
      } else {
        values.add(sent);
      }
      answers.forEach(a -> todo.addAll(begun.coordinator().hear(sent.to(), a, Stage.START)));
    }
    return new Opening(begun.coordinator(), begun.devices(), votes, values);
  }

  private static DeviceOnBench device(Opening opening, String name) {
    DeviceOnBench device = opening.devices().get(name);
    if (device == null) {
      throw new IllegalArgumentException(name + " is no device");
    }
    return device;
  }
}
