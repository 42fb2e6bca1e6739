package io.countersign.deploy.simulate.internal.life;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.CurePlan;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.protocol.evidence.RingRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Heals the ring of a {@link Life}. It knows nothing but the findings, and follows their plan. */
final class Operator {
  private static final int MOST_PLANS = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration STARTING = Nemesis.RESTORING.multipliedBy(2);

  /** The finding of a resharing that needs only time. */
  private static final FindingCause UNDER_WAY = FindingCause.RESHARING;

  /** Advice that is not followed, because a life tests the version of records that it drew. */
  private static final FindingCause OUTDATED = FindingCause.RING_OUTDATED;

  private final Cast cast;
  private final Examiner examiner;
  private final Commands commands;
  private List<Finding> left = List.of();

  Operator(Cast cast, Examiner examiner, Commands commands) {
    this.cast = cast;
    this.examiner = examiner;
    this.commands = commands;
  }

  /** Cures the faults. Returns true if none is left. */
  boolean cureFaults() {
    return heal(false);
  }

  /** Follows the advice too. Returns true if no finding is left, or the admin key is lost. */
  boolean cureAll() {
    return heal(true);
  }

  /** Returns the findings that its last attempt left. */
  List<String> left() {
    return left.stream().map(one -> one.subject() + ": " + one.sentence()).toList();
  }

  private boolean heal(boolean advice) {
    Set<List<Finding>> tried = new HashSet<>();
    while (true) {
      Assessment assessment = examiner.examine();
      left =
          assessment.findings().stream()
              .filter(one -> !one.has(OUTDATED))
              .filter(one -> advice || one.state().isFault() || one.has(UNDER_WAY))
              .toList();
      if (left.isEmpty() || Examiner.isCalledLost(assessment, RingRecord.SWA)) {
        return true;
      }
      if (tried.size() == MOST_PLANS || !tried.add(left)) {
        return false;
      }
      followPlan();
      if (left.stream().anyMatch(one -> one.has(UNDER_WAY))) {
        cast.calls().await(commands::isQuiet, TIMEOUT);
      }
      cast.calls().runFor(Commands.REPORTED);
    }
  }

  /**
   * Takes the plan's steps in order. Faults can make one fail, which ends the cures that have it.
   */
  private void followPlan() {
    List<String> dead = cast.machines().dead();
    List<Finding> open = new ArrayList<>(left);
    for (Step step : CurePlan.of(left)) {
      List<Finding> cured = open.stream().filter(one -> needs(one, step, dead)).toList();
      cured.forEach(one -> say("cures " + one.cause() + ": " + step.line()));
      if (!cured.isEmpty() && !(step.command().isEmpty() ? byHand(step) : commands.run(step))) {
        say("fails: " + step.line());
        open.removeAll(cured);
      }
    }
  }

  private void say(String text) {
    cast.site().world.trace().say("operator", text);
  }

  /** Returns true if a finding's cure has a step of the plan, under conditions that hold. */
  private boolean needs(Finding finding, Step planned, List<String> dead) {
    return finding.cure().stream()
        .filter(step -> step.line().equals(planned.line()) && step.node().equals(planned.node()))
        .anyMatch(step ->
            Stream.of(step.condition().split(", and "))
                .allMatch(one -> holds(one, Examiner.named(finding), dead)));
  }

  private boolean holds(String condition, String subject, List<String> dead) {
    return switch (condition) {
      case "", "its store works", "its host renews no backups yet" -> true;
      // The simulated machines accept a rollback as they start.
      case "it does not stay up" -> false;
      case "its directory is lost" -> dead.contains(subject);
      case "a copy of it exists" -> new Truth(cast).hasBackup(subject);
      case "no copy of it exists" -> !new Truth(cast).hasBackup(subject);
      // What stops an order for good has a finding of its own, so every other must complete.
      case "it cannot go on" -> false;
      // Every sealed backup has its receipt.
      case "a file exists and is still unconfirmed" -> false;
      default -> throw cast.calls().broken("I9", "the cure", "asks whether " + condition);
    };
  }

  private boolean byHand(Step step) {
    if (step.action().contains("systemctl enable --now")) {
      cast.machines().startNewDevices();
      Node node = cast.machines().device(step.node());
      node.start();
      cast.calls()
          .await(
              () ->
                  node.isRetired() || (node.isUp() && !cast.site().checker.rollbacks().isPending()),
              STARTING);
      return true;
    }
    if (step.action().contains("systemctl stop")) {
      cast.machines().device(step.node()).kill(false);
    }
    return true; // The others need nothing of a simulated machine, and the next findings judge
    // that.
  }
}
