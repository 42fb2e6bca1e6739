package io.countersign.deploy.cli.internal.satellite;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.List;

/** Resolves a {@code NAME|all} argument to satellites or devices. */
final class SatelliteTargets {
  private static final String ALL = "all";

  private SatelliteTargets() {}

  /**
   * Returns the named party of a role, or all parties of that role.
   *
   * @param name a party's name, or {@code all}
   * @throws CommandFailure if there is none
   */
  static List<Ring.Party> of(Ring ring, Role role, String name) {
    List<Ring.Party> all = ring.parties(role);
    List<Ring.Party> chosen = all.stream().filter(p -> p.name().equals(name)).toList();
    if (chosen.isEmpty() && name.equals(ALL)) {
      chosen = all;
    }
    if (chosen.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "ring "
              + ring.name()
              + " has no "
              + role.label()
              + " '"
              + name
              + "'; it has "
              + all.stream().map(Ring.Party::name).toList());
    }
    return chosen;
  }
}
