package io.countersign.admin.internal.changes.device;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.join.WordsCheck;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.findings.StolenSite;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks a host's {@link RebuildRequest} at the administrator, and proposes one record that
 * replaces all the host's lost nodes.
 */
public final class RebuildOrder {
  /** The time that devices get to restart with an interim coordinator, and to form a cluster. */
  private static final Duration RETURN = Duration.ofMinutes(2);

  private static final Duration POLL = Duration.ofMillis(500);

  private final RebuildRequest request;

  private RebuildOrder(RebuildRequest request) {
    this.request = request;
  }

  /**
   * Reads a request and has its words confirmed. If it brings the only coordinator, the requesters
   * in this home accept that one as an interim coordinator.
   */
  public static RebuildOrder confirm(
      Path file,
      WordsCheck words,
      Path home,
      RingFolder folder,
      Optional<Proposer> proposer,
      Listener listener)
      throws IOException, InterruptedException {
    try (Session session =
        proposer.isPresent()
            ? Session.of(proposer.get(), listener)
            : Session.uncached(folder, listener)) {
      boolean served = isServed(session);
      Ring ring = session.ring();
      RebuildRequest request = RebuildRequest.read(file, ring);
      if (!request.isListed(ring)) {
        requireOneHost(ring, request.nodes());
      }
      words.confirm(
          List.of(
              new WordsCheck.Claim(
                  Names.listed(request.nodes().stream().map(JoinRequest::name).toList()),
                  request.words(),
                  request.isListed(ring))),
          listener);
      Optional<JoinRequest> interim =
          request
              .node(Role.COORDINATOR)
              .filter(one ->
                  Rebuilding.isOnlyCoordinator(ring, one.name())
                      && !PartyChanges.isListed(ring, one))
              .filter(one ->
                  ring.interimCoordinator()
                      .filter(known -> known.party().equals(one.party()))
                      .isEmpty());
      if (interim.isPresent()) {
        if (served) {
          throw notLost(interim.get().name(), Role.COORDINATOR);
        }
        Welcome welcome = Welcome.of(session, folder);
        ring.accept(InterimCoordinator.of(ring, interim.get().party()));
        new Installer(home, welcome, ring, listener).updateParties(Map.of());
      }
      return new RebuildOrder(request);
    }
  }

  /**
   * Requires that all the nodes replace nodes of one host, at the same addresses. A host's operator
   * can vouch for no others.
   */
  static void requireOneHost(Ring ring, List<JoinRequest> nodes) {
    List<Ring.Party> places = nodes.stream().map(node -> placeOf(ring, node)).toList();
    for (Ring.Party one : places) {
      for (Ring.Party other : places) {
        if (!RingHosts.areNeighbours(ring, one, other)) {
          throw Names.refused(
              "the request replaces %s and %s, which are on different hosts, so nothing was changed: get a request from each host's own operator"
                  .formatted(one.name(), other.name()));
        }
      }
    }
  }

  private static Ring.Party placeOf(Ring ring, JoinRequest node) {
    return ring.parties(node.role()).stream()
        .filter(old -> old.role() != Role.REQUESTER && old.address().equals(node.party().address()))
        .filter(old -> old.name().equals(node.name()) || ring.party(node.name()).isEmpty())
        .reduce((earlier, later) -> later)
        .orElseThrow(() ->
            Names.refused(
                node.name()
                    + " replaces no node at its address: repeat 'countersign ring rebuild' with a new welcome file"));
  }

  private static boolean isServed(Session session) throws IOException, InterruptedException {
    try {
      RecordSync.fetch(session);
      return true;
    } catch (ApiException unreachable) {
      return false;
    }
  }

  private static AdminException notLost(String node, Role role) {
    return Names.refused(
        node
            + " answers, so it is not lost, and nothing was changed: get the newest request from its host. If it is stolen, use "
            + (role == Role.DEVICE
                ? "'countersign member revoke', and 'countersign device replace' with a site at another address or port"
                : "'countersign node install --interim-coordinator' here first"));
  }

  /**
   * Has the record signed. The ring reshares by itself once a new device runs.
   *
   * @param acceptsPlain true to admit a device without a token in place of one that had a token
   */
  public ChangeResult apply(RingUpdater updater, boolean acceptsPlain)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    Order order = new Order(ring, HolderSettings.DEFAULT);
    List<String> warnings = new ArrayList<>();
    if (!request.isListed(ring)) {
      Optional<String> old = request.node(Role.DEVICE).map(device -> predecessor(ring, device));
      List<String> up = awaitDevices(updater, old);
      if (old.filter(up::contains).isPresent()) {
        throw notLost(old.orElseThrow(), Role.DEVICE);
      }
      otherBuild(updater, up).ifPresent(warnings::add);
      List<JoinRequest> others = new ArrayList<>(request.nodes());
      if (old.isPresent()) {
        JoinRequest device = request.node(Role.DEVICE).orElseThrow();
        new NewDeviceToken(FirstToken.NONE, acceptsPlain)
            .requireIn(device, NewDeviceToken.peers(updater, old));
        List<JoinRequest> site =
            Stream.concat(
                    Stream.of(device),
                    others.stream()
                        .filter(one ->
                            one.role() == Role.HEARTBEAT
                                && one.name().equals(device.name() + RingSites.SOURCE_SUFFIX)))
                .toList();
        others.removeAll(site);
        warnings.addAll(replaceSite(ring, order, old.get(), site));
      }
      others.forEach(node -> warnings.addAll(giveKeys(ring, order.change(), node)));
      OrderCheck.run(updater, order);
    }
    return updater.apply(
        current -> order.change(),
        warnings,
        "it lists the new keys of %s, which 'countersign ring rebuild' installs on their host"
            .formatted(Names.listed(request.nodes().stream().map(JoinRequest::name).toList())));
  }

  /**
   * Returns the last steps of a theft's cure, if the record has replaced a site that was shut out.
   */
  public List<Step> afterTheft(Ring ring) {
    List<String> names = request.nodes().stream().map(JoinRequest::name).toList();
    return names.stream().anyMatch(node -> StolenSite.wasShutOut(ring, node))
        ? StolenSite.resumption(ring, names)
        : List.of();
  }

  /** Returns a warning if no device that answers runs the host's build. */
  private Optional<String> otherBuild(RingUpdater updater, List<String> up)
      throws InterruptedException {
    Map<String, String> builds = updater.session().api().builds(coordinator -> true);
    List<String> known =
        up.stream()
            .filter(one -> !updater.ring().revokes(one) && !builds.getOrDefault(one, "").isEmpty())
            .toList();
    return known.isEmpty()
            || known.stream()
                .anyMatch(one -> request.build().startsWith(builds.getOrDefault(one, "")))
        ? Optional.empty()
        : Optional.of(
            "The host has another build than %s, so heartbeats to and from it may not count. Install their package there before the next 'countersign ring rebuild'; this request stays valid."
                .formatted(Names.listed(known)));
  }

  private static String predecessor(Ring ring, JoinRequest device) {
    return ring.inForce(Role.DEVICE).stream()
        .filter(old -> old.address().equals(device.party().address()))
        .map(Ring.Party::name)
        .findFirst()
        .orElseThrow(() ->
            Names.refused(
                "the ring has no device at %s: repeat 'countersign ring rebuild' there with a new welcome file"
                    .formatted(device.party().address())));
  }

  private static List<String> replaceSite(
      Ring ring, Order order, String old, List<JoinRequest> site) {
    site.forEach(node -> PartyChanges.requireUnused(ring, node.name()));
    Order.dependsOn(ring, List.of(old))
        .ifPresent(key -> {
          throw Names.refused(
              "without %s, key %s has too few devices to deal new shares: restore a backup of it"
                  .formatted(old, key.name()));
        });
    JoinRequest device = site.get(0);
    return order
        .register(
            new NewDevice(
                device.name(),
                site.stream().map(JoinRequest::party).toList(),
                device.api(),
                List.of(),
                List.of()),
            old)
        .replace(old, device.name())
        .retire(List.of(old), List.of(old))
        .swapSites(Optional.of(old));
  }

  /**
   * Gives a node its new keys, and returns warnings. The cards that it held or served end with the
   * old ones.
   */
  static List<String> giveKeys(Ring ring, RingChange change, JoinRequest node) {
    PartyChanges.replaceable(ring, node.name());
    change.put(node.party());
    List<String> warnings = new ArrayList<>();
    for (AccessPolicy.Person person : ring.policy().people()) {
      String name = person.name();
      if (ring.policy().delegations().trustedBy(name).contains(node.name())
          && ring.agent(name).filter(one -> !one.revoked()).isPresent()) {
        change.revoke(name);
        warnings.add(
            "%s is revoked, because %s had the card or console account. To keep the name, run 'countersign member replace-card' first."
                .formatted(name, node.name()));
      }
    }
    ring.agentsAt(node.name()).stream()
        .filter(one -> !one.revoked())
        .forEach(machine ->
            warnings.add(
                "The machine %s needs a new card: 'countersign member replace-card'."
                    .formatted(machine.name())));
    return warnings;
  }

  /**
   * Returns the devices that answer, once the others have had time to find an interim coordinator.
   */
  private static List<String> awaitDevices(RingUpdater updater, Optional<String> lost)
      throws InterruptedException {
    Ring ring = updater.ring();
    Deadline deadline =
        Deadline.after(ring.interimCoordinator().isPresent() ? RETURN : Duration.ZERO);
    List<String> said = List.of();
    while (true) {
      List<String> up =
          updater.session().api().status().devices().stream()
              .filter(one -> !one.state().equals("down"))
              .map(StatusView.DeviceView::name)
              .toList();
      List<String> awaited =
          Order.devices(ring, ring.swa()).stream()
              .filter(one -> !up.contains(one) && !lost.equals(Optional.of(one)))
              .toList();
      if (awaited.isEmpty() || deadline.hasPassed()) {
        return up;
      }
      if (!awaited.equals(said)) {
        updater.progress(
            "waiting for %s, whose operators run 'countersign node install --interim-coordinator'"
                .formatted(Names.listed(awaited)));
        said = awaited;
      }
      deadline.pause(POLL);
    }
  }
}
