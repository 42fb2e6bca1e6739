package io.countersign.deploy.local;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.internal.ConfigText;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes a new party's files other than keys and shares: configuration record, certificates,
 * configuration file and audit log.
 */
final class Installation {
  private static final List<String> WRITTEN =
      List.of("ring.jws", "node.conf", "client.conf", "certificates", "log", "journal", "guard");

  private final Plan plan;
  private final Plan.Seat seat;
  private final Path folder;
  private final IdentitySigner identity;
  private final Clock clock;

  Installation(Plan plan, Plan.Seat seat, Path folder, IdentitySigner identity, Clock clock) {
    this.plan = plan;
    this.seat = seat;
    this.folder = folder;
    this.identity = identity;
    this.clock = clock;
  }

  /** Writes all files, first removing any that an interrupted attempt left. */
  void write(Outcome outcome) throws IOException {
    for (String name : WRITTEN) {
      PrivateFiles.deleteTree(folder.resolve(name));
    }
    PrivateFiles.create(folder.resolve("ring.jws"), outcome.record());
    CertificateFiles.write(folder.resolve("certificates"), own(outcome.certificates()));
    String config = config(outcome.pin());
    PrivateFiles.create(
        folder.resolve(seat.kind() == Role.REQUESTER ? "client.conf" : "node.conf"), config);
    PartyFiles.createState(folder, seat.name(), seat.kind(), isGuarded(), identity, clock);
    PrivateFiles.sync(folder);
  }

  /**
   * Selects the certificates of the admin key, of this party, and of the agents whose cards it
   * hosts.
   */
  private Map<String, Octets> own(Map<String, Octets> all) {
    Map<String, Octets> own = new LinkedHashMap<>(all);
    List<String> agents = plan.agentsAt(seat.name()).stream().map(Plan.Agent::name).toList();
    own.keySet()
        .removeIf(name ->
            !name.equals(RingRecord.SWA) && !name.equals(seat.name()) && !agents.contains(name));
    return own;
  }

  private String peers() {
    Map<String, Endpoint> others = new LinkedHashMap<>();
    plan.seats(Role.COORDINATOR).forEach(one -> others.put(one.name(), Endpoint.parse(one.door())));
    others.remove(seat.name());
    return ConfigText.peers(others, name -> plan.seat(name).orElseThrow().address());
  }

  private String config(Octets pin) {
    String ring = plan.ring();
    String name = seat.name();
    return switch (seat.kind()) {
      case DEVICE -> ConfigText.device(ring, name, pin, address(), isSplit(), guard());
      case AGENTS ->
          ConfigText.agents(
              ring,
              name,
              pin,
              address(),
              plan.agentsAt(name).stream().map(Plan.Agent::name).toList());
      case COORDINATOR ->
          ConfigText.coordinator(ring, name, pin, address(), Endpoint.parse(seat.door())) + peers();
      case MESSAGE_SERVER -> ConfigText.messageServer(ring, name, pin, address());
      case HEARTBEAT ->
          ConfigText.heartbeat(
              ring,
              name,
              pin,
              address(),
              Duration.ofMillis(plan.guard().periodMillis()),
              plan.seats(Role.DEVICE).stream()
                  .map(d -> new NodeConfig.Target(d.name(), Endpoint.parse(d.door())))
                  .toList());
      case SATELLITE -> ConfigText.satellite(ring, name, pin, address(), plan.guard().operators());
      case SERVICE -> throw new IllegalStateException("no plan has a seat for a service");
      case REQUESTER -> {
        Map<String, Endpoint> coordinators = new LinkedHashMap<>();
        plan.seats(Role.COORDINATOR)
            .forEach(one -> coordinators.put(one.name(), Endpoint.parse(one.door())));
        yield ConfigText.client(ring, name, pin, coordinators);
      }
    };
  }

  private Endpoint address() {
    return Endpoint.parse(seat.address());
  }

  private boolean isSplit() {
    return plan.seat(seat.name() + Ring.MESSAGE_SERVER_SUFFIX).isPresent();
  }

  private boolean isGuarded() {
    return !plan.guard().equals(PlanGuard.NONE);
  }

  private String guard() {
    return ConfigText.guard(
        isGuarded() ? Optional.of(Endpoint.parse(seat.door())) : Optional.empty());
  }
}
