package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Share;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the steps that replace devices which have lost their shares. The remaining devices deal
 * new shares of the same keys to new devices, which is a resharing. That needs a threshold t of
 * them for each key, and for the admin key, which signs the change.
 */
public final class Replacement {
  /** Leaves room for a number, and for the names of the device's other nodes. */
  private static final int LONGEST_STEM = 20;

  private static final String REVOCATION_WARNING =
      "a revoked device and its backups never count again";

  private final Shares shares;
  private final Ring ring;
  private final RingKind kind;
  private final List<Ring.KeySet> keys;

  /** The new device for each old one. */
  private final Map<String, String> successors = new LinkedHashMap<>();

  public Replacement(Shares shares, List<String> devices) {
    this.shares = shares;
    this.ring = shares.ring();
    this.kind = RingKind.of(ring);
    this.keys =
        shares.living().stream()
            .filter(key -> devices.stream().anyMatch(one -> key.indexOf(one).isPresent()))
            .toList();
    devices.forEach(old -> successors.put(old, freeName(old, ring, successors.values())));
  }

  /** Returns a name like that of a device, which the ring has never used. */
  public static String freeName(String model, Ring ring, Collection<String> taken) {
    String stem = model.replaceFirst("[0-9]+$", "");
    String cut = stem.substring(0, Math.min(stem.length(), LONGEST_STEM));
    return IntStream.iterate(2, number -> number + 1)
        .mapToObj(number -> cut + number)
        .filter(name -> ring.party(name).isEmpty() && ring.agent(name).isEmpty())
        .filter(name -> !taken.contains(name))
        .findFirst()
        .orElseThrow();
  }

  /** Returns true if the admin key and each of their keys keep t devices that can deal. */
  public boolean isPossible() {
    return shares.loss(ring.swa()).isEmpty()
        && Stream.concat(keys.stream(), Stream.of(ring.swa()))
            .allMatch(key -> dealers(key).size() >= key.record().threshold());
  }

  /** Returns the devices that can take part in resharing a key, now or once they are started. */
  private List<String> dealers(Ring.KeySet key) {
    return shares.holders(key, state -> !state.isBroken() && state != Share.BEHIND).stream()
        .filter(device -> shares.of(key, device) != Share.AWAY || !isReplaced(device))
        .filter(device ->
            shares.of(key, device) == Share.USABLE || !shares.losesSharesOnRestart(device))
        .toList();
  }

  private boolean isReplaced(String device) {
    return successors.containsKey(device);
  }

  /** Returns the steps that cancel conflicting resharings, and move the shares to new devices. */
  List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    // The replacement deals these keys new shares itself. Other orders go on.
    List<String> ordered =
        ring.policy().custody().reshares().stream()
            .filter(order ->
                keys.stream().anyMatch(key -> key.name().equals(order.key()))
                    || successors.keySet().stream().anyMatch(old -> order.holder(old).isPresent()))
            .map(Custody.Reshare::key)
            .toList();
    if (!ordered.isEmpty()) {
      steps.add(Cures.run("key reshare", ordered, "--cancel").administered().in(Stage.CANCEL));
    }
    replacementSteps()
        .forEach(step -> steps.add(step.in(Stage.REPLACE, String.join(",", successors.keySet()))));
    return steps;
  }

  private Step removal() {
    return Cures.run("device remove", successors.keySet(), "--revoke-now")
        .administered()
        .irreversibleBecause(REVOCATION_WARNING);
  }

  private List<Step> replacementSteps() {
    List<Step> steps = new ArrayList<>(unblockCommits());
    if (keys.isEmpty()) {
      steps.add(removal());
      return steps;
    }
    if (keys.stream().anyMatch(key -> approverOptions(key).contains("NAMES"))) {
      steps.addAll(ApproverCure.of(shares, keys, (key, one) -> isReplaced(one)));
    }
    boolean haveSameApprovers = keys.stream().map(this::approverOptions).distinct().count() == 1;
    steps.addAll(successors.size() == 1 && haveSameApprovers ? inOneOrder() : keyByKey());
    successors.forEach((old, next) ->
        steps.addAll(
            Cures.inheritBackup(
                shares.tokensAndBackups(),
                old,
                RingSites.isSite(ring, old)
                    ? List.of(next, next + RingSites.SOURCE_SUFFIX)
                    : List.of(next))));
    return steps;
  }

  /** Like {@link #steps}, for lost directories. */
  public List<Step> afterLoss() {
    List<Step> rebuilding = rebuildInPlace();
    return rebuilding.isEmpty() ? steps() : rebuilding;
  }

  /** Like {@link #steps}, for devices that run. A successor on the same host needs their ports. */
  public List<Step> whileRunning() {
    List<Step> rebuilding = rebuildInPlace();
    Stream<Step> stops =
        successors.keySet().stream()
            .map(old -> Cures.stop(shares.tokensAndBackups(), old).in(Stage.REPLACE, old));
    return rebuilding.isEmpty() ? steps() : Stream.concat(stops, rebuilding.stream()).toList();
  }

  /**
   * Returns the steps that rebuild one site's device on its own host; none if the others cannot
   * deal without it.
   */
  private List<Step> rebuildInPlace() {
    String old = successors.keySet().iterator().next();
    boolean isPossibleInPlace =
        successors.size() == 1
            && !keys.isEmpty()
            && keys.stream().allMatch(key -> isSafeWithout(key, old))
            && ring.policy().custody().reshares().isEmpty();
    return isPossibleInPlace ? Rebuilding.steps(shares.tokensAndBackups(), old) : List.of();
  }

  /**
   * Returns the revocations without which no resharing could be completed. Only the admin key's
   * first 2t - 1 unrevoked devices sign the record that completes one, so t of those must work.
   */
  private List<Step> unblockCommits() {
    Ring.KeySet admin = ring.swa();
    List<String> signers = AutomaticRecord.signers(ring);
    long missingSigners =
        admin.record().threshold() - signers.stream().filter(dealers(admin)::contains).count();
    return signers.stream()
        .filter(device -> isReplaced(device) && !dealers(admin).contains(device))
        .filter(device -> keys.stream().allMatch(key -> canSpare(key, device)))
        .limit(Math.max(0, missingSigners))
        .map(device ->
            Step.run("member", "revoke", device)
                .administered()
                .irreversibleBecause(REVOCATION_WARNING))
        .toList();
  }

  /** Returns true if t other dealers are reachable, and would keep their shares over a restart. */
  private boolean isSafeWithout(Ring.KeySet key, String device) {
    return dealers(key).stream()
            .filter(other ->
                !other.equals(device)
                    && !shares.losesSharesOnRestart(other)
                    && shares.of(key, other) != Share.AWAY)
            .count()
        >= key.record().threshold();
  }

  private boolean canSpare(Ring.KeySet key, String device) {
    return dealers(key).stream().filter(other -> !other.equals(device)).count()
        >= key.record().threshold();
  }

  /** Returns the step that makes a new device's keys, if it is on another machine. */
  public static List<Step> prepare(TokensAndBackups tokensAndBackups, String model, String device) {
    Ring ring = tokensAndBackups.ring();
    RingKind kind = RingKind.of(ring);
    if (kind.isOnOneMachine()) {
      return List.of();
    }
    if (RingSites.isSite(ring, model)) {
      return List.of(newSite(tokensAndBackups, model, device));
    }
    List<String> options = new ArrayList<>(kind.joinOptions(device));
    if (ring.guard(model).isPresent()) {
      options.addAll(List.of("--beats", "HOST:PORT"));
    }
    options.addAll(tokensAndBackups.tokenOptions(model));
    return List.of(Cures.run("ring join", options).at(device));
  }

  /**
   * Returns what {@code device add} needs in a ring that uses tokens, for devices that were
   * {@linkplain #prepare prepared} like these models.
   */
  public static List<String> additionOptions(
      TokensAndBackups tokensAndBackups, Collection<String> models) {
    if (tokensAndBackups.tokens().isEmpty()) {
      return List.of();
    }
    if (!models.stream().allMatch(tokensAndBackups::hasToken)) {
      return List.of("--without", "token");
    }
    return RingKind.of(tokensAndBackups.ring()).isOnOneMachine()
        ? TokensAndBackups.TOKEN_OPTIONS
        : List.of();
  }

  private static Step newSite(
      TokensAndBackups tokensAndBackups, String model, String name, String... options) {
    List<String> arguments = new ArrayList<>(List.of("--site", name, "--address", "HOST"));
    RingSites.approvers(tokensAndBackups.ring(), model)
        .ifPresent(node -> arguments.add("--approvers"));
    arguments.addAll(tokensAndBackups.tokenOptions(model));
    return Cures.run("ring join", arguments, options).asRoot().at(name);
  }

  /** Returns the steps that replace a single device with {@code device replace}. */
  private List<Step> inOneOrder() {
    String old = successors.keySet().iterator().next();
    List<String> arguments = new ArrayList<>(List.of(old, "--with", kind.operand(successor(old))));
    arguments.addAll(approverOptions(keys.get(0)));
    if (kind.isOnOneMachine()) {
      arguments.addAll(shares.tokensAndBackups().tokenOptions(old));
    }
    List<Step> steps =
        new ArrayList<>(
            RingSites.sharedCoordinator(ring, old).isPresent()
                ? List.of(
                    Cures.DATABASE_OPTIONS,
                    newSite(shares.tokensAndBackups(), old, successor(old), "--coordinator"))
                : prepare(shares.tokensAndBackups(), old, successor(old)));
    steps.add(
        Cures.run("device replace", arguments)
            .administered()
            .irreversibleBecause(REVOCATION_WARNING));
    return steps;
  }

  /**
   * Returns the steps that add the new devices, reshare each key, and remove the old devices. A
   * broken device accepts no share, so each resharing must leave out all of them.
   */
  private List<Step> keyByKey() {
    List<Step> steps = new ArrayList<>();
    successors.forEach((old, next) -> steps.addAll(prepare(shares.tokensAndBackups(), old, next)));
    List<String> joining = successors.values().stream().map(kind::operand).toList();
    List<String> arguments = new ArrayList<>(joining);
    arguments.add("--no-key");
    arguments.addAll(additionOptions(shares.tokensAndBackups(), successors.keySet()));
    steps.add(Cures.run("device add", arguments).administered());
    successors.forEach((old, next) -> {
      if (RingSites.isSite(ring, old)) {
        steps.addAll(installSite(ring, next));
      }
    });
    Map<List<String>, List<String>> keysByOptions = new LinkedHashMap<>();
    for (Ring.KeySet key : keys) {
      String devices =
          shares.holders(key).stream().map(this::successor).collect(Collectors.joining(","));
      List<String> options = new ArrayList<>(List.of("--devices", devices));
      options.addAll(approverOptions(key));
      keysByOptions.computeIfAbsent(options, same -> new ArrayList<>()).add(key.name());
    }
    keysByOptions.forEach((options, names) ->
        steps.add(Cures.run("key reshare", names, options.toArray(String[]::new)).administered()));
    steps.add(removal());
    return steps;
  }

  private String successor(String device) {
    return successors.getOrDefault(device, device);
  }

  /** Returns the option that names the new devices' approvers, if the default gives too few. */
  private List<String> approverOptions(Ring.KeySet key) {
    List<String> holders = shares.holders(key);
    List<String> models = successors.size() == 1 ? List.copyOf(successors.keySet()) : holders;
    int quorum =
        models.stream()
            .filter(holders::contains)
            .mapToInt(one -> ring.quorum(key, one))
            .max()
            .orElse(0);
    List<String> people =
        holders.stream().flatMap(one -> people(key, one).stream()).distinct().toList();
    long inherited =
        people.stream()
            .filter(name -> models.stream().allMatch(one -> people(key, one).contains(name)))
            .count();
    long machines =
        kind.isOnOneMachine()
            ? shares.approvers(key, models.get(0)).stream().filter(a -> !a.node().isEmpty()).count()
            : 0;
    if (inherited + machines >= quorum) {
      return List.of();
    }
    return List.of("--approvers", people.size() >= quorum ? String.join(",", people) : "NAMES");
  }

  /**
   * Returns the people who approve a key at a device, except members of a class, who serve only
   * that device.
   */
  private List<String> people(Ring.KeySet key, String device) {
    return shares.approvers(key, device).stream()
        .map(StatusView.AgentView::name)
        .filter(
            name -> ring.policy().person(name).filter(p -> p.agentClass().isEmpty()).isPresent())
        .toList();
  }

  /** Returns the steps that install a new site, once the ring's record lists it. */
  public static List<Step> installSite(Ring ring, String site) {
    String welcome = site + ".welcome";
    List<Step> steps = new ArrayList<>();
    steps.add(Step.run("node", "welcome", "--output", welcome).at("administrator"));
    RingSites.coordinator(ring, site).ifPresent(node -> steps.add(Cures.DATABASE_OPTIONS));
    steps.add(
        Step.run("ring", "join", welcome, "--fingerprint", ring.genesis().hex()).asRoot().at(site));
    return steps;
  }
}
