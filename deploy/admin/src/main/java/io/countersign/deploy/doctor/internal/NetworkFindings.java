package io.countersign.deploy.doctor.internal;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports for {@code doctor} the network faults between this host and the coordinators: no
 * connection, or a path that drops large packets.
 *
 * @param paths by the address of each coordinator
 */
record NetworkFindings(Map<String, NetworkPath> paths) {
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  static NetworkFindings probe(Ring ring) {
    Map<String, NetworkPath> paths = new TreeMap<>();
    for (Ring.Party coordinator : ring.inForce(Role.COORDINATOR)) {
      Endpoint cluster = Endpoint.parse(coordinator.address());
      paths.put(
          coordinator.address(), NetworkPath.probe(cluster, Site.usualApi(cluster), PATIENCE));
    }
    return new NetworkFindings(paths);
  }

  /** Returns a host's findings, with a fault of the network in place of its symptoms. */
  List<Finding> explain(List<Finding> hosted) {
    List<Finding> found = new ArrayList<>(hosted);
    List<String> unreachable = addresses(NetworkPath.UNREACHABLE);
    List<String> narrow = addresses(NetworkPath.DROPS_LARGE);
    if (2 * unreachable.size() >= paths.size()) {
      found.replaceAll(
          one -> one.has(FindingCause.NODE_OUTSIDE_CLUSTER) ? cutOff(one, unreachable) : one);
    } else if (!narrow.isEmpty()) {
      found.removeIf(one -> one.has(FindingCause.NODE_OUTSIDE_CLUSTER));
    }
    if (!narrow.isEmpty()) {
      found.add(
          Finding.of(
              FindingCause.NETWORK_DROPS_LARGE,
              "network",
              State.NEEDS_STEP,
              "passes small messages between this host and %s, but loses large ones"
                  .formatted(
                      Wording.list(
                          narrow.stream().map(one -> Endpoint.parse(one).host()).toList())),
              Step.byHand(
                  "let ICMP 'fragmentation needed' and 'packet too big' pass on that path, or lower this host's MTU, as with 'sudo ip link set INTERFACE mtu 1280', and restart its nodes")));
    }
    return found;
  }

  private List<String> addresses(NetworkPath state) {
    return paths.keySet().stream().filter(address -> paths.get(address) == state).toList();
  }

  private static Finding cutOff(Finding outside, List<String> addresses) {
    List<Step> cure = new ArrayList<>();
    cure.add(
        Step.byHand(
            "start the coordinator there, or repair the network or firewall between; the node rejoins by itself"));
    outside.cure().forEach(step -> cure.add(step.onlyIf("the coordinator has a new address")));
    return new Finding(
        outside.cause(),
        outside.subject(),
        outside.state(),
        "runs, but is outside the cluster: this host cannot connect to " + Wording.list(addresses),
        cure);
  }
}
