package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds the steps that restore nodes from their backups, for {@code status} and {@code doctor}. A
 * backup opens only with the cards of enough of its custodians, the people named for it. A plan
 * restores one host at a time, and then has the administrators confirm all restores in one
 * configuration record.
 */
public final class Restoring {
  private static final String STOP_WARNING =
      "once the backup has opened, it stops the node, whose open shares are then gone";

  private final TokensAndBackups tokensAndBackups;
  private final Ring ring;
  private final RingKind kind;

  public Restoring(TokensAndBackups tokensAndBackups) {
    this.tokensAndBackups = tokensAndBackups;
    this.ring = tokensAndBackups.ring();
    this.kind = RingKind.of(ring);
  }

  /** Returns the steps for a node whose files are lost, and for the lost nodes on the same host. */
  public List<Step> afterLoss(String node, Predicate<String> isLostToo, String... options) {
    Predicate<String> mayHaveFile =
        other -> tokensAndBackups.hasConfirmedBackup(other) || !tokensAndBackups.storeFails(other);
    List<String> nodes = withNeighbours(node, isLostToo.and(mayHaveFile));
    List<String> arguments = new ArrayList<>(List.of(options));
    List<Step> steps = new ArrayList<>();
    if (tokensAndBackups.renews(node)) {
      arguments.addAll(List.of("--via", "COMMAND"));
    }
    if (tokensAndBackups.renews(node) && isRestoredAtSite(node)) {
      steps.add(
          byHand(
              nodes,
              "if the host is new, give it the same name, install Countersign, %sand let it log in to its backups' store"
                  .formatted(tokensAndBackups.hasToken(node) ? "set up a token, " : "")));
      steps.add(
          byHand(
              nodes,
              "if an intruder had the host, add --before TIME to each 'backup restore', with a time before the break-in, and replace its nodes afterwards"));
      if (tokensAndBackups.storeFails(node)
          || !nodes.stream().allMatch(tokensAndBackups::hasConfirmedBackup)) {
        steps.add(
            byHand(
                nodes,
                "if the store fails or has no current file, leave out --via COMMAND to take the host's own, or leave out that node"));
      }
    }
    steps.addAll(restore(nodes, arguments, /* replacesFiles= */ false));
    return withClosingSteps(nodes, steps, Cures.RESUME_RENEWAL);
  }

  /**
   * Returns the steps for nodes that may still run, but cannot use their files. The steps work
   * without the backup store.
   */
  public List<Step> inPlace(String node, Predicate<String> isDamagedToo, String... options) {
    List<String> nodes = withNeighbours(node, isDamagedToo);
    List<String> arguments = new ArrayList<>(List.of("--replace"));
    arguments.addAll(List.of(options));
    List<Step> steps = new ArrayList<>();
    if (tokensAndBackups.devicesWithFailedToken().contains(node)) {
      steps.add(byHand(nodes, "set up a new token"));
    }
    steps.addAll(restore(nodes, arguments, /* replacesFiles= */ true));
    return withClosingSteps(nodes, steps, Cures.RESUME_RENEWAL.onlyIf("its store works"));
  }

  private Step byHand(List<String> nodes, String action) {
    return kind.at(nodes.get(0), Step.byHand(action));
  }

  /** Returns the nodes that one command restores, a device first. */
  private List<String> withNeighbours(String node, Predicate<String> affected) {
    if (!isRestoredAtSite(node)) {
      return List.of(node);
    }
    return RingHosts.neighbours(ring, node).stream()
        .filter(one ->
            one.equals(node)
                || (affected.test(one)
                    && isRestoredAtSite(one)
                    && tokensAndBackups.renews(one) == tokensAndBackups.renews(node)))
        .toList();
  }

  /**
   * Returns true if the node is installed on a site's host and has a backup. Its custodians then
   * release the backup from their own machines, and need not bring their cards to the host.
   */
  private boolean isRestoredAtSite(String node) {
    return kind.isInstalled(node) && tokensAndBackups.backup(node).isPresent();
  }

  /**
   * Returns the steps that restore the nodes of one host.
   *
   * @param replacesFiles true if the nodes may still run, with files that the restore overwrites
   */
  private List<Step> restore(List<String> nodes, List<String> options, boolean replacesFiles) {
    String first = nodes.get(0);
    List<String> arguments = new ArrayList<>();
    for (String node : nodes) {
      String filePlaceholder = "FILE" + (arguments.isEmpty() ? "" : arguments.size() + 1);
      arguments.add(tokensAndBackups.renews(node) ? node : filePlaceholder);
    }
    arguments.addAll(
        isRestoredAtSite(first)
            ? List.of("--welcome", ring.name() + ".welcome", "--fingerprint", ring.genesis().hex())
            : List.of("--card", "CARD", "--card", "CARD"));
    arguments.addAll(options);
    if (nodes.stream().anyMatch(node -> Rebuilding.takesToken(ring, node))) {
      arguments.addAll(tokensAndBackups.tokenOptions(first));
    }
    return isRestoredAtSite(first)
        ? restoreAtSite(nodes, arguments, replacesFiles)
        : restoreWithCards(first, arguments, replacesFiles);
  }

  /** Returns the steps for a node to which the custodians bring their cards. */
  private List<Step> restoreWithCards(String node, List<String> arguments, boolean replacesFiles) {
    List<Step> steps = new ArrayList<>();
    if (replacesFiles && !kind.isOnOneMachine()) {
      if (tokensAndBackups.devicesWithFailedToken().contains(node)) {
        steps.add(
            kind.at(
                node, Step.run("backup", "verify", "FILE", "--card", "CARD", "--card", "CARD")));
      }
      steps.add(Cures.stop(tokensAndBackups, node));
    }
    steps.add(
        restoreCommand(node, Stream.concat(arguments.stream(), refreshOptions().stream()).toList())
            .irreversibleBecause(replacesFiles && kind.isOnOneMachine() ? STOP_WARNING : "")
            .approvedBy("the custodians of the backup of " + node));
    steps.add(kind.start(node));
    return steps;
  }

  /**
   * Returns the steps for a site's host. The command runs twice: it first writes a request, which
   * each custodian answers with a piece, and then opens the backup with those pieces. It stops a
   * node itself, and only once its backup has opened.
   */
  private List<Step> restoreAtSite(
      List<String> nodes, List<String> arguments, boolean replacesFiles) {
    String first = nodes.get(0);
    List<Step> steps = new ArrayList<>();
    steps.add(Step.run("node", "welcome", "--for-restore").at("administrator"));
    steps.add(restoreCommand(first, arguments));
    List<String> withPieces = new ArrayList<>(arguments);
    for (String custodian : custodians(nodes)) {
      steps.add(Step.run("backup", "release", "restore.request", "--card", "CARD").at(custodian));
      withPieces.addAll(List.of("--piece", custodian + ".piece"));
    }
    steps.add(
        restoreCommand(first, withPieces).irreversibleBecause(replacesFiles ? STOP_WARNING : ""));
    return steps;
  }

  private Step restoreCommand(String node, List<String> arguments) {
    return kind.at(node, Cures.run("backup restore", arguments));
  }

  /** Returns just enough custodians to open the backup of each node. */
  private List<String> custodians(List<String> nodes) {
    return nodes.stream()
        .flatMap(node -> tokensAndBackups.backup(node).stream())
        .flatMap(copy -> TokensAndBackups.custodians(copy).stream().limit(copy.need()))
        .distinct()
        .toList();
  }

  /**
   * Returns a restore with the steps that follow it at a site: unlock the shares, confirm the
   * restore, and renew the backups again.
   */
  private List<Step> withClosingSteps(List<String> nodes, List<Step> restore, Step renewal) {
    String first = nodes.get(0);
    List<Step> steps = new ArrayList<>();
    restore.forEach(step -> steps.add(step.in(Stage.RESTORE, String.join(",", nodes))));
    if (!isRestoredAtSite(first)) {
      return steps;
    }
    nodes.stream()
        .flatMap(node -> ring.keysOf(node).stream())
        .filter(key ->
            !key.deleted()
                && ring.policy().custody().unlock(key.name()).equals(Custody.Storage.ARMING))
        .distinct()
        .forEach(key -> steps.add(UnlockCure.byRecord(ring, key, first)));
    steps.add(confirm());
    // A renewal that fails would end the plan, and goes on by itself once its store works.
    if (tokensAndBackups.renews(first) && !tokensAndBackups.storeFails(first)) {
      steps.add(kind.at(first, renewal).in(Stage.RENEWAL));
    }
    steps.add(Cures.REVIEW);
    steps.sort(Comparator.comparing(Step::stage));
    return steps;
  }

  /**
   * Returns a coordinator's cure with a {@code status} between its restore and the confirmation.
   * Only a running coordinator can tell whether other hosts must be restored first.
   */
  public static List<Step> beforeOtherLosses(List<Step> cure) {
    List<Step> steps = new ArrayList<>();
    boolean hasReview = false;
    for (Step step : cure) {
      boolean comesAfterRestore =
          step.stage().compareTo(Stage.RESTORE) > 0 && step.stage().compareTo(Stage.RENEWAL) <= 0;
      if (comesAfterRestore && !hasReview) {
        // This stage sorts after the restores, and just before their confirmation.
        steps.add(Cures.REVIEW.onlyIf(step.condition()).in(Stage.ADMIN_KEY));
        hasReview = true;
      }
      steps.add(comesAfterRestore ? step.given("no other host needs a restore") : step);
    }
    return steps;
  }

  /**
   * Returns the cure of one of several coordinators, without the steps that need a serving one. The
   * coordinators may have to start a new Raft group before one can serve. The next {@code status}
   * advises the rest.
   */
  public List<Step> whileNoneServes(Finding coordinatorDown) {
    String coordinator =
        coordinatorDown.subject().substring(coordinatorDown.subject().lastIndexOf(' ') + 1);
    return Stream.concat(
            coordinatorDown.cure().stream()
                .filter(step ->
                    step.condition().isEmpty() || step.stage().compareTo(Stage.RESTORE) <= 0)
                .map(step -> step.stage() == Stage.RESTORE ? addressedTo(coordinator, step) : step),
            Stream.of(Cures.REVIEW))
        .toList();
  }

  /**
   * Returns a step for a host with this node's name on it, so that "its directory" means this
   * node's.
   */
  private Step addressedTo(String node, Step step) {
    boolean isOnItsHost = RingHosts.neighbours(ring, node).contains(step.node());
    return (isOnItsHost ? step.at(node) : step).in(step.stage(), node);
  }

  /**
   * Returns the step that lists restores in the ring's record. It takes the ticket that each {@code
   * backup restore} printed.
   */
  public Step confirm() {
    return Cures.run("backup restore confirm TICKET", refreshOptions())
        .administered()
        .in(Stage.CONFIRM);
  }

  /**
   * Returns the option that postpones the refresh after a restore, if this ring needs it. A refresh
   * makes all backups useless, so it waits until a renewal has shown that the store takes new ones.
   * Another device may also have lost its HSM, and still need its backup.
   */
  private List<String> refreshOptions() {
    return postponesRefresh(tokensAndBackups) ? List.of("--no-refresh") : List.of();
  }

  /**
   * Returns true if a restore in this ring is not followed by a refresh at once. A later finding
   * advises the refresh instead.
   */
  public static boolean postponesRefresh(TokensAndBackups tokensAndBackups) {
    return !tokensAndBackups.tokens().isEmpty()
        || tokensAndBackups.ring().inForce(Role.DEVICE).stream()
            .anyMatch(one -> tokensAndBackups.renews(one.name()));
  }
}
