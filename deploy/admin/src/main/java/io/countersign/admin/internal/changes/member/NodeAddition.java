package io.countersign.admin.internal.changes.member;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.CoordinatorStore;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addition of nodes that hold no shares.
 *
 * @param files the join requests, or the names of local nodes
 * @param role that of local nodes; a join request names its own
 * @param devices those whose guards use a new source or satellite; empty for all guarded ones
 * @param noGuards true to change no guard, and to give a service none
 * @param hasDatabase states that the coordinators use a database
 */
public record NodeAddition(
    List<String> files,
    Optional<Role> role,
    NodeSettings settings,
    ServiceSettings service,
    List<String> devices,
    boolean noGuards,
    boolean hasDatabase) {
  private static final List<String> AFTER_COORDINATORS =
      List.of(
          "People and CI find the new coordinators through the connection file. Run 'countersign member connection --force', give the file to each approver, and commit it again.",
          "A new coordinator has no coordinator.tokens, coordinator.proxies or notify.conf. Copy those that the others have.");

  public ChangeResult apply(RingUpdater updater, Path home, Handover handover)
      throws IOException, InterruptedException {
    Ring now = updater.ring();
    NodeSettings complete = handover.isLocal() ? localSettings(updater) : settings;
    List<JoinRequest> requests =
        handover.isLocal()
            ? localRequests(now, home)
            : handover.read(files, now, updater::progress);
    List<String> guarded =
        noGuards
            ? List.of()
            : !devices.isEmpty()
                ? devices
                : now.record().guards().stream()
                    .map(GuardPolicy::device)
                    .filter(device -> !now.revokes(device))
                    .toList();
    if (service.isGiven() && !has(requests, Role.SERVICE)) {
      throw new AdminException(
          Reason.LOCAL, "--domain, --test, --unwrap-key and --key are only for a service");
    }
    ServiceJoin join = new ServiceJoin(updater, service, requests, !noGuards);
    List<String> warnings = new ArrayList<>(join.warnings());
    warnings.addAll(ServerAddition.check(updater, requests, handover.isLocal()));
    if (has(requests, Role.COORDINATOR)) {
      CoordinatorStore store = CoordinatorStore.of(updater);
      if (hasDatabase) {
        store.requireSame(true);
      }
      if (Stream.concat(
                  now.inForce(Role.COORDINATOR).stream().map(Ring.Party::name),
                  requests.stream()
                      .filter(request -> request.role() == Role.COORDINATOR)
                      .map(JoinRequest::name))
              .distinct()
              .count()
          == 2) {
        throw new AdminException(
            Reason.REFUSED,
            "of two coordinators, losing either would stop the ring: add two at once, to have"
                + " three");
      }
      List<Ring.Party> before = now.inForce(Role.COORDINATOR);
      boolean foundsGroup =
          before.size() == 1 && store != CoordinatorStore.DATABASE && !hasDatabase;
      warnings.add(
          foundsGroup
              ? "%s serves alone until all new coordinators run, and then restarts to replicate its journal."
                  .formatted(before.get(0).name())
              : "The ring serves only while more than half of its coordinators run, counting the new ones: start them at once.");
      updater.whenActive(() -> AFTER_COORDINATORS.forEach(updater::progress));
      if (!handover.isLocal()) {
        updater.progress(store.installationAdvice());
      }
    }
    if (has(requests, Role.SATELLITE)
        && guarded.stream()
            .anyMatch(device ->
                now.guard(device)
                    .filter(guard ->
                        guard.satellites().isEmpty() && now.services().domainOf(device).isEmpty())
                    .isPresent())) {
      warnings.add(
          "A device that gets its first satellite signs nothing, and no further record, until"
              + " that satellite answers. To start the satellite first, use --no-guards and then"
              + " 'device guard --satellites'.");
    }
    handover.prepare(updater, home, requests, files, home, complete);
    join.provideUnwrapKey(handover.isLocal() ? Optional.of(home) : Optional.empty());
    return join.endWith(
        updater.apply(
            ring -> join.addTo(PartyChanges.addNodes(ring, requests, guarded), ring),
            warnings,
            "the ring has "
                + requests.stream().map(JoinRequest::name).collect(Collectors.joining(", "))));
  }

  private static boolean has(List<JoinRequest> requests, Role role) {
    return requests.stream().anyMatch(request -> request.role() == role);
  }

  private NodeSettings localSettings(RingUpdater updater) throws InterruptedException {
    Role wanted = role.orElseThrow();
    NodeSettings complete =
        databases(updater, wanted).findFirst().map(settings::orDatabase).orElse(settings);
    complete.check(updater.ring());
    complete.requireComplete(wanted);
    if (wanted == Role.COORDINATOR) {
      CoordinatorStore.of(updater).requireSame(complete.isFor(wanted));
    }
    return complete;
  }

  private List<JoinRequest> localRequests(Ring ring, Path home) throws IOException {
    List<JoinRequest> requests = new ArrayList<>();
    for (String name : files) {
      if (role.orElseThrow() == Role.MESSAGE_SERVER) {
        ServerAddition.requireDevice(ring, name);
      }
      requests.add(Handover.localRequest(ring, home, name, role.orElseThrow()));
    }
    return requests;
  }

  /** Returns the databases of the local nodes with which a new one would share its state. */
  private Stream<NodeConfig.DatabasePart> databases(RingUpdater updater, Role wanted) {
    if (wanted != Role.SERVICE) {
      return coordinators(updater).stream().flatMap(part -> part.database().stream());
    }
    Optional<Services.Domain> domain = Optional.of(service.domain(updater.ring()));
    return RingHome.nodes(updater.folder(), updater::progress).stream()
        .filter(node -> updater.ring().services().domainOf(node.node()).equals(domain))
        .flatMap(node ->
            node.part() instanceof NodeConfig.ServicePart part
                ? part.database().stream()
                : Stream.empty());
  }

  private static List<NodeConfig.CoordinatorPart> coordinators(RingUpdater updater) {
    return RingHome.nodes(updater.folder(), updater::progress).stream()
        .filter(node -> !updater.ring().revokes(node.node()))
        .map(NodeConfig::part)
        .filter(NodeConfig.CoordinatorPart.class::isInstance)
        .map(NodeConfig.CoordinatorPart.class::cast)
        .toList();
  }
}
