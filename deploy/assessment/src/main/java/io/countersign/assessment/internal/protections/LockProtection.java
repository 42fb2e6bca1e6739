package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.protections.Protection.Kind;
import io.countersign.assessment.internal.protections.Protection.State;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that approvers' cards lock the shares of each document key that only people approve. A key
 * that signs unattended, or that one lost card could end, stays its owners' choice.
 */
final class LockProtection {
  private LockProtection() {}

  static Protection of(Facts facts) {
    Ring ring = facts.ring();
    if (FormatProtection.documentKeys(ring).findAny().isEmpty()) {
      return Kind.RELEASE_KEYS_LOCKED.notApplicable(FormatProtection.NO_KEYS);
    }
    List<Ring.KeySet> open =
        FormatProtection.documentKeys(ring)
            .filter(key -> !ring.policy().custody().isLocked(key.name()))
            .toList();
    List<String> lacking = new ArrayList<>();
    List<String> clauses = new ArrayList<>();
    for (Ring.KeySet key : open) {
      reasonToStayOpen(facts, key)
          .ifPresentOrElse(
              reason -> clauses.add("key %s may stay unlocked: %s".formatted(key.name(), reason)),
              () -> lacking.add(key.name()));
    }
    if (lacking.isEmpty() && !open.isEmpty()) {
      return Kind.RELEASE_KEYS_LOCKED.without(
          State.CHOICE, open.stream().map(Ring.KeySet::name).toList(), String.join("; ", clauses));
    }
    clauses.addFirst(
        "once a key is locked, no backup replaces the loss of too many approvers' cards");
    return Kind.RELEASE_KEYS_LOCKED.of(
        lacking,
        List.of(),
        String.join("; ", clauses),
        lacking.stream().map(LockProtection::lock).toList());
  }

  /** Returns, as a clause, why no lock is advised for a key. */
  private static Optional<String> reasonToStayOpen(Facts facts, Ring.KeySet key) {
    Ring ring = facts.ring();
    if (FormatProtection.isChosenUnattended(ring, key)) {
      return Optional.of("its limits let it sign unattended");
    }
    var limits = ring.policy().limits(key.name());
    boolean takesGrants =
        FileLimits.of(limits).filter(one -> one.compare() == FileLimits.Compare.ALWAYS).isEmpty();
    if (takesGrants
        && facts.reports().stream()
            .flatMap(reports -> reports.oversight().grants().stream())
            .anyMatch(grant -> grant.key().equals(key.name()))) {
      return Optional.of("it signs under a grant");
    }
    if (ReshareOrder.holders(ring.configuration(), key.record()).stream()
        .flatMap(holder -> holder.approvers().stream())
        .anyMatch(name -> ring.policy().kind(name) == AgentKind.MACHINE)) {
      return Optional.of("machines approve for it");
    }
    // FormatProtection's steps delete such a key, or take the purpose document from it.
    if (FileLimits.of(limits).isEmpty()
        && !FileLimits.canBeAdded(limits, key.record().purposes().names())) {
      return Optional.of("other keys are to sign its files");
    }
    return DefaultLock.obstacle(DefaultLock.cards(ring.configuration(), key.record()));
  }

  private static Step lock(String key) {
    return Step.run("key", "settings", key, "--unlock", Custody.Storage.REQUEST)
        .administered()
        .onlyIf("key %s is not to sign unattended, as under a grant".formatted(key));
  }
}
