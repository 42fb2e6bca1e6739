package io.countersign.admin.internal.changes.member;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.join.WelcomeFile;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.hosts.Binding;
import io.countersign.admin.internal.session.AnnouncedMove;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.cures.UnlockAdvice;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The move of a node, or of a whole site, to another address.
 *
 * @param to as {@link SiteMove#addresses} reads it
 * @param force true to move the only coordinator although nodes are down, or its new host is not
 *     found
 */
public record NodeMove(String name, String to, boolean force) {
  public ChangeResult apply(RingUpdater updater, Path home, WelcomeFile.Chooser output)
      throws IOException, InterruptedException {
    Ring now = updater.ring();
    Map<String, Endpoint> moving = new LinkedHashMap<>(SiteMove.addresses(now, name, to));
    List<String> nodes = List.copyOf(moving.keySet());
    moving
        .entrySet()
        .removeIf(one -> PartyChanges.move(now, one.getKey(), one.getValue()).changesNothing());
    if (!force) {
      for (Map.Entry<String, Endpoint> node : moving.entrySet()) {
        requireKnownHost(now, node.getKey(), node.getValue().host(), Binding::resolves);
        Handover.requireAllReachable(updater, node.getKey());
      }
    }
    WelcomeFile file = output.choose(name, List.of());
    updater.whenSigned(() -> {
      Welcome welcome = Welcome.of(updater.session(), updater.folder());
      file.write(welcome, updater.ring(), "node install", updater::progress)
          .forEach(updater::report);
      new Installer(home, welcome, updater.ring(), updater::progress).updateParties(Map.of());
    });
    AnnouncedMove announced = new AnnouncedMove(updater.session().folder());
    List<ClientConfig.Coordinator> known = updater.session().config().coordinators();
    Endpoint next = moving.get(known.get(0).name());
    if (known.size() == 1 && next != null && !updater.session().isByCard()) {
      announced.keep(known.get(0).name(), new Endpoint(next.host(), known.get(0).api().port()));
    }
    ChangeResult result =
        updater.apply(
            ring -> PartyChanges.move(ring, moving), warnings(now, moving), name + " is at " + to);
    if (!result.outcome().isUnfinished()) {
      for (String node : nodes) {
        announced.forget(node);
      }
    }
    return result;
  }

  /**
   * Refuses to move the only coordinator to a name that does not resolve, because no record can
   * correct a typing error while no coordinator answers.
   */
  static void requireKnownHost(Ring ring, String node, String host, Predicate<String> resolves) {
    if (Rebuilding.isOnlyCoordinator(ring, node) && !resolves.test(host)) {
      throw Names.refused(
          "%s does not resolve here, and %s is the only coordinator, so nothing was changed: correct the name, or make it resolve first. If only the nodes can resolve it, add --force"
              .formatted(host, node));
    }
  }

  private List<String> warnings(Ring ring, Map<String, Endpoint> moving) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s is out of service until it runs at %s. If it is down now%s, run 'countersign node install' with the welcome file on its machine."
            .formatted(
                name,
                to,
                RingSites.isSite(ring, name) ? "" : ", or is a heartbeat source or satellite"));
    moving.forEach((node, address) -> {
      Ring.Party party = ring.party(node).orElseThrow();
      boolean otherHost = !Endpoint.parse(party.address()).host().equals(address.host());
      lines.addAll(warnings(ring, party, otherHost));
      if (otherHost && moving.size() == 1 && RingSites.isSite(ring, node)) {
        lines.add("Only the device moves. To move its whole site, leave out the port.");
      }
    });
    return lines;
  }

  private static List<String> warnings(Ring ring, Ring.Party node, boolean otherHost) {
    List<String> lines = new ArrayList<>();
    if (node.role() == Role.COORDINATOR) {
      lines.add(
          (ring.inForce(Role.COORDINATOR).size() == 1
                  ? "Check the address: without a coordinator, no record can correct it."
                  : "The ring may not survive the loss of another coordinator meanwhile.")
              + (otherHost
                  ? " Requesters need the welcome file, and approvers a new connection file."
                  : ""));
    }
    // The sources of sites get the record from the nodes beside them.
    List<String> told =
        RingSites.names(ring).stream()
            .flatMap(site -> RingSites.source(ring, site).stream())
            .toList();
    ring.guard(node.name())
        .filter(guard -> otherHost && !told.containsAll(guard.sources()))
        .ifPresent(guard ->
            lines.add(
                "Heartbeat sources on other machines need the welcome file, or the device stays disarmed"
                    + (guard.heartbeat().erases() ? " and then ERASES its shares." : ".")));
    if (otherHost
        && ring.policy().delegations().served().stream()
            .anyMatch(one -> one.node().equals(node.name()))) {
      lines.add(
          "The console of %s keeps its URL, to which passkeys are bound: keep that name pointing to the node."
              .formatted(node.name()));
    }
    ring.keysOf(node.name()).stream()
        .filter(key -> ring.policy().custody().unlock(key.name()).equals(Custody.Storage.ARMING))
        .forEach(key ->
            lines.add(
                "%s restarts, which locks its share of key %s until you %s."
                    .formatted(
                        node.name(),
                        key.name(),
                        UnlockAdvice.byRecord(ring, key.name(), node.name()))));
    return lines;
  }
}
