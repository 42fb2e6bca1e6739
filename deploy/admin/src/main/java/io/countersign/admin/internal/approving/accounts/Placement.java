package io.countersign.admin.internal.approving.accounts;

import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.protocol.evidence.internal.access.SoleHolders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells before anyone enrols if a node may serve one more person. The rules for records decide in
 * the end; this spares the person an enrolment that no record could list.
 *
 * @param devices those that the person is to serve; none for a viewer
 */
public record Placement(Ring ring, String name, List<String> devices) {

  /**
   * Returns a key with which the node could sign alone.
   *
   * @param expected the device of each person who is invited or enrolled there, by name; they count
   *     even if no record lists them yet
   */
  public Optional<String> exposedKey(String node, Map<String, String> expected) {
    if (devices.isEmpty()) {
      return Optional.empty();
    }
    List<SoleHolders.Approver> more = new ArrayList<>();
    devices.forEach(device -> more.add(new SoleHolders.Approver(name, device, node)));
    expected.forEach((other, invitedTo) -> {
      if (!other.equals(name) && ring.agent(other).isEmpty()) {
        Names.devices(ring, List.of("all")).stream()
            .filter(device -> List.of("all", device).contains(invitedTo))
            .forEach(device -> more.add(new SoleHolders.Approver(other, device, node)));
      }
    });
    return ring.configuration().keyRecords().stream()
        .filter(key -> SmallestSets.couldSignAlone(ring.configuration(), key, node, more))
        .map(key -> key.name())
        .findFirst();
  }

  /** Returns true if the node has a card at one of the person's devices already. */
  public boolean isNear(String node) {
    return ring.agentsAt(node).stream().anyMatch(agent -> devices.contains(agent.device()));
  }
}
