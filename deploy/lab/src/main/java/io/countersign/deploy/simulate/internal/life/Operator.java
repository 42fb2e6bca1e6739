package io.countersign.deploy.simulate.internal.life;

import io.countersign.coordinator.internal.assessment.Assessment;
import io.countersign.coordinator.internal.assessment.Finding;
import io.countersign.coordinator.internal.assessment.FindingCause;
import io.countersign.coordinator.internal.assessment.Step;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.protocol.evidence.RingRecord;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Heals the ring of a {@link Life}. It knows nothing but the findings, and follows their cures. */
final class Operator {
  private static final int MOST_CURES = 12;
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
    Set<Finding> tried = new HashSet<>();
    while (tried.size() < MOST_CURES) {
      Assessment assessment = examiner.examine();
      left =
          assessment.findings().stream()
              .filter(one -> !one.has(OUTDATED))
              .filter(one -> advice || one.state().isFault() || one.has(UNDER_WAY))
              .toList();
      if (left.isEmpty() || Examiner.isCalledLost(assessment, RingRecord.SWA)) {
        return true;
      }
      Optional<Finding> next = left.stream().filter(one -> !tried.contains(one)).findFirst();
      if (next.isEmpty()) {
        break;
      }
      tried.add(next.get());
      if (cure(next.get())) {
        cast.calls().runFor(Commands.REPORTED);
      }
    }
    return false;
  }

  /** Takes the steps in order, and stops at one that fails. */
  private boolean cure(Finding finding) {
    if (finding.has(UNDER_WAY)) {
      return cast.calls().await(commands::isQuiet, TIMEOUT);
    }
    for (Step step : finding.cure()) {
      if (holds(step.condition(), Examiner.named(finding))) {
        cast.site().world.trace().say("operator", "cures " + finding.cause() + ": " + step.line());
        if (!(step.command().isEmpty() ? byHand(step) : commands.run(step))) {
          cast.site().world.trace().say("operator", "fails: " + step.line());
          return false;
        }
      }
    }
    return true;
  }

  private boolean holds(String condition, String subject) {
    return switch (condition) {
      case "" -> true;
      // The simulated machines accept a rollback as they start.
      case "it does not stay up" -> false;
      case "its directory is lost, and a copy of it exists" -> false;
      case "its directory is lost", "its directory is lost, and no copy of it exists" ->
          cast.machines().dead().contains(subject);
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
      return true;
    }
    return false;
  }
}
