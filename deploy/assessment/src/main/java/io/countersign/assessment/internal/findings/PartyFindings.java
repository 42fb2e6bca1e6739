package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reports for {@code status} the coordinators, heartbeat sources, satellites and crypto services
 * that are not known to work, and the approvers' nodes whose state is unknown. Other classes cover
 * devices, and approvers' nodes that are down.
 */
public final class PartyFindings {
  private final Ring ring;
  private final TokensAndBackups tokensAndBackups;
  private final List<PartyState> parties;

  public PartyFindings(TokensAndBackups tokensAndBackups, List<PartyState> parties) {
    this.tokensAndBackups = tokensAndBackups;
    this.ring = tokensAndBackups.ring();
    this.parties = parties;
  }

  public List<Finding> find() {
    return parties.stream()
        .filter(party -> party.runs() && !party.is(SignOfLife.UP) && !party.is(SignOfLife.UNASKED))
        .flatMap(party -> of(party).stream())
        .toList();
  }

  private Optional<Finding> of(PartyState party) {
    return switch (Role.ofLabel(party.role())) {
      // DeviceFindings covers both, because a device answers only through its message server.
      case DEVICE, MESSAGE_SERVER -> Optional.empty();
      case REQUESTER -> Optional.empty();
      case AGENTS ->
          party.is(SignOfLife.UNKNOWN)
              ? Optional.of(unknown(FindingCause.APPROVERS_UNKNOWN, "approvers' node", party))
              : Optional.empty();
      case COORDINATOR ->
          party.is(SignOfLife.HALTED) ? Optional.empty() : Optional.of(coordinator(party));
      case HEARTBEAT -> Optional.of(source(party));
      case SATELLITE -> Optional.of(satellite(party));
      case SERVICE -> Optional.of(service(party));
    };
  }

  private Finding coordinator(PartyState party) {
    String noun = "coordinator";
    return switch (party.state()) {
      case SignOfLife.DOWN ->
          withInterim(down(FindingCause.COORDINATOR_DOWN, noun, party, ""), party);
      case SignOfLife.UNHEARD ->
          Finding.of(
              FindingCause.COORDINATOR_UNHEARD,
              noun + " " + party.name(),
              State.NEEDS_STEP,
              party.detail(),
              Cures.openApiPort(party.name()));
      default -> unknown(FindingCause.COORDINATOR_UNKNOWN, noun, party);
    };
  }

  /**
   * Adds the choice of an interim coordinator to the finding of a ring's only one, whose other
   * cures all need its host.
   */
  private Finding withInterim(Finding down, PartyState party) {
    if (RingKind.of(ring).isOnOneMachine() || !Rebuilding.isOnlyCoordinator(ring, party.name())) {
      return down;
    }
    List<Step> cure = new ArrayList<>(down.cure());
    cure.add(
        Step.byHand(
                "if no host of its name can run soon, start an interim coordinator on another machine, as docs/reference/interim-coordinator.md says")
            .at("administrator")
            .in(Stage.REVIEW));
    return down.withCure(cure);
  }

  private Finding source(PartyState party) {
    String noun = "heartbeat source";
    String effect = effect(party, GuardPolicy::sources, GuardPolicy::need);
    return switch (party.state()) {
      case SignOfLife.DOWN -> down(FindingCause.SOURCE_DOWN, noun, party, effect);
      case SignOfLife.UNHEARD -> unheard(FindingCause.SOURCE_UNHEARD, noun, party);
      default -> unknown(FindingCause.SOURCE_UNKNOWN, noun, party);
    };
  }

  private Finding satellite(PartyState party) {
    String noun = "satellite";
    String effect = effect(party, GuardPolicy::satellites, GuardPolicy::needSatellites);
    return switch (party.state()) {
      case SignOfLife.DOWN -> down(FindingCause.SATELLITE_DOWN, noun, party, effect);
      case SignOfLife.UNHEARD -> unheard(FindingCause.SATELLITE_UNHEARD, noun, party);
      default -> unknown(FindingCause.SATELLITE_UNKNOWN, noun, party);
    };
  }

  private Finding down(FindingCause cause, String noun, PartyState party, String effect) {
    String name = party.name();
    String text = party.detail().isEmpty() ? "does not answer" : party.detail();
    return new Finding(
        cause,
        noun + " " + name,
        State.NEEDS_STEP,
        text + effect,
        Cures.revive(tokensAndBackups, name, parties));
  }

  private Finding unheard(FindingCause cause, String noun, PartyState party) {
    return Finding.of(
        cause,
        noun + " " + party.name(),
        State.NEEDS_STEP,
        party.detail(),
        Cures.at(ring, party.name(), Step.run("doctor")),
        Step.byHand("let its UDP datagrams pass to those devices"));
  }

  private Finding unknown(FindingCause cause, String noun, PartyState party) {
    return Finding.of(
        cause,
        noun + " " + party.name(),
        State.UNKNOWN,
        "is not known to work, because " + party.detail(),
        Cures.at(ring, party.name(), Step.run("doctor")));
  }

  /**
   * Returns a clause, with its leading semicolon, that names the devices that are disarmed or one
   * loss away from it; empty if there are none.
   */
  private String effect(
      PartyState party,
      Function<GuardPolicy, List<String>> members,
      Function<GuardPolicy, Integer> need) {
    List<String> tight = new ArrayList<>();
    List<String> disarmed = new ArrayList<>();
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      Optional<GuardPolicy> guard =
          ring.guard(device.name()).filter(one -> members.apply(one).contains(party.name()));
      if (guard.isPresent()) {
        List<String> names = members.apply(guard.get());
        long spare =
            parties.stream()
                    .filter(one -> names.contains(one.name()) && !one.is(SignOfLife.DOWN))
                    .count()
                - need.apply(guard.get());
        if (spare <= 0) {
          (spare == 0 ? tight : disarmed).add(device.name());
        }
      }
    }
    if (!disarmed.isEmpty()) {
      return "; too few are left to arm " + Wording.list(disarmed);
    }
    return tight.isEmpty() ? "" : "; one more loss disarms " + Wording.list(tight);
  }

  private Finding service(PartyState party) {
    String name = party.name();
    if (party.is(SignOfLife.DOWN)) {
      return serviceDown(tokensAndBackups, name, parties);
    }
    if (party.is(SignOfLife.UNKNOWN)) {
      return unknown(FindingCause.SERVICE_UNKNOWN, "crypto service", party);
    }
    boolean sealed = party.is(SignOfLife.SEALED) || party.is("unsealing");
    return Finding.of(
        sealed ? FindingCause.SERVICE_SEALED : FindingCause.SERVICE_NOT_READY,
        "crypto service " + name,
        State.NEEDS_STEP,
        "is %s, and serves no application".formatted(party.state()),
        sealed ? unseal(name) : Step.run("service", "status", "--node", name));
  }

  /** Returns the finding for a crypto service that does not answer. */
  public static Finding serviceDown(Ring ring, String node) {
    return serviceDown(TokensAndBackups.of(ring), node, List.of());
  }

  private static Finding serviceDown(
      TokensAndBackups tokensAndBackups, String node, List<PartyState> parties) {
    List<Step> cure = new ArrayList<>(Cures.revive(tokensAndBackups, node, parties));
    cure.removeIf(step -> step.stage() == Stage.REVIEW);
    cure.removeIf(step -> step.command().equals(unseal(node).command()));
    cure.add(unseal(node));
    return new Finding(
        FindingCause.SERVICE_DOWN,
        "crypto service " + node,
        State.NEEDS_STEP,
        "does not answer",
        cure);
  }

  private static Step unseal(String node) {
    return Step.run("service", "unseal", "--node", node)
        .approvedBy("the approvers of its unwrap key");
  }
}
