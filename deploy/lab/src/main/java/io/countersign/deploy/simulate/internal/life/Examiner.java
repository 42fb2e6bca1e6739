package io.countersign.deploy.simulate.internal.life;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.LocksView;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Assesses the ring of a {@link Life} as {@code status} does, and holds that to the truth. */
final class Examiner {
  private static final Duration LOOK = Duration.ofSeconds(2);

  /** Reports may lag until a fault has ended, or the coordinator has noticed it. */
  private static final int LOOKS = 25;

  private static final String RENEWAL = "renewing backups";

  private final Cast cast;
  private final World world;
  private final Calls calls;

  Examiner(Cast cast) {
    this.cast = cast;
    this.world = cast.site().world;
    this.calls = cast.calls();
  }

  /** Returns the assessment as soon as it is true. One that stays wrong breaks the life. */
  Assessment examine() {
    List<String> errors = List.of("no coordinator answers");
    for (int look = 0; look < LOOKS; look++) {
      Optional<Assessment> assessment = facts().map(Assessment::of);
      if (assessment.isPresent()) {
        errors = errors(assessment.get(), new Truth(cast));
        if (errors.isEmpty()) {
          assessment.get().findings().forEach(this::note);
          return assessment.get();
        }
      }
      calls.runFor(LOOK);
    }
    facts().ifPresent(facts -> Assessment.of(facts).findings().forEach(this::note));
    throw calls.broken("I9", "the assessment", "is wrong: " + String.join("; ", errors));
  }

  Optional<Facts> facts() {
    List<String> promised =
        calls.<Reply>call(CoordinatorCommand.GetProgress::new).stream()
            .filter(CoordinatorCommand.Progress.class::isInstance)
            .flatMap(reply -> ((CoordinatorCommand.Progress) reply).view().bound().stream())
            .toList();
    var orders = cast.requester().orders();
    Optional<LocksView> locks = cast.requester().locks();
    return cast.requester()
        .status()
        .flatMap(status -> locks.map(known -> new Facts.Reports(status, known, orders, promised)))
        .map(reports ->
            new Facts(cast.machines().ring(), world.now(), Optional.of(reports), List.of())
                .with(cast.copies().receipts()));
  }

  private void note(Finding finding) {
    world
        .trace()
        .say(
            "assessment",
            "%s %s, %s: %s"
                .formatted(
                    finding.state().label(),
                    finding.cause(),
                    finding.subject(),
                    finding.sentence()));
    for (Step step : finding.cure()) {
      try {
        if (!step.command().isEmpty()) {
          Typed.of(step.command());
        }
      } catch (CommandLine.ParameterException e) {
        throw calls.broken("I9", "the cure", step.line() + " does not parse: " + e.getMessage());
      }
    }
  }

  private List<String> errors(Assessment assessment, Truth truth) {
    List<String> errors = new ArrayList<>();
    for (Ring.KeySet key : truth.keys()) {
      String name = key.name();
      Optional<Integer> margin = margin(assessment, name);
      if (!margin.equals(Optional.of(truth.margin(key)))) {
        errors.add(
            "the margin of %s is %d, not %s"
                .formatted(
                    name, truth.margin(key), margin.map(Object::toString).orElse("unknown")));
      }
      if (truth.margin(key) < 0 && assessment.isGood()) {
        errors.add(name + " cannot sign, and all is called good");
      }
      boolean lost = truth.isLost(key);
      if (lost && !cast.administrator().forfeited().contains(name)) {
        errors.add(name + " is lost, and no change said so beforehand");
      }
      if (isCalledLost(assessment, name) ? !lost : lost && truth.isInPlainSight(key)) {
        errors.add(name + (lost ? " is lost, and not called so" : " is called lost, and is not"));
      }
    }
    assessment.findings().stream()
        .filter(finding -> finding.state().isFault() && !isFounded(finding, truth))
        .forEach(finding -> errors.add(finding.cause() + " is not true of " + finding.subject()));
    assessment.findings().stream()
        .filter(finding -> finding.subject().equals(RENEWAL) && !finding.state().isFault())
        .flatMap(finding -> devicesIn(finding, truth))
        .filter(truth::hasEarlierLock)
        .forEach(device ->
            errors.add(
                "the renewal of "
                    + device
                    + " is said to need only time, and waits for an unlock"));
    if (assessment.findings().isEmpty()) {
      truth.renewing().stream()
          .filter(device -> truth.withoutBackup().contains(device))
          .forEach(device ->
              errors.add(
                  "the renewed file of " + device + " does not restore, and nothing says so"));
    }
    return errors;
  }

  private static Stream<String> devicesIn(Finding finding, Truth truth) {
    return Stream.of(finding.text().split("[ ,:;]+")).filter(truth.devices()::contains);
  }

  static Optional<Integer> margin(Assessment assessment, String key) {
    return assessment.margins().stream()
        .filter(margin -> margin.key().equals(key))
        .map(Margin::spare)
        .findFirst();
  }

  static boolean isCalledLost(Assessment assessment, String key) {
    return assessment.findings().stream()
        .anyMatch(one -> one.state() == Finding.State.LOST && one.subject().equals("key " + key));
  }

  /** Returns the name in a subject such as {@code device amber}. */
  static String named(Finding finding) {
    return finding.subject().substring(finding.subject().lastIndexOf(' ') + 1);
  }

  /** Returns true if a fault's cause exists. No other cause lasts in a life. */
  private boolean isFounded(Finding finding, Truth truth) {
    String name = named(finding);
    Ring ring = truth.ring();
    return switch (finding.knownCause().orElseThrow()) {
      case KEY_LOST -> true; // Judged for each key.
      case DEVICE_DOWN -> !truth.runs(name);
      case RESTORE_UNCONFIRMED -> truth.isUnconfirmed(name);
      case SHARE_MISSING, SHARE_BEHIND ->
          truth.ofAnyShare(
              (key, device) -> finding.subject().contains(device) && truth.lacksShare(key, device));
      case LOCK_LOST ->
          truth.ofAnyShare((key, device) -> device.equals(name) && truth.hasLostLock(key, device));
      case KEY_LOCKED ->
          !ring.policy().custody().unlock(name).equals(Custody.Storage.REQUEST)
              && truth.ofAnyShare(
                  (key, device) -> key.name().equals(name) && truth.hasLock(key, device));
      case RESHARING_LOCKED, RESHARING_BLOCKED ->
          ReshareOrder.pending(ring, world.now()).stream().anyMatch(one -> one.name().equals(name));
      case RECORD_UNFINISHED -> !cast.checker().promised(ring.sequence() + 1).isEmpty();
      case LOCK_BEHIND ->
          truth.ofAnyShare(truth::hasLockOfTooFewPeople)
              || devicesIn(finding, truth).anyMatch(truth::hasEarlierLock);
      case EXPIRY -> truth.hasExpiredCard();
      case BACKUP_DUE ->
          finding.subject().equals(RENEWAL)
              ? devicesIn(finding, truth).allMatch(truth::hasLateRenewal)
              : devicesIn(finding, truth)
                  .anyMatch(device -> !truth.hasBackup(device) || truth.hasLateRenewal(device));
      case BACKUP_UNCONFIRMED -> !truth.withoutBackup().isEmpty();
      default -> false;
    };
  }
}
