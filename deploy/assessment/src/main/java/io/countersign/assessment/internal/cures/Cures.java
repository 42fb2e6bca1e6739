package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the steps that several findings advise, such as reviving a node or refreshing a key.
 * {@link RingKind} has those that differ between kinds of ring.
 */
public final class Cures {
  /** The condition for the steps that restore or replace a node. */
  public static final String IF_LOST = "its directory is lost";

  /**
   * Has the administrator run {@code status} again, where further steps depend on the whole ring.
   */
  public static final Step REVIEW = Step.run("status").at("administrator").in(Stage.REVIEW);

  static final String REFRESH_WARNING = "the key's earlier shares and backups no longer count";

  /** Follows advice that gives up a key, because the devices' reports are not signed. */
  public static final String UNSIGNED_REPORTS_WARNING =
      "; this rests on the coordinator's word, so first replace a coordinator that may be stolen";

  /** Precedes a command that installs one of several coordinators. */
  public static final Step DATABASE_OPTIONS =
      Step.byHand(
          "if the coordinators share a database, add --database-url URL --database-password-file FILE to the command that installs the coordinator");

  /** Has a host renew its backups again, in the store that it used before. */
  public static final Step RESUME_RENEWAL = Step.run("backup", "seal", "--follow");

  private Cures() {}

  /** Returns a step as it is typed on a node's machine: see {@link RingKind#at}. */
  public static Step at(Ring ring, String node, Step step) {
    return RingKind.of(ring).at(node, step);
  }

  /** Returns how to start a packaged server, after a semicolon. No record names its host. */
  public static String startServerClause(String server) {
    return "; with the Debian package, run 'sudo systemctl enable --now countersign-serve@%s' on its host, then %s"
        .formatted(server, serverLogCommand(server));
  }

  /** Returns the quoted command that shows a packaged server's log. */
  public static String serverLogCommand(String server) {
    return "'sudo journalctl -u countersign-serve@" + server + "'";
  }

  /** Returns the step that stops a node, with a warning if its token fails. */
  static Step stop(TokensAndBackups tokensAndBackups, String node) {
    Step stop = RingKind.of(tokensAndBackups.ring()).stop(node);
    return tokensAndBackups.devicesWithFailedToken().contains(node)
            && !tokensAndBackups.ring().keysOf(node).isEmpty()
        ? stop.irreversibleBecause(
            "its open shares are gone, so go on only if every step before has succeeded")
        : stop;
  }

  /** Returns the step that replaces the shares of some keys, and keeps their public keys. */
  public static Step refresh(Collection<String> keys, String... options) {
    return run("key refresh", keys, options)
        .administered()
        .in(Stage.REFRESH)
        .irreversibleBecause(REFRESH_WARNING);
  }

  /** Returns the step for a node that ends after its start. Only its own machine can tell why. */
  public static Step runDoctor(Ring ring, String node) {
    return at(ring, node, Step.run("doctor")).onlyIf("it does not stay up").in(Stage.REPAIR);
  }

  /**
   * Returns the step that makes a coordinator's API port reachable. It also carries the journal.
   */
  public static Step openApiPort(String coordinator) {
    return Step.byHand(
            "mend the network or the firewall, so that requesters and the other coordinators reach its API port")
        .at(coordinator)
        .in(Stage.REPAIR);
  }

  /**
   * Returns the steps for a node, other than a device, that does not answer: start it, and restore
   * or replace it if its files are lost.
   */
  public static List<Step> revive(
      TokensAndBackups tokensAndBackups, String node, List<PartyState> parties) {
    Ring ring = tokensAndBackups.ring();
    RingKind kind = RingKind.of(ring);
    List<Step> steps = new ArrayList<>(List.of(kind.start(node), runDoctor(ring, node)));
    if (isOneOfSeveralCoordinators(ring, node) && !kind.isOnOneMachine()) {
      steps.add(openApiPort(node).onlyIf("it runs"));
    }
    Predicate<String> isLostToo =
        isLostAlone(tokensAndBackups, node, parties)
            ? other -> false
            : mayBeLost(tokensAndBackups, parties)
                .and(other -> !hasOwnCure(tokensAndBackups, other, parties));
    List<Step> restore =
        tokensAndBackups.backup(node).isPresent()
            ? new Restoring(tokensAndBackups).afterLoss(node, isLostToo)
            : List.of();
    List<Step> replacement =
        leavesWithItsDevice(tokensAndBackups, node, parties)
            ? List.of(REVIEW)
            : replaceLostNode(tokensAndBackups, node);
    steps.addAll(restoreOrReplace(IF_LOST, restore, replacement));
    return steps;
  }

  /**
   * Returns true for a device that is down and has no confirmed backup. It is not restored with its
   * neighbours, because its own finding may advise a replacement.
   */
  private static boolean hasOwnCure(
      TokensAndBackups tokensAndBackups, String node, List<PartyState> parties) {
    return !tokensAndBackups.ring().keysOf(node).isEmpty()
        && !tokensAndBackups.hasConfirmedBackup(node)
        && parties.stream()
            .anyMatch(party -> party.name().equals(node) && party.is(SignOfLife.DOWN));
  }

  /** Returns true for one of several coordinators. */
  private static boolean isOneOfSeveralCoordinators(Ring ring, String node) {
    return ring.party(node).filter(party -> party.role() == Role.COORDINATOR).isPresent()
        && ring.inForce(Role.COORDINATOR).size() > 1;
  }

  /**
   * Returns true for one of several coordinators that is restored without the other nodes of its
   * host, because one of them runs.
   *
   * <p>A node of unknown state counts as running, unless the coordinator has a renewing backup.
   * Those are restored by the nodes' names, which skips the nodes that are still there. Other
   * backups are restored from files, which fails at such a node.
   */
  private static boolean isLostAlone(
      TokensAndBackups tokensAndBackups, String node, List<PartyState> parties) {
    if (!isOneOfSeveralCoordinators(tokensAndBackups.ring(), node)) {
      return false;
    }
    List<String> host = RingHosts.neighbours(tokensAndBackups.ring(), node);
    return parties.stream()
        .filter(party ->
            host.contains(party.name())
                && !party.is(SignOfLife.DOWN)
                && !party.is(SignOfLife.UNASKED))
        .anyMatch(party -> !party.is(SignOfLife.UNKNOWN) || !tokensAndBackups.renews(node));
  }

  /** Returns the test for the nodes that are not known to run. */
  public static Predicate<String> mayBeLost(
      TokensAndBackups tokensAndBackups, List<PartyState> parties) {
    Set<String> notKnownToRun =
        parties.stream()
            .filter(party -> party.is(SignOfLife.DOWN) || party.is(SignOfLife.UNKNOWN))
            .map(PartyState::name)
            .filter(node -> !isLostAlone(tokensAndBackups, node, parties))
            .collect(Collectors.toSet());
    return node ->
        notKnownToRun.contains(node)
            || (RingSites.isUnused(tokensAndBackups.ring(), node)
                && notKnownToRun.contains(
                    RingHosts.neighbours(tokensAndBackups.ring(), node).get(0)));
  }

  /**
   * Returns the steps for a node's lost files: the restore, and the replacement as the second
   * choice. Either list may be empty.
   *
   * @param loss the condition under which any of them is needed
   */
  public static List<Step> restoreOrReplace(
      String loss, List<Step> restore, List<Step> replacement) {
    return Stream.concat(
            restore.stream()
                .map(step -> replacement.isEmpty() ? step : step.given("a copy of it exists")),
            replacement.stream()
                .map(step ->
                    restore.isEmpty()
                        ? step
                        : step.given("no copy of it exists").in(Stage.FALLBACK)))
        .map(step -> step.given(loss))
        .toList();
  }

  /**
   * Returns true for a heartbeat source, the node that keeps devices armed, if it will be replaced
   * with its site's device. That is so if the device is down too, and some device's HSM has failed.
   * A separate replacement of the source would then get in the way of the devices' replacements.
   */
  private static boolean leavesWithItsDevice(
      TokensAndBackups tokensAndBackups, String node, List<PartyState> parties) {
    return !tokensAndBackups.devicesWithFailedToken().isEmpty()
        && parties.stream()
            .filter(party -> party.is(SignOfLife.DOWN))
            .flatMap(party -> RingSites.source(tokensAndBackups.ring(), party.name()).stream())
            .anyMatch(node::equals);
  }

  /** Returns the steps that replace a node whose files are lost, without a backup. */
  private static List<Step> replaceLostNode(TokensAndBackups tokensAndBackups, String node) {
    Ring ring = tokensAndBackups.ring();
    List<Step> rebuilding = Rebuilding.steps(tokensAndBackups, node);
    if (!rebuilding.isEmpty()) {
      return rebuilding;
    }
    return List.of(
        switch (RingKind.of(ring)) {
          case RingKind.Laptops _ ->
              Step.byHand("replace its whole laptop, as docs/setup/laptops.md says");
          case RingKind.Local _ when !Rebuilding.isOnlyCoordinator(ring, node) ->
              Step.run("node", "replace", node, "--local").administered();
          case RingKind.Local _, RingKind.Servers _ ->
              Step.byHand("replace the node, as docs/operate/recovery.md says");
        });
  }

  /**
   * Returns the placeholder for a newcomer's enrolment file.
   *
   * @param earlier the number of such placeholders earlier in the same cure
   */
  public static String enrolment(int earlier) {
    return earlier == 0 ? "ENROLMENT" : "ENROLMENT" + (earlier + 1);
  }

  /** Returns a command with a varying number of operands. */
  public static Step run(String command, Collection<String> operands, String... options) {
    return Step.run(
        Stream.of(List.of(command.split(" ")), operands, List.of(options))
            .flatMap(Collection::stream)
            .toArray(String[]::new));
  }

  /**
   * Returns the step that gives new nodes a renewing backup with the same custodians as the node
   * that they replace. Returns no step if that node has no renewing backup.
   */
  static List<Step> inheritBackup(
      TokensAndBackups tokensAndBackups, String predecessor, List<String> nodes) {
    Optional<CopyState> backup = tokensAndBackups.backup(predecessor).filter(CopyState::renews);
    if (backup.isEmpty()) {
      return List.of();
    }
    String custodians = String.join(",", TokensAndBackups.custodians(backup.get()));
    String need = Integer.toString(backup.get().need());
    return List.of(
        run("backup", nodes, "--custodians", custodians, "--need", need, "--renew").administered());
  }
}
