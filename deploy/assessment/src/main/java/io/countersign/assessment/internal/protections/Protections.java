package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.findings.UpgradeFindings;
import io.countersign.assessment.internal.protections.Protection.Kind;
import io.countersign.assessment.internal.protections.Protection.State;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Compares a ring with the {@link RecommendedRing}; the JSON of {@code ring protections} and of
 * {@code GET /v1/overview/protections}.
 *
 * @param protections in an order in which their steps work: the upgrade comes first, and backups
 *     come after the changes that would outdate them, but before tokens
 */
public record Protections(String ring, long record, List<Protection> protections) {
  /** The fewest people to advise for a ring of machines: two who approve, and a spare. */
  private static final int PEOPLE = 3;

  private static final String OFFLINE = "a ring of laptops is switched off between its meetings";

  /**
   * Checks each protection.
   *
   * @param groupsByKey by key, the groups of formats in which it is known to have signed. They
   *     change the steps, but no state
   */
  public static Protections of(Facts facts, Map<String, ? extends Set<String>> groupsByKey) {
    Ring ring = facts.ring();
    HostProtections hosts = new HostProtections(facts);
    boolean isOnline = RingKind.of(ring).isOnline();
    return new Protections(
        ring.name(),
        ring.sequence(),
        List.of(
            records(ring),
            people(ring),
            dealer(ring),
            new FormatProtection(facts, groupsByKey).find(),
            CiProtection.of(ring),
            adminLock(ring),
            LockProtection.of(facts),
            isOnline
                ? new SiteProtection(facts).find()
                : Kind.SURVIVES_SITE_LOSS.has("any majority of the laptops can sign"),
            isOnline ? hosts.stores() : Kind.APPEND_ONLY_STORES.notApplicable(OFFLINE),
            isOnline ? hosts.backups() : Kind.RENEWING_BACKUPS.notApplicable(OFFLINE),
            hosts.tokens(),
            isOnline ? refresh(ring) : Kind.REGULAR_REFRESH.notApplicable(OFFLINE)));
  }

  /** Returns the names of the protections that the ring lacks and can get. */
  public List<String> lacking() {
    return protections.stream()
        .filter(one -> one.state() == State.LACKS)
        .map(Protection::name)
        .toList();
  }

  /** Checks that the ring's configuration has the recommended record version. */
  private static Protection records(Ring ring) {
    if (ring.formatVersion() >= Versions.RECORDS) {
      return Kind.NEWEST_RECORDS.has("");
    }
    return Kind.NEWEST_RECORDS.of(
        List.of(ring.name()),
        List.of(),
        "its records have version " + ring.formatVersion(),
        List.of(
            Cures.run("ring upgrade", UpgradeFindings.options(ring))
                .administered()
                .onlyIf(UpgradeFindings.ALL_UPGRADED)));
  }

  /** Checks that no machine approves every request. */
  private static Protection people(Ring ring) {
    List<String> machines =
        ring.record().cards().keySet().stream()
            .filter(name -> ring.policy().kind(name) == AgentKind.MACHINE)
            .toList();
    List<String> approvingAll = machines.stream().filter(name -> approvesAll(ring, name)).toList();
    List<Step> steps = new ArrayList<>();
    if (canSpare(ring, approvingAll)) {
      approvingAll.forEach(name -> steps.add(Step.run("member", "revoke", name)));
    } else {
      steps.add(handOver(ring, approvingAll, approvingAll.equals(machines)));
    }
    steps.replaceAll(step ->
        step.administered()
            .onlyIf("nothing must be signed unattended")
            .irreversibleBecause("the machines are revoked"));
    return Kind.PEOPLE_APPROVE.of(
        approvingAll,
        List.of(),
        "these machines approve everything; each person makes an enrolment with 'countersign card new', and a machine that must stay gets rules with 'countersign member rules'",
        steps);
  }

  /** Returns true for a machine that no rule restricts. ACME keys restrict their validators. */
  private static boolean approvesAll(Ring ring, String machine) {
    return ring.policy()
            .machine(machine)
            .map(one -> one.rules().stream().anyMatch(Protections::allowsAll))
            .orElse(true)
        && keys(ring).stream()
            .filter(key -> !ring.hadAcmeLimit(key.name()))
            .anyMatch(key -> serves(ring, machine, key));
  }

  /** Returns true if an approver is registered for a key at one of its devices. */
  static boolean serves(Ring ring, String approver, Ring.KeySet key) {
    return ring.registrations(approver).stream()
        .anyMatch(at -> at.keys().contains(key.name()) && key.indexOf(at.device()).isPresent());
  }

  private static boolean allowsAll(MachineRule rule) {
    return !rule.rebuilt()
        && rule.requesters().isEmpty()
        && rule.keys().isEmpty()
        && rule.purposes().isEmpty()
        && rule.names().isEmpty();
  }

  /** Returns true if every device keeps its quorum for every key without these approvers. */
  private static boolean canSpare(Ring ring, List<String> approvers) {
    for (Ring.KeySet key : keys(ring)) {
      for (String device : key.record().quorums().keySet()) {
        long others =
            ring.agentsOf(device, key.name()).stream()
                .filter(one -> !ring.revokes(one) && !approvers.contains(one.name()))
                .count();
        if (!ring.revokes(device) && others < ring.quorum(key, device)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Returns the step that adds enough people for each quorum and a spare, and revokes these
   * machines.
   */
  private static Step handOver(Ring ring, List<String> machines, boolean areAllMachines) {
    int people =
        keys(ring).stream()
            .flatMap(key -> key.record().quorums().keySet().stream().map(d -> ring.quorum(key, d)))
            .map(quorum -> quorum + 1)
            .reduce(PEOPLE, Math::max);
    List<String> arguments =
        new ArrayList<>(IntStream.range(0, people).mapToObj(Cures::enrolment).toList());
    arguments.addAll(List.of("--device", "all"));
    arguments.addAll(
        areAllMachines
            ? List.of("--revoke-machines")
            : List.of("--revoke", String.join(",", machines)));
    return Cures.run("member add", arguments);
  }

  /**
   * Checks that the admin key was generated jointly, so that no single device (a dealer) ever knew
   * it.
   */
  private static Protection dealer(Ring ring) {
    return KeyType.of(ring.swa()) == RecommendedRing.ADMIN_TYPE
        ? Kind.ADMIN_KEY_WITHOUT_DEALER.has("")
        : Kind.ADMIN_KEY_WITHOUT_DEALER.without(
            State.UNAVAILABLE,
            List.of(RingRecord.SWA),
            "one device knew this RSA key while it dealt the shares. An existing ring cannot change that, and no other protection needs it");
  }

  /** Checks that the admin key's shares stay encrypted until approvers unlock them. */
  private static Protection adminLock(Ring ring) {
    boolean hasClasses = !ring.policy().classes().isEmpty();
    String wanted = hasClasses ? Custody.Storage.ARMING : RecommendedRing.ADMIN_UNLOCK;
    String unlock = ring.policy().custody().unlock(RingRecord.SWA);
    String text =
        "it has unlock = "
            + unlock
            + (hasClasses ? ", and the ring's local classes allow at most " + wanted : "");
    return unlock.equals(wanted)
        ? Kind.ADMIN_KEY_LOCKED.has(hasClasses ? text : "")
        : Kind.ADMIN_KEY_LOCKED.of(
            List.of(RingRecord.SWA),
            List.of(),
            text + "; once it is locked, no backup replaces the loss of too many approvers' cards",
            List.of(
                Step.run("key", "settings", RingRecord.SWA, "--unlock", wanted).administered()));
  }

  /** Checks that each key has a schedule for replacing its shares. */
  private static Protection refresh(Ring ring) {
    List<String> unscheduled = unscheduled(ring);
    List<String> unrefreshable =
        keys(ring).stream().filter(key -> !isResharable(key)).map(Ring.KeySet::name).toList();
    String text =
        unrefreshable.isEmpty()
            ? ""
            : "the shares of " + Wording.of("key", unrefreshable) + " cannot be refreshed";
    if (unscheduled.isEmpty() && !unrefreshable.isEmpty()) {
      return Kind.REGULAR_REFRESH.without(State.UNAVAILABLE, unrefreshable, text);
    }
    return Kind.REGULAR_REFRESH.of(
        unscheduled,
        List.of(),
        text,
        List.of(schedule(schedulesAll(ring) ? List.of("--all") : unscheduled)));
  }

  /** Returns true if the advised schedule is for all keys, and so for those added before it. */
  static boolean schedulesAll(Ring ring) {
    return unscheduled(ring).size() == keys(ring).size();
  }

  static Step schedule(List<String> keys) {
    return Cures.run("key refresh", keys, "--every", RecommendedRing.REFRESH.toDays() + "d")
        .administered();
  }

  private static List<String> unscheduled(Ring ring) {
    return keys(ring).stream()
        .filter(Protections::isResharable)
        .map(Ring.KeySet::name)
        .filter(name -> ring.policy().custody().storage(name).refreshEvery() == 0)
        .toList();
  }

  private static boolean isResharable(Ring.KeySet key) {
    return key.sharing(SigningMode.PARALLEL).isPresent();
  }

  private static List<Ring.KeySet> keys(Ring ring) {
    return ring.keys().stream().filter(key -> !key.deleted()).toList();
  }
}
