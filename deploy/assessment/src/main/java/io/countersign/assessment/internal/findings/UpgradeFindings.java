package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.record.SafeDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Advises {@code ring upgrade} in {@code status} if the ring's configuration has an older record
 * version, and lists the protections that it lacks.
 */
public final class UpgradeFindings {
  public static final String ALL_UPGRADED = "all nodes and clients run this release";

  private UpgradeFindings() {}

  public static Optional<Finding> of(Ring ring) {
    if (ring.formatVersion() >= Versions.RECORDS) {
      return Optional.empty();
    }
    List<String> command = new ArrayList<>(options(ring));
    List<String> lacks = new ArrayList<>(List.of("no card can pause signing"));
    if (!Feature.SURVIVAL_PROOFS.in(ring.formatVersion())) {
      lacks.add("no card can replace a lost requester");
      lacks.add("nothing proves before a removal that those who remain suffice");
    }
    List<String> conditions = new ArrayList<>(List.of(ALL_UPGRADED));
    if (!ContinuityKeys.areUsed(ring)) {
      lacks.add("a refresh leaves a stolen disk useful");
    }
    Optional<String> operator = SafeDefaults.likelyOperator(ring);
    if (operator.isPresent()) {
      lacks.add("whoever uses operator counts for their own request");
      conditions.add(operator.get() + " is the one who uses operator");
      command.addAll(List.of("--operator", operator.get()));
    }
    if (!SafeDefaults.unbound(ring).isEmpty()) {
      lacks.add("a stolen GitHub token can ask");
      conditions.add("no GitHub job uses --oidc-token-file");
      command.add("--oidc-bind-key");
    }
    lacks.add("approvals do not state what was compared, and no key can be limited to formats");
    AuthorityFacts.keys(ring).forEach(key -> unvalidated(ring, key).ifPresent(lacks::add));
    return Optional.of(
        Finding.of(
            FindingCause.RING_OUTDATED,
            "ring " + ring.name(),
            State.ADVICE,
            "its records have version %d, so %s"
                .formatted(ring.formatVersion(), String.join(", ", lacks)),
            Cures.run("ring upgrade", command)
                .administered()
                .onlyIf(String.join(", and ", conditions))));
  }

  /** Returns the options of {@code ring upgrade} for the nodes that report to no coordinator. */
  public static List<String> options(Ring ring) {
    String unreported =
        Stream.of(Role.HEARTBEAT, Role.SATELLITE, Role.SERVICE)
            .flatMap(role -> ring.inForce(role).stream())
            .map(Ring.Party::name)
            .collect(Collectors.joining(","));
    return unreported.isEmpty() ? List.of() : List.of("--confirm", unreported);
  }

  /**
   * Names the machines of a CA key that never had the limit {@code acme}. The record does not say
   * which of them are meant to validate, and an older ring lets a validator's node serve other CAs.
   */
  private static Optional<String> unvalidated(Ring ring, Ring.KeySet key) {
    if (Feature.DEDICATED_VALIDATORS.in(ring.formatVersion())
        || !key.record().purposes().contains("x509")
        || ring.hadAcmeLimit(key.name())) {
      return Optional.empty();
    }
    List<String> machines =
        new AcmeTerms(ring, key, ring.policy().limits(key.name())).machineNames();
    return machines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "machines may approve certificates of key %s unvalidated (%s; if they are ACME validators, run 'countersign key limits %s --acme server')"
                .formatted(key.name(), String.join(", ", machines), key.name()));
  }
}
