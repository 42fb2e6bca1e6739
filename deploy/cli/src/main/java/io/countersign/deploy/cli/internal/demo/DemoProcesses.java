package io.countersign.deploy.cli.internal.demo;

import io.countersign.deploy.cli.internal.ring.NewRingOptions;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes the processes of the demo's ring by role and transport. */
public final class DemoProcesses {
  private DemoProcesses() {}

  /** Returns one line per role. Each process appears exactly once. */
  public static List<String> lines(Ring ring) {
    boolean split = !ring.parties(Role.MESSAGE_SERVER).isEmpty();
    List<String> lines = new ArrayList<>();
    add(lines, ring, Role.COORDINATOR, "cluster, TLS 1.3 between all of it, coordinator");
    add(lines, ring, Role.AGENTS, "cluster, nodes of agents");
    add(lines, ring, Role.MESSAGE_SERVER, "cluster, message servers of devices");
    String devices =
        split ? "devices, each hearing its message server alone, over TLS 1.3" : "cluster, devices";
    add(lines, ring, Role.DEVICE, devices);
    add(lines, ring, Role.HEARTBEAT, "heartbeat sources, without which no device signs; UDP");
    add(lines, ring, Role.SATELLITE, "satellites, which must let each device go on; UDP");
    NewRingOptions.unguarded(ring).ifPresent(lines::add);
    return lines;
  }

  private static void add(List<String> lines, Ring ring, Role role, String what) {
    List<Ring.Party> parties = ring.parties(role);
    if (!parties.isEmpty()) {
      lines.add(
          what + ": " + parties.stream().map(Ring.Party::name).collect(Collectors.joining(", ")));
    }
  }
}
