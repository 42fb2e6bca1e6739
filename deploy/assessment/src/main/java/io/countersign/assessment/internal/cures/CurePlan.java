package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the cures of all findings into the one list of steps that {@code status} prints. A cure is
 * the list of steps that ends one finding. The plan orders the steps by {@link Stage}, so that none
 * of them outdates a backup that a later one needs.
 */
public final class CurePlan {
  private static final Set<FindingCause> MAY_NEED_RESTORE =
      Set.of(
          FindingCause.DEVICE_DOWN,
          FindingCause.CLOCK_WRONG,
          FindingCause.SHARE_MISSING,
          FindingCause.BACKUP_SOURCE_DAMAGED,
          FindingCause.RESTORE_UNCONFIRMED);
  private static final Set<FindingCause> NODE_DOWN_CAUSES =
      Set.of(
          FindingCause.DEVICE_DOWN,
          FindingCause.COORDINATOR_DOWN,
          FindingCause.SOURCE_DOWN,
          FindingCause.SATELLITE_DOWN,
          FindingCause.APPROVERS_DOWN,
          FindingCause.SERVICE_DOWN);
  private static final Step POSTPONED =
      Step.byHand(
              "once all devices work and their backups renew, ask again for the steps that must wait until then")
          .in(Stage.REVIEW);

  private CurePlan() {}

  /** Returns the steps of all cures. A step or procedure that several cures share is there once. */
  public static List<Step> of(List<Finding> findings) {
    List<Step> plan = new ArrayList<>();
    for (Finding finding : findings) {
      List<Step> added = new ArrayList<>();
      for (Step step : stepsWithStages(finding)) {
        if (plan.stream().noneMatch(step::repeats)) {
          added.add(step);
        } else if (step.procedure().isEmpty()) {
          plan.replaceAll(planned ->
              step.repeats(planned) ? planned.onlyIf(eitherCondition(planned, step)) : planned);
        }
      }
      plan.addAll(added);
    }
    plan.sort(Comparator.comparing(Step::stage));
    return List.copyOf(plan);
  }

  /** Returns the condition for a step that two cures need; empty if either always needs it. */
  private static String eitherCondition(Step first, Step second) {
    if (first.condition().isEmpty() || second.condition().isEmpty()) {
      return "";
    }
    return Stream.concat(Stream.of(first.condition().split("; or ")), Stream.of(second.condition()))
        .distinct()
        .collect(Collectors.joining("; or "));
  }

  /**
   * Returns a finding's steps without its second choices, each with a stage. A step moves up to the
   * stage of any later step of its cure, so that sorting by stage keeps the cure's order.
   */
  private static List<Step> stepsWithStages(Finding finding) {
    List<Step> steps = new ArrayList<>(finding.cure());
    steps.removeIf(step -> step.stage() == Stage.FALLBACK);
    Stage defaultStage =
        finding.knownCause().map(cause -> defaultStage(cause, finding.state())).orElse(Stage.OTHER);
    Stage latest = Stage.REVIEW;
    for (int i = steps.size() - 1; i >= 0; i--) {
      Step step = steps.get(i);
      latest =
          Collections.min(
              List.of(latest, step.stage() == Stage.OTHER ? defaultStage : step.stage()));
      steps.set(i, step.in(latest));
    }
    if (NODE_DOWN_CAUSES.stream().anyMatch(finding::has) && finding.state().isFault()) {
      // A start fails on a lost host, and a failed step ends the plan.
      steps.replaceAll(step ->
          step.stage() == Stage.REPAIR && step.condition().isEmpty()
              ? step.onlyIf("its directory still exists")
              : step);
    }
    return steps;
  }

  /** Returns the stage of a cure's steps that name none. */
  private static Stage defaultStage(FindingCause cause, Finding.State state) {
    return switch (cause) {
      case COORDINATOR_HALTED,
          COORDINATOR_BEHIND,
          CLOCK_WRONG,
          RECORDS_BEHIND,
          DEVICE_HALTED,
          DEVICE_DISARMED,
          APPROVERS_HALTED,
          APPROVERS_LOCKED,
          BUILD_DIFFERS,
          BUILD_NOT_NAMED,
          NODE_TOO_OLD,
          SOURCE_UNHEARD,
          SATELLITE_UNHEARD,
          UNIT_STOPPED,
          UNIT_DISABLED,
          UNIT_FAILING ->
          Stage.REPAIR;
      case RECORD_UNFINISHED, INTERIM_COORDINATOR, CARD_LOCKED -> Stage.ADMIN_KEY;
      case EXPIRY -> state.isFault() ? Stage.ADMIN_KEY : Stage.OTHER;
      case BACKUP_DUE,
          BACKUP_UNCONFIRMED,
          TOKEN_WITHOUT_BACKUP,
          NO_RENEWING_BACKUP,
          NO_HOT_STANDBY ->
          Stage.BACKUP;
      case KEY_LOST, PAUSED, NO_TOKEN, DEVICE_PAUSED -> Stage.LAST;
      default -> Stage.OTHER;
    };
  }

  /**
   * Returns the findings, with the cures postponed that are unsafe for now. A refresh, pruning or a
   * needless restart must wait while a backup is not renewed or a token fails. If it is mere
   * advice, it also waits while a device may still need its present backup.
   */
  public static List<Finding> postponeUnsafeCures(List<Finding> findings) {
    boolean sharesAreUnsaved =
        findings.stream()
            .flatMap(finding -> finding.cure().stream())
            .anyMatch(CurePlan::savesShares);
    boolean restoreMayFollow =
        findings.stream().anyMatch(finding -> MAY_NEED_RESTORE.stream().anyMatch(finding::has));
    List<Finding> result = new ArrayList<>();
    for (Finding finding : findings) {
      boolean mustWait = sharesAreUnsaved || (restoreMayFollow && !finding.state().isFault());
      result.add(
          mustWait && needsGoodBackups(finding) ? finding.withCure(List.of(POSTPONED)) : finding);
    }
    return List.copyOf(result);
  }

  /** Returns true for an unconditional step that renews a backup or keeps a device running. */
  private static boolean savesShares(Step step) {
    return step.condition().isEmpty()
        && (step.stage() == Stage.RENEWAL || step.stage() == Stage.KEEP);
  }

  /** Returns true if a finding's cure restarts devices, deletes backups or outdates them. */
  private static boolean needsGoodBackups(Finding finding) {
    return finding.has(FindingCause.NO_TOKEN)
        || finding.has(FindingCause.BACKUP_STORE_UNPRUNED)
        || finding.cure().stream().anyMatch(step -> step.stage() == Stage.REFRESH);
  }
}
