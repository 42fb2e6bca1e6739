package io.countersign.admin.internal.changes.join;

import io.countersign.admin.Listener;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.SatelliteBook;
import io.countersign.protocol.log.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/**
 * Starts the log of a satellite that replaces one whose directory is lost. Nobody knows which
 * devices the former one had switched off, so it answers none until its operators have decided.
 */
final class LostSwitches {
  private LostSwitches() {}

  /** Leaves each of the satellite's devices undecided. Does nothing for any other party. */
  static void record(
      Ring ring,
      Ring.Party party,
      Path log,
      IdentitySigner identity,
      Clock clock,
      Listener listener)
      throws IOException {
    String name = party.name();
    List<String> devices =
        ring.inForce(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .filter(
                one -> ring.guard(one).filter(its -> its.satellites().contains(name)).isPresent())
            .toList();
    if (devices.isEmpty()
        || ring.history(name).stream().allMatch(was -> was.serial().equals(party.serial()))) {
      return;
    }
    try (NodeLog begun = NodeLog.open(log, LogOwners.of(name, identity), clock, entry -> {})) {
      begun.commit(devices.stream().map(SatelliteBook::undecided).toList());
    }
    listener.progress(
        "%1$s has lost its switches, and answers a device only once its operators have switched it. For each of %2$s that is not stolen, run: countersign device satellite on DEVICE --satellite %1$s --card CARD"
            .formatted(name, String.join(", ", devices)));
  }
}
