package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Derives the state of each party and card in the record, for {@code status}. A party of which
 * nothing is reported is unknown.
 */
public final class Parties {
  private final Ring ring;
  private final Optional<StatusView> status;
  private final SignsOfLife signs;
  private final Map<String, String> sitesByHost = new HashMap<>();

  public Parties(Ring ring, Optional<StatusView> status, SignsOfLife signs) {
    this.ring = ring;
    this.status = status;
    this.signs = signs;
    RingSites.names(ring).forEach(site -> sitesByHost.putIfAbsent(host(site), site));
  }

  public List<PartyState> all() {
    List<PartyState> all = new ArrayList<>();
    ring.parties().stream()
        .filter(party -> !party.revoked())
        .forEach(party -> all.add(state(party.role().label(), List.of(), sign(party))));
    ring.inForce(Role.DEVICE).stream()
        .flatMap(device -> ring.agentsOf(device.name()).stream())
        .filter(agent -> !ring.revokes(agent))
        .map(Ring.Agent::name)
        .distinct()
        .forEach(name -> all.add(card(name)));
    return all;
  }

  private SignOfLife sign(Ring.Party party) {
    String name = party.name();
    Optional<SignOfLife> found =
        switch (party.role()) {
          case DEVICE -> device(name);
          case COORDINATOR -> serving(name).or(() -> signs.of(name));
          case AGENTS -> approversNode(name);
          case MESSAGE_SERVER -> byItsDevice(name).or(() -> signs.of(name));
          case HEARTBEAT -> signs.of(name).map(this::withItsSite);
          case SATELLITE, SERVICE -> signs.of(name);
          case REQUESTER -> Optional.of(unasked(name));
        };
    return found.orElseGet(() -> unreported(name));
  }

  /**
   * Counts a source as down if its site's device is down and any device misses it. A device that
   * has just started misses nobody yet.
   */
  private SignOfLife withItsSite(SignOfLife source) {
    boolean siteIsSilent =
        source.is(SignOfLife.UNHEARD)
            && RingSites.names(ring).stream()
                .filter(
                    site -> RingSites.source(ring, site).filter(source.name()::equals).isPresent())
                .flatMap(site -> device(site).stream())
                .anyMatch(device -> device.is(SignOfLife.DOWN));
    return siteIsSilent
        ? new SignOfLife(source.name(), SignOfLife.DOWN, source.millis(), source.detail())
        : source;
  }

  private Optional<SignOfLife> approversNode(String name) {
    return RingSites.isUnused(ring, name)
            && signs.of(name).filter(one -> !one.is(SignOfLife.DOWN)).isEmpty()
        ? Optional.of(
            new SignOfLife(name, SignOfLife.UNASKED, age(name), "it is unused, and need not run"))
        : signs.of(name).or(() -> byItsMachines(name));
  }

  private SignOfLife unreported(String name) {
    return SignOfLife.unknown(
        name, status.isEmpty() ? "no coordinator answers" : "the coordinator does not report it");
  }

  private SignOfLife unasked(String name) {
    return new SignOfLife(name, SignOfLife.UNASKED, age(name), "");
  }

  private long age(String name) {
    return signs.of(name).map(SignOfLife::millis).orElse(-1L);
  }

  private Optional<SignOfLife> serving(String name) {
    return status
        .filter(one -> one.coordinator().equals(name))
        .map(one ->
            new SignOfLife(
                name, one.halted().isEmpty() ? SignOfLife.UP : SignOfLife.HALTED, 0, one.halted()));
  }

  private Optional<SignOfLife> device(String name) {
    return status.stream()
        .flatMap(one -> one.devices().stream())
        .filter(one -> one.name().equals(name))
        .findFirst()
        .map(one -> new SignOfLife(name, deviceState(one), one.lastAnswerMillis(), one.reason()));
  }

  /**
   * Returns a device's state, or the alarm that qualifies it. The status alone calls a device up as
   * long as it can use any share.
   */
  private static String deviceState(StatusView.DeviceView device) {
    return Stream.of(DeviceCondition.values())
        .map(DeviceCondition::label)
        .filter(label -> List.of(SignOfLife.UP, "no-shares").contains(device.state()))
        .filter(label -> device.alarms().stream().anyMatch(alarm -> alarm.event().equals(label)))
        .findFirst()
        .orElse(device.state());
  }

  private Optional<SignOfLife> byItsDevice(String server) {
    return device(
            server.substring(0, Math.max(0, server.length() - Ring.MESSAGE_SERVER_SUFFIX.length())))
        .filter(device -> !device.is(SignOfLife.DOWN))
        .map(device -> new SignOfLife(server, SignOfLife.UP, device.millis(), ""));
  }

  private Stream<StatusView.AgentView> approvers() {
    return status.stream()
        .flatMap(one -> one.agents().stream())
        .filter(one -> !one.state().equals("revoked"));
  }

  private Optional<SignOfLife> byItsMachines(String node) {
    return approvers()
        .filter(one -> one.node().equals(node) && !one.state().equals("expired"))
        .findFirst()
        .map(one ->
            new SignOfLife(
                node,
                one.state().equals(SignOfLife.LOCKED) ? SignOfLife.UP : one.state(),
                -1,
                one.reason()));
  }

  private PartyState card(String name) {
    Delegations delegations = ring.policy().delegations();
    String node = ring.agent(name).orElseThrow().node();
    SignOfLife reported =
        approvers()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .map(one ->
                new SignOfLife(name, one.state(), age(node.isEmpty() ? name : node), one.reason()))
            .orElseGet(() -> unreported(name));
    if (!node.isEmpty()) {
      return state(PartyState.MACHINE, List.of(node), reported);
    }
    boolean expired = reported.is("expired");
    List<String> keepers = delegations.trustedBy(name);
    if (keepers.isEmpty()) {
      return state(PartyState.CARD, keepers, expired ? reported : unasked(name));
    }
    return state(
        delegations.servedBy(name).isPresent() ? PartyState.ACCOUNT : PartyState.HELD_CARD,
        keepers,
        expired ? reported : signs.of(name).orElseGet(() -> unreported(name)));
  }

  private PartyState state(String role, List<String> nodes, SignOfLife sign) {
    String host = host(nodes.isEmpty() ? sign.name() : nodes.get(0));
    return new PartyState(
        sign.name(),
        role,
        sitesByHost.getOrDefault(host, ""),
        host,
        nodes,
        sign.state(),
        sign.millis(),
        sign.detail());
  }

  private String host(String party) {
    return ring.party(party).map(one -> one.address().replaceFirst(":[0-9]+$", "")).orElse("");
  }
}
