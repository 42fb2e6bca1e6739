package io.countersign.assessment.internal;

import static io.countersign.assessment.internal.SiteCommands.require;

import io.countersign.admin.AdminException;
import io.countersign.assessment.internal.SiteModel.Node;
import io.countersign.assessment.internal.SiteModel.Store;
import io.countersign.assessment.internal.SiteModel.Token;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Has an operator follow the advice for a troubled ring, and judges it: no step loses a key that
 * could be saved, the findings end, and the ring ends with all its protections.
 */
final class Incident {
  enum Reading {
    /** The one plan, whose every step must be accepted. */
    PLAN,
    /**
     * Each finding's cure in turn. One may repeat another, and so ends at a step that is refused.
     */
    CURES
  }

  private static final int ROUNDS = 8;

  private final List<String> story = new ArrayList<>();
  private final SiteModel model;
  private final LiteralOperator operator;
  private final Reading reading;

  Incident(SiteModel model, Reading reading) {
    this.model = model;
    this.operator = new LiteralOperator(model);
    this.reading = reading;
  }

  /** Runs the incident up to its first violation. */
  Optional<String> violation() {
    try {
      run();
      return Optional.empty();
    } catch (SiteCommands.Refused e) {
      return Optional.of(e.getMessage());
    }
  }

  String story() {
    return String.join("\n", story);
  }

  private void run() {
    if (!canBeSaved()) {
      require(!model.status().isGood(), "a lost key is called good");
      return;
    }
    boolean needsStore =
        model.nodes().stream().anyMatch(one -> !one.opensFiles() && one.onHost.isEmpty());
    Assessment last = follow();
    if (model.store == Store.UNREACHABLE) {
      require(
          needsStore
              || model.devices().stream()
                  .allMatch(one -> one.runs && one.opensFiles() && one.ticket.isEmpty()),
          "a device waits for the store without need");
      story.add("the store returns");
      model.store = Store.WORKS;
      model.settle();
      last = follow();
    }
    require(last.findings().isEmpty(), "findings stay: " + causes(last));
    requireProtections();
  }

  /** Follows the advice until it stays the same, and returns the last. */
  private Assessment follow() {
    Assessment status = model.status();
    for (int round = 0; round < ROUNDS && !status.findings().isEmpty(); round++) {
      story.add("status: " + causes(status));
      if (reading == Reading.PLAN) {
        take(operator.applicable("", status.plan()));
      } else {
        status.findings().forEach(one -> take(operator.applicable(one.subject(), one.cure())));
      }
      Assessment before = status;
      status = model.status();
      if (status.findings().equals(before.findings())) {
        break;
      }
    }
    return status;
  }

  private void take(List<Step> steps) {
    for (Step step : steps) {
      story.add("  [" + step.on() + "] " + step.line());
      if (step.command().equals(List.of("status")) && !stillToConfirm()) {
        return;
      }
      Ring before = model.ring;
      List<Node> saved =
          model.devices().stream().filter(one -> one.backups().anyMatch(model::restores)).toList();
      try {
        operator.carryOut(step);
      } catch (SiteCommands.StoreAway e) {
        return;
      } catch (SiteCommands.Refused | AdminException | EvidenceException e) {
        require(
            reading == Reading.CURES,
            "%s is refused: %s"
                .formatted(step.command().stream().limit(2).toList(), e.getMessage()));
        story.add("  refused: " + e.getMessage());
        return;
      }
      require(canBeSaved(), "a key is lost");
      require(model.devices().containsAll(saved), "a device with a good backup is given up");
      require(
          model.store == Store.WORKS || !isRefreshed(before.swa(), model.ring.swa()),
          "a refresh while the store fails");
      require(
          !step.irreversible().isEmpty()
              || before.inForce(Role.DEVICE).stream()
                  .noneMatch(one ->
                      model.ring.revokes(one.name())
                          && !before.policy().custody().leaving().contains(one.name())),
          "a device is revoked without a warning");
    }
  }

  /**
   * Returns true if the old plan's next step is due: no finding shows the only coordinator's
   * restore.
   */
  private boolean stillToConfirm() {
    return model.answers()
        && model.group.members().size() == 1
        && model.group.members().get(0).ticket.isPresent()
        && model.devices().stream().allMatch(one -> one.opensFiles() && one.ticket.isEmpty());
  }

  private static boolean isRefreshed(Ring.KeySet was, Ring.KeySet is) {
    return KeyEpochs.epoch(was) != KeyEpochs.epoch(is)
        && was.record().devices().equals(is.record().devices());
  }

  private void requireProtections() {
    require(
        model.group.members().size() == 1
            || model.group.members().stream()
                .allMatch(one -> one.runs && one.votes && one.fault == GroupModel.Fault.NONE),
        "a coordinator could not take over");
    for (String key : SiteRecords.KEYS) {
      require(model.signs(key) && model.holders(key).size() == 3, "a key lacks a device");
      require(
          model.written.stream()
              .filter(file -> model.hasShare(file, key))
              .allMatch(file -> SiteModel.people(model.ring).containsAll(file.custodians())),
          "a leaver's card opens present shares");
    }
    require(
        model.devices().stream().allMatch(one -> one.token == Token.WORKS),
        "a device has no token");
    for (Node node : model.nodes()) {
      require(
          model.renewingHosts.contains(node.host)
              && node.ticket.isEmpty()
              && node.inStore.filter(model::restores).isPresent(),
          node.name + " has no renewing backup");
    }
  }

  private boolean canBeSaved() {
    return SiteRecords.KEYS.stream().allMatch(model::canBeSaved);
  }

  private static List<String> causes(Assessment status) {
    return status.findings().stream().map(Finding::cause).distinct().toList();
  }
}
