package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Refreshes and resharings, of one document key or of all keys. Not thread-safe. */
final class ShareChanges {
  private static final String ALL_KEYS = "--all";

  /** The failure domain of a raised threshold, which leaves one device less to spare. */
  private static final String MARGIN = "threshold";

  private final RingPlan plan;
  private final ChaosRing ring;
  private final Operator operator;
  private final FaultBudget budget;
  private boolean raises;

  ShareChanges(RingPlan plan, ChaosRing ring, Operator operator, FaultBudget budget) {
    this.plan = plan;
    this.ring = ring;
    this.operator = operator;
    this.budget = budget;
  }

  ActiveFault refresh(Random random) throws IOException, InterruptedException {
    String keys = keys(random);
    refresh(keys);
    return new ActiveFault(plan.devices(), "refresh " + keys, Undo.NOTHING);
  }

  /** Refreshes keys, and returns when every device has its new shares. */
  void refresh(String keys) throws IOException, InterruptedException {
    operator.run("key", "refresh", keys);
    complete();
  }

  /** In turn, leaves out a device or raises the threshold. Undoing the fault reshares back. */
  ActiveFault reshare(Random random) throws IOException, InterruptedException {
    String keys = keys(random);
    List<String> devices = new ArrayList<>(plan.devices());
    String domain = raises ? MARGIN : devices.remove(random.nextInt(devices.size()));
    int threshold = plan.threshold().t() + (raises ? 1 : 0);
    // Only a device that is new to a key takes this option.
    String[] back = raises ? new String[0] : new String[] {"--approvers=" + approversOf(domain)};
    raises = !raises;
    budget.await(domain);
    reshare(keys, threshold, devices);
    return new ActiveFault(
        plan.devices(),
        "reshare %s to %d of %s, and back".formatted(keys, threshold, String.join(", ", devices)),
        () -> {
          reshare(keys, plan.threshold().t(), plan.devices(), back);
          budget.free(domain);
        });
  }

  private void reshare(String keys, int threshold, List<String> devices, String... more)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("key", "reshare", keys));
    command.add("--threshold=" + threshold);
    command.add("--devices=" + String.join(",", devices));
    command.addAll(List.of(more));
    operator.run(command.toArray(String[]::new));
    complete();
  }

  private String approversOf(String device) {
    return ring.ring().agentsOf(device).stream()
        .filter(agent -> !agent.revoked())
        .map(Ring.Agent::name)
        .collect(Collectors.joining(","));
  }

  /**
   * Returns when no order is pending and every holder has its shares. A device that missed a
   * resharing gets them from another refresh, for which the ring itself may wait an hour.
   */
  void complete() throws IOException, InterruptedException {
    for (List<String> keys = ring.awaitOrders(); !keys.isEmpty(); keys = ring.awaitOrders()) {
      operator.run("key", "refresh", keys.size() > 1 ? ALL_KEYS : keys.get(0));
    }
  }

  private String keys(Random random) {
    return random.nextBoolean() ? ring.anyDocumentKey(random) : ALL_KEYS;
  }
}
