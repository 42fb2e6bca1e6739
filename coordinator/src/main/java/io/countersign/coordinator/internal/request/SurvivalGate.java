package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.survival.AcceptedLoss;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.coordinator.internal.survival.Proposers;
import io.countersign.coordinator.internal.survival.Risk;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Delays the signing of a ring change until the remaining devices and cards are proven to suffice
 * for each key, as {@link Survival} decides. Keys named by {@code --lose-key} are exempt. The gate
 * applies to every attempt to sign a record, whoever requested it.
 */
public final class SurvivalGate {
  private final Ring ring;
  private final Health health;
  private final List<String> accepted;
  private final List<Risk> risks;

  SurvivalGate(RequestState stored, QuorumView view, StepContext context) {
    this.ring = view.ring();
    this.health = context.health();
    this.accepted = AcceptedLoss.of(stored.resolved().request());
    this.risks =
        proposed(stored, ring).stream()
            .flatMap(after -> risks(stored, ring, after, signs(stored, view, context, after)))
            .filter(risk -> !accepted.contains(risk.key()))
            .toList();
  }

  private static Stream<Risk> risks(
      RequestState stored, Ring ring, Configuration after, SurvivalEvidence signs) {
    String proposer = stored.resolved().request().requester();
    return Stream.concat(
        Survival.risks(ring, after, signs).stream(),
        Proposers.risk(ring, after, proposer, signs)
            .or(() -> Proposers.riskWithoutOwnApproval(ring, after, proposer, signs))
            .stream());
  }

  /**
   * Returns the proposed configuration, if the gate applies to the request. Automatic records are
   * exempt, because they only carry out a change that has passed.
   */
  private static Optional<Configuration> proposed(RequestState stored, Ring ring) {
    SigningRequest request = stored.resolved().request();
    return stored.isOpen()
            && SigningRule.isRingRecord(request)
            && Feature.SURVIVAL_PROOFS.in(ring.formatVersion())
            && !AutomaticRecord.isDeclared(ring, request)
        ? stored.resolved().proposed(ring)
        : Optional.empty();
  }

  private static SurvivalEvidence signs(
      RequestState stored, QuorumView view, StepContext context, Configuration after) {
    Ring ring = view.ring();
    Set<String> approvers = signers(stored, view);
    Instant requested = Instant.ofEpochSecond(stored.accepted());
    Predicate<Ring.Agent> proved =
        card ->
            approvers.contains(card.name())
                || card.serial().equals(stored.resolved().signed().jws().keyId())
                || context.cards().prove(card.name(), after.record(), requested)
                || (context.health().canAsk(card.name(), card.node())
                    && !context.health().decidesManually(card.name(), card.node()));
    return SurvivalEvidence.of(ring, context.health(), after)
        .with(name -> ring.agent(name).filter(proved).isPresent(), SurvivalEvidence.Sign.SHOWN);
  }

  /**
   * Returns the approvers whose own cards signed for the request. A delegate's approval proves the
   * delegate's card, not the principal's.
   */
  private static Set<String> signers(RequestState stored, QuorumView view) {
    return stored.approvals().values().stream()
        .flatMap(given -> given.values().stream())
        .flatMap(one ->
            view.acting(one).map(Acting::names).orElse(List.of(one.approval().agent())).stream())
        .collect(Collectors.toSet());
  }

  /** Notes the cards that have approved a key's consent, which is a request of its own. */
  public static void noteConsent(RequestCore.Step step, CardUses cards) {
    RequestState stored = step.stored();
    if (!stored.running()
        || step.events().isEmpty()
        || RequestKind.of(stored.resolved().request()) != RequestKind.ADMIN) {
      return;
    }
    stored
        .resolved()
        .content()
        .map(Octets::toByteArray)
        .filter(OwnerConsent::isConsent)
        .flatMap(bytes -> consented(bytes, step.quorumView().ring()))
        .ifPresent(record ->
            signers(stored, step.quorumView()).forEach(name -> cards.consented(name, record)));
  }

  private static Optional<RingRecord> consented(byte[] consent, Ring ring) {
    try {
      return Optional.of(OwnerConsent.read(consent, ring).configuration().record());
    } catch (EvidenceException overtaken) {
      return Optional.empty();
    }
  }

  /** Returns the approvers whose proof would help. */
  List<String> cards() {
    return helpers(Risk::cards);
  }

  private List<String> helpers(Function<Risk, List<String>> part) {
    return risks.stream()
        .filter(risk -> !risk.certain())
        .flatMap(risk -> part.apply(risk).stream())
        .distinct()
        .toList();
  }

  private boolean decidesInPerson(String name) {
    return ring.policy().kind(name) == AgentKind.PERSON
        || ring.agent(name).filter(card -> health.decidesManually(name, card.node())).isPresent();
  }

  /** Returns whose proof is missing and how it is given, or empty if the record may be signed. */
  Optional<String> whyHeld() {
    if (risks.isEmpty()) {
      return Optional.empty();
    }
    List<String> parts = new ArrayList<>();
    for (Risk risk : risks) {
      parts.add(
          "key %s %s be lost for good: %s"
              .formatted(risk.key(), risk.certain() ? "would" : "could", risk.why()));
    }
    List<String> people = cards().stream().filter(this::decidesInPerson).toList();
    if (!people.isEmpty()) {
      parts.add(
          "a person gives proof by approving, by running 'countersign inbox --card CARD', or by opening the console's inbox");
    }
    if (people.size() < cards().size()
        || !helpers(Risk::devices).isEmpty()
        || risks.stream().anyMatch(Risk::certain)) {
      parts.add(
          "a device or machine gives proof by itself once it works: cure what 'countersign status' finds");
    }
    parts.add(
        "to go on without proof, repeat the command with --lose-key "
            + String.join(
                ",",
                Stream.concat(accepted.stream(), risks.stream().map(Risk::key))
                    .distinct()
                    .toList()));
    return Optional.of(String.join("; ", parts));
  }
}
