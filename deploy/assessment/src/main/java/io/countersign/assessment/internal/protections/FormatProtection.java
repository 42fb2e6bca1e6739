package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.assessment.internal.protections.Protection.Kind;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that each document key signs only one group of formats, such as OpenPGP, and only files
 * that approvers have compared with their own. For a key that lacks these limits, it builds the
 * steps that set them.
 *
 * <p>A key that is used for several groups keeps one, and the others move to keys of their own
 * first. The coordinator knows only recent signatures, so each step states its condition.
 */
final class FormatProtection {
  static final String NO_KEYS = "no key signs documents";

  private static final String COMPARE = RecommendedRing.COMPARE.label();

  private final Facts facts;
  private final Ring ring;

  /** By key, the groups of formats in which it is known to have signed. */
  private final Map<String, ? extends Set<String>> groupsByKey;

  /** By key, the keys that take over its further groups. */
  private final Map<String, List<String>> successors = new HashMap<>();

  private final List<String> newKeys = new ArrayList<>();
  private final List<Step> newKeySteps = new ArrayList<>();
  private final List<Step> limitSteps = new ArrayList<>();

  FormatProtection(Facts facts, Map<String, ? extends Set<String>> groupsByKey) {
    this.facts = facts;
    this.ring = facts.ring();
    this.groupsByKey = groupsByKey;
  }

  /** Returns the keys that sign files, as opposed to only certificates or the ring's records. */
  static Stream<Ring.KeySet> documentKeys(Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.deleted() && key.record().purposes().contains(Purposes.DOCUMENT));
  }

  /**
   * Returns true if a key's limits state a comparison that allows unattended signing. A key whose
   * limits state none has {@code digests} too, but nobody chose that.
   */
  static boolean isChosenUnattended(Ring ring, Ring.KeySet key) {
    AccessPolicy.Limits limits = ring.policy().limits(key.name());
    return Bound.COMPARE.in(limits).isPresent()
        && FileLimits.of(limits)
            .filter(one -> one.compare() != RecommendedRing.COMPARE)
            .isPresent();
  }

  Protection find() {
    if (documentKeys(ring).findAny().isEmpty()) {
      return Kind.LIMITED_KEYS.notApplicable(NO_KEYS);
    }
    List<Ring.KeySet> uncompared =
        documentKeys(ring)
            .filter(
                key -> limit(key).filter(one -> one.compare() == RecommendedRing.COMPARE).isEmpty())
            .toList();
    List<Ring.KeySet> unlimited =
        uncompared.stream().filter(key -> !isChosenUnattended(ring, key)).toList();
    if (unlimited.isEmpty() && !uncompared.isEmpty()) {
      return Kind.LIMITED_KEYS.without(
          Protection.State.CHOICE,
          uncompared.stream().map(Ring.KeySet::name).toList(),
          "their limits were chosen so that they can sign unattended");
    }
    List<String> clauses = new ArrayList<>();
    for (Ring.KeySet key : unlimited) {
      planLimit(key);
      clauses.add(describeUse(key));
    }
    clauses.add("compare " + COMPARE + " stops grants, and machines other than rebuilders");
    List<Step> steps = new ArrayList<>(newKeySteps);
    steps.addAll(extendRights());
    if (!newKeys.isEmpty() && !Protections.schedulesAll(ring)) {
      steps.add(Protections.schedule(newKeys));
    }
    steps.addAll(limitSteps);
    return Kind.LIMITED_KEYS.of(
        unlimited.stream().map(Ring.KeySet::name).toList(),
        List.of(),
        String.join("; ", clauses),
        steps);
  }

  private Optional<FileLimits> limit(Ring.KeySet key) {
    return FileLimits.of(ring.policy().limits(key.name()));
  }

  /**
   * Returns the groups in use, first the one that the key should keep: verifiers are slowest to
   * take a new OpenPGP key, and a new RSA key needs a dealer.
   */
  private List<FormatGroup> groups(Ring.KeySet key) {
    Set<String> labels = groupsByKey.get(key.name());
    return Stream.of(FormatGroup.values())
        .filter(group -> labels != null && labels.contains(group.label()))
        .sorted(
            Comparator.comparing((FormatGroup group) -> group != FormatGroup.OPENPGP)
                .thenComparing(group -> RecommendedRing.keyTypes(group).get(0) != KeyType.RSA))
        .toList();
  }

  /** Returns a clause on a key's present limit, or else on the formats that it has signed. */
  private String describeUse(Ring.KeySet key) {
    List<String> labels = groups(key).stream().map(FormatGroup::label).toList();
    return limit(key)
        .map(one -> "key %s has compare %s".formatted(key.name(), one.compare().label()))
        .orElse(
            labels.isEmpty()
                ? "the formats of key %s are not known (a GROUP is one of %s)"
                    .formatted(
                        key.name(),
                        String.join(
                            ", ", Stream.of(FormatGroup.values()).map(FormatGroup::label).toList()))
                : "key %s has lately signed as %s"
                    .formatted(key.name(), String.join(" and ", labels)));
  }

  /** Notes the steps that limit one key, and that move its other groups to other keys. */
  private void planLimit(Ring.KeySet key) {
    String name = key.name();
    List<FormatGroup> groups = groups(key);
    if (limit(key).isPresent()) {
      limitSteps.add(
          withComparisonCondition(key, Step.run("key", "limits", name, "--compare", COMPARE)));
    } else if (!FileLimits.canBeAdded(
        ring.policy().limits(name), key.record().purposes().names())) {
      groups.forEach(group -> moveGroup(key, group));
      limitSteps.add(withoutDocuments(key));
    } else {
      groups.stream().skip(1).forEach(group -> moveGroup(key, group));
      String mainGroup = groups.isEmpty() ? "GROUP" : groups.get(0).label();
      limitSteps.add(
          withComparisonCondition(
                  key, Step.run("key", "limits", name, "--as", mainGroup, "--compare", COMPARE))
              .given(
                  (groups.size() > 1 ? "requesters and verifiers use the other keys, so that " : "")
                      + "key %s is to sign only as %s".formatted(name, mainGroup)));
    }
  }

  /** Returns the step for a key whose other purposes or limits rule out a format. */
  private static Step withoutDocuments(Ring.KeySet key) {
    List<String> others =
        key.record().purposes().names().stream()
            .filter(one -> !one.equals(Purposes.DOCUMENT))
            .toList();
    Step step =
        others.isEmpty()
            ? Step.run("key", "delete", key.name()).irreversibleBecause("the key never signs again")
            : Cures.run("key purposes " + key.name(), others);
    return step.administered()
        .onlyIf(
            "other keys, from 'countersign key add NAME --as GROUP --compare %s', sign the files of key %s"
                .formatted(COMPARE, key.name()));
  }

  /**
   * Returns a step under the condition that approvers can compare each file. The condition names
   * the grants and machines that sign unattended now, and would stop.
   */
  private Step withComparisonCondition(Ring.KeySet key, Step limit) {
    List<String> unattended =
        Stream.concat(
                facts.reports().stream()
                    .flatMap(reports -> reports.oversight().grants().stream())
                    .filter(grant -> grant.key().equals(key.name()))
                    .map(grant -> "the grant of " + Finding.printable(grant.requester())),
                ring.policy().machines().stream()
                    .filter(one -> one.rules().stream().anyMatch(r -> r.allowsKey(key.name())))
                    .map(AccessPolicy.Machine::name)
                    .filter(name -> ring.agent(name).filter(ring::revokes).isEmpty())
                    .filter(name -> Protections.serves(ring, name, key))
                    .filter(name -> !Rebuilders.isRebuilder(ring.policy(), name, key.name()))
                    .map(name -> "machine " + name))
            .distinct()
            .toList();
    return limit
        .administered()
        .onlyIf(
            "approvers can compare each file of key "
                + key.name()
                + (unattended.isEmpty()
                    ? ""
                    : ", and it can do without " + Wording.list(unattended)));
  }

  /**
   * Notes the key that takes over a group: one that is limited to that group already, or else a new
   * one.
   */
  private void moveGroup(Ring.KeySet from, FormatGroup group) {
    String successor =
        documentKeys(ring)
            .filter(key -> limit(key).filter(one -> one.group() == group).isPresent())
            .map(Ring.KeySet::name)
            .findFirst()
            .orElseGet(() -> addKey(group));
    successors.computeIfAbsent(from.name(), name -> new ArrayList<>()).add(successor);
  }

  /** Advises a new key for a group, and returns its name. */
  private String addKey(FormatGroup group) {
    String usual = RecommendedRing.keyName(group);
    String name =
        Stream.concat(
                Stream.of(usual, group.label()),
                Stream.iterate(2, n -> n + 1).map(n -> usual + "-" + n))
            .filter(one -> ring.key(one).isEmpty() && !newKeys.contains(one))
            .findFirst()
            .orElseThrow();
    newKeys.add(name);
    String type = RecommendedRing.keyTypes(group).get(0).label();
    List<String> arguments =
        new ArrayList<>(List.of(name, "--type", type, "--as", group.label(), "--compare", COMPARE));
    // The key gets the admin key's approvers, and 'key add' asks if they cannot lock it safely.
    List<DefaultLock.Cards> cards = DefaultLock.cards(ring.configuration(), ring.swa().record());
    if (!DefaultLock.allows(cards) && cards.stream().anyMatch(at -> at.people() > 0)) {
      arguments.addAll(List.of("--unlock", Custody.Storage.FILE));
    }
    newKeySteps.add(Cures.run("key add", arguments).administered());
    return name;
  }

  /** Returns the steps that let the requesters of a key use the keys that take over its work. */
  private List<Step> extendRights() {
    List<Step> steps = new ArrayList<>();
    for (AccessPolicy.Requester requester : ring.policy().requesters()) {
      List<String> newRights =
          requester.keys().stream()
              .flatMap(key -> successors.getOrDefault(key, List.of()).stream())
              .filter(key -> !requester.keys().contains(key))
              .distinct()
              .toList();
      if (!newRights.isEmpty() && !ring.revokes(requester.name())) {
        List<String> keys =
            Stream.concat(
                    requester.keys().stream()
                        .filter(key -> ring.key(key).filter(one -> !one.deleted()).isPresent()),
                    newRights.stream())
                .toList();
        steps.add(
            Step.run("member", "rights", requester.name(), "--key", String.join(",", keys))
                .administered()
                .onlyIf(requester.name() + " is to sign with " + Wording.of("key", newRights)));
      }
    }
    return steps;
  }
}
