package io.countersign.admin.internal.hosts.ring;

import io.countersign.assessment.internal.facts.Margin;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The nodes of a ring that {@code up} cannot start, because another home has their directories.
 *
 * @param has true for the name of such a node
 * @param canSign true if every key can sign with the nodes that are up
 * @param timeout how long to wait for them if a key cannot
 */
public record OtherMachines(
    Predicate<String> has, Predicate<StatusView> canSign, Duration timeout) {
  public static final OtherMachines NONE =
      new OtherMachines(node -> false, status -> true, Duration.ZERO);

  /** A running node finds a restarted coordinator within this time. */
  private static final Duration REJOIN = Duration.ofSeconds(90);

  public static OtherMachines of(RingFolder folder, Ring ring) {
    List<String> own = folder.nodeNames();
    return new OtherMachines(
        node -> !own.contains(node), status -> allKeysSign(status, ring), REJOIN);
  }

  private static boolean allKeysSign(StatusView status, Ring ring) {
    // Another record would count the wrong shares and approvers.
    return ring.sequence() == status.record()
        ? Margin.of(status, ring).stream().allMatch(margin -> margin.spare() >= 0)
        : status.keys().stream()
            .allMatch(key -> key.usable() >= key.threshold() || key.text().equals("deleted"));
  }

  /** Returns their devices and approvers' nodes that are not up. */
  public List<String> missing(StatusView status) {
    return Stream.concat(
            status.devices().stream()
                .filter(device -> !device.state().equals("up") && !device.state().equals("revoked"))
                .map(StatusView.DeviceView::name),
            status.agents().stream()
                .filter(agent -> agent.state().equals("down") && !agent.node().isEmpty())
                .map(StatusView.AgentView::node))
        .filter(has)
        .distinct()
        .toList();
  }

  /** Names nodes that {@link #missing} returned, and the next step. */
  public static String advice(List<String> missing) {
    return "Not up, and without a directory in this home: %s. Start each on its own machine; if its directory is lost, see docs/operate/recovery.md"
        .formatted(String.join(", ", missing));
  }
}
