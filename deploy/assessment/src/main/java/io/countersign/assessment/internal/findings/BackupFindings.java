package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.CustodianChoice;
import io.countersign.assessment.internal.cures.UnlockCure;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the backups and standbys that must be made again, as after a refresh or a change of
 * cards. It gives one finding for all, so that the custodians (the people whose cards open a
 * backup) come together only once. The ring's record calls a backup or a standby a copy.
 */
public final class BackupFindings {
  private static final String RENEW = "--renew";

  private final Ring ring;
  private final Optional<Shares> shares;
  private final CustodianChoice choice;

  /** The parties, by what is wrong with their copy. */
  private final Map<String, Set<String>> problems = new LinkedHashMap<>();

  /** The parties, by the options of the command that renews their copy. */
  private final Map<List<String>, Set<String>> renewals = new LinkedHashMap<>();

  private State state = State.ADVICE;

  private BackupFindings(Ring ring, Optional<Shares> shares) {
    this.ring = ring;
    this.shares = shares;
    this.choice = new CustodianChoice(ring);
  }

  public static List<Finding> of(Ring ring, Optional<Shares> shares) {
    if (shares.flatMap(known -> known.loss(ring.swa())).isPresent()) {
      return List.of(); // No record could name a new copy.
    }
    return new BackupFindings(ring, shares).find();
  }

  /**
   * Returns the steps that give devices a current backup. New backups renew themselves if the ring
   * allows it, and cover the other nodes too, because no restore can be confirmed without a
   * coordinator.
   *
   * @param others the findings so far, whose cures cover the backups that are listed
   */
  static List<Step> stepsToBackUp(Shares shares, List<String> devices, List<Finding> others) {
    Ring ring = shares.ring();
    List<Step> steps = new ArrayList<>();
    List<String> listed =
        devices.stream().filter(one -> !ring.policy().custody().copiesOf(one).isEmpty()).toList();
    boolean hasSingleBackups = !listed.stream().allMatch(shares.tokensAndBackups()::renews);
    if (!listed.isEmpty()) {
      others.stream()
          .filter(one ->
              one.has(FindingCause.BACKUP_DUE)
                  || one.has(FindingCause.BACKUP_STORE_FAILING)
                  || (hasSingleBackups
                      && (one.has(FindingCause.BACKUP_UNCONFIRMED)
                          || one.has(FindingCause.STANDBY_STALE))))
          .flatMap(one -> one.cure().stream())
          .filter(step ->
              hasSingleBackups
                  || step.stage() != Stage.OTHER
                  || listed.stream()
                      .anyMatch(one -> shares.tokensAndBackups().backup(one).isEmpty()))
          .distinct()
          .sorted(Comparator.comparing(Step::stage))
          .forEach(steps::add);
    }
    if (listed.size() < devices.size()) {
      new BackupFindings(ring, Optional.of(shares))
          .firstBackups().stream().filter(step -> !steps.contains(step)).forEachOrdered(steps::add);
    }
    return steps.isEmpty() ? List.of(Cures.REVIEW) : steps;
  }

  /** Returns the steps that back up each node that has no backup yet. */
  private List<Step> firstBackups() {
    List<Ring.Party> nodes =
        ring.parties().stream()
            .filter(one ->
                !one.revoked()
                    && one.role() != Role.REQUESTER
                    && ring.policy().custody().copiesOf(one.name()).isEmpty())
            .toList();
    boolean renews = Feature.RENEWING_BACKUPS.in(ring.formatVersion());
    List<String> options = new ArrayList<>(List.of("--custodians", "NAMES", "--need", "2"));
    if (renews) {
      options.add(RENEW);
    }
    renewals.put(
        options,
        nodes.stream().map(Ring.Party::name).collect(Collectors.toCollection(LinkedHashSet::new)));
    List<Step> steps = cure();
    if (renews) {
      steps.addAll(RenewalFindings.atEachHost(ring, nodes, RenewalFindings.START_RENEWAL));
    }
    return steps;
  }

  /**
   * Returns the finding for the single backups that the record lists, and for whose file there is
   * no receipt.
   */
  public static Optional<Finding> unconfirmed(
      Ring ring, Optional<Shares> shares, CopyReceipts receipts) {
    List<CopyState> copies =
        CopyState.best(ring).stream()
            .filter(copy -> copy.restorable() && !copy.renews())
            .filter(receipts::lacks)
            .toList();
    if (copies.isEmpty()) {
      return Optional.empty();
    }
    List<Step> cure = new BackupFindings(ring, shares).sealing(copies);
    cure.add(Step.run("backup", "verify", "FILE").onlyIf("a file exists and is still unconfirmed"));
    String parties = Wording.list(copies.stream().map(CopyState::party).distinct().toList());
    return Optional.of(
        new Finding(
            FindingCause.BACKUP_UNCONFIRMED,
            "backups",
            State.UNKNOWN,
            "unconfirmed for %s: no receipt says that a file exists".formatted(parties),
            cure));
  }

  /**
   * Returns the steps that give listed copies their files. A device seals a copy only with the
   * listed locks, so one whose cards have changed is listed again.
   */
  private List<Step> sealing(List<CopyState> copies) {
    List<Step> steps = unlocking(copies.stream().map(CopyState::party).toList());
    for (CopyState copy : copies) {
      if (hasPresentLocks(ring.policy().custody().copy(copy.id()).orElseThrow())) {
        steps.add(seal(ring, copy.party(), "--copy", copy.id()));
      } else {
        renewals.computeIfAbsent(options(copy), same -> new LinkedHashSet<>()).add(copy.party());
      }
    }
    cure().stream().filter(step -> !steps.contains(step)).forEachOrdered(steps::add);
    return steps;
  }

  private boolean hasPresentLocks(Custody.Copy copy) {
    Ring.Party party = ring.party(copy.party()).orElseThrow();
    return CopyEntries.draft(ring, party, copy.kind(), copy.need(), copy.custodians())
        .locks()
        .equals(copy.locks());
  }

  private static Step seal(Ring ring, String party, String... options) {
    return Cures.at(ring, party, Cures.run("backup seal", List.of(party), options));
  }

  private List<Finding> find() {
    // These get new shares or a successor first.
    Set<String> changingSoon = new HashSet<>(ring.policy().custody().leaving());
    shares.map(DeviceFindings::broken).ifPresent(changingSoon::addAll);
    shares
        .map(known -> known.tokensAndBackups().devicesWithFailedToken())
        .ifPresent(changingSoon::addAll);
    for (CopyState copy : CopyState.best(ring)) {
      if (!changingSoon.contains(copy.party())
          && !copy.whole()
          && !lacksOnlyLostKeys(copy)
          && !isOfFormerService(copy)) {
        addProblem(
            copy.party(),
            copy.kind() + " of %s: " + copy.byCards().text().replace("%", "%%"),
            withRenewOptionOf(copy, options(copy)));
        state = copy.restorable() ? state : State.NEEDS_STEP;
      }
    }
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      if (!changingSoon.contains(device.name()) && hasJoinedWithoutCopy(device.name())) {
        model()
            .ifPresent(model ->
                addProblem(
                    device.name(),
                    "no backup of %s",
                    withRenewOptionOf(model, custodians(device.name(), model))));
      }
    }
    if (problems.isEmpty()) {
      return List.of();
    }
    String text =
        problems.entrySet().stream()
            .map(one -> one.getKey().formatted(Wording.list(one.getValue())))
            .collect(Collectors.joining("; "));
    return List.of(
        new Finding(FindingCause.BACKUP_DUE, "backups", state, text + choice.remark(), cure()));
  }

  private static List<String> withRenewOptionOf(CopyState model, List<String> options) {
    return model.renews() ? Stream.concat(options.stream(), Stream.of(RENEW)).toList() : options;
  }

  private void addProblem(String party, String problem, List<String> options) {
    problems.computeIfAbsent(problem, same -> new LinkedHashSet<>()).add(party);
    renewals.computeIfAbsent(options, same -> new LinkedHashSet<>()).add(party);
  }

  /** Returns the steps that bring the parties' locks up to date, since a copy keeps its lock. */
  private List<Step> unlocking(List<String> parties) {
    return new ArrayList<>(
        shares.map(known -> UnlockCure.ofEarlierCards(known, parties)).orElse(List.of()));
  }

  /** Returns the steps that approve and write the backups that were noted as due. */
  private List<Step> cure() {
    List<Step> steps = unlocking(renewals.values().stream().flatMap(Set::stream).toList());
    renewals.forEach((options, names) ->
        steps.add(Cures.run("backup", names, options.toArray(String[]::new)).administered()));
    renewals.entrySet().stream()
        .filter(one -> !one.getKey().contains(RENEW))
        .flatMap(one -> one.getValue().stream())
        .distinct()
        .map(RingKind.of(ring)::sealBackup)
        .forEach(steps::addAll);
    return steps;
  }

  /**
   * Returns true for an outdated backup of a crypto service. It may have keys that the new store
   * lacks, which only the service can tell.
   */
  private boolean isOfFormerService(CopyState copy) {
    return !copy.current() && ring.party(copy.party()).orElseThrow().role() == Role.SERVICE;
  }

  private boolean lacksOnlyLostKeys(CopyState state) {
    Custody.Copy copy = ring.policy().custody().copy(state.id()).orElseThrow();
    return state.state().equals(CopyState.PARTLY_STALE)
        && state.formerCards().isEmpty()
        && shares
            .filter(s -> CopyState.usableKeys(ring, copy).containsAll(s.livingAt(copy.party())))
            .isPresent();
  }

  /**
   * Returns true for a device without a backup that joined a key later. A key's first devices may
   * have been left without one on purpose.
   */
  private boolean hasJoinedWithoutCopy(String device) {
    List<Ring.KeySet> keys = ring.keysOf(device);
    return ring.policy().custody().copiesOf(device).isEmpty()
        && keys.stream()
            .flatMap(key -> KeyEpochs.former(ring, key).stream().limit(1))
            .anyMatch(first -> first.indexOf(device).isEmpty());
  }

  /**
   * Returns the newest backup of a revoked device, which may be the one replaced, or else of any.
   */
  private Optional<CopyState> model() {
    return CopyState.all(ring).stream()
        .filter(copy -> copy.kind().equals(Custody.Copy.BACKUP))
        .filter(copy -> ring.party(copy.party()).orElseThrow().role() == Role.DEVICE)
        .reduce(
            (one, next) -> ring.revokes(one.party()) && !ring.revokes(next.party()) ? one : next);
  }

  private List<String> options(CopyState copy) {
    return copy.kind().equals(Custody.Copy.BACKUP)
            && copy.custodians().stream().anyMatch(choice::isRevoked)
        ? custodians(copy.party(), copy)
        : List.of();
  }

  private List<String> custodians(String party, CopyState model) {
    List<String> names = choice.choose(party, model);
    return List.of("--custodians", String.join(",", names), "--need", "" + model.need());
  }
}
