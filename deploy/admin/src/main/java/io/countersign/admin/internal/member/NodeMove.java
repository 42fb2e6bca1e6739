package io.countersign.admin.internal.member;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.join.Installer;
import io.countersign.admin.internal.join.Welcome;
import io.countersign.admin.internal.join.WelcomeFile;
import io.countersign.admin.internal.party.PartyChanges;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The move of a node to another address.
 *
 * @param force true to change the only coordinator although nodes are down
 */
public record NodeMove(String name, Endpoint to, boolean force) {
  public ChangeResult apply(RingUpdater updater, Path home, WelcomeFile.Chooser output)
      throws IOException, InterruptedException {
    Ring now = updater.ring();
    if (!PartyChanges.move(now, name, to).changesNothing() && !force) {
      Handover.requireAllReachable(updater, name);
    }
    WelcomeFile file = output.choose(name, List.of());
    updater.whenSigned(
        () -> {
          Welcome welcome = Welcome.of(updater.session(), updater.folder());
          file.write(welcome, updater.ring(), "node install", updater::progress)
              .forEach(updater::report);
          new Installer(home, welcome, updater.ring(), updater::progress).updateParties(Map.of());
        });
    return updater.apply(
        ring -> PartyChanges.move(ring, name, to), warnings(now), name + " is at " + to);
  }

  private List<String> warnings(Ring ring) {
    Ring.Party node = ring.party(name).orElseThrow();
    boolean otherHost = !Endpoint.parse(node.address()).host().equals(to.host());
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s is out of service until it runs at %s. If it is down now, or is a heartbeat source or satellite, run 'countersign node install' with the welcome file on its machine."
            .formatted(name, to));
    if (node.role() == Role.COORDINATOR) {
      lines.add(
          "Check the address: without a coordinator, no record can correct it."
              + (otherHost
                  ? " Requesters need the welcome file, and approvers a new connection file."
                  : ""));
    }
    if (otherHost && ring.guard(name).isPresent()) {
      lines.add(
          "Heartbeat sources on other machines need the welcome file, or the device stays disarmed"
              + (ring.guard(name).orElseThrow().heartbeat().erases()
                  ? " and then ERASES its shares."
                  : "."));
    }
    return lines;
  }
}
