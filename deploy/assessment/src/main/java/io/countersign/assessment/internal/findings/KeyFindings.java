package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Replacement;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.cures.UnlockCure;
import io.countersign.assessment.internal.facts.BoundDevices;
import io.countersign.assessment.internal.facts.OpenShares;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Share;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.wire.LockState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reports for {@code status} the keys that are lost, locked, short of devices, or in a resharing. A
 * resharing deals new shares of the same key. A locked share is encrypted until enough of its
 * approvers' cards open it.
 */
public final class KeyFindings {
  /** The reasons for a wait that a device's own finding explains. */
  private static final Set<String> OF_DEVICE = Set.of("down", "behind");

  private final Shares shares;
  private final Ring ring;
  private final List<CustodyView.Order> orders;

  public KeyFindings(Shares shares, List<CustodyView.Order> orders) {
    this.shares = shares;
    this.ring = shares.ring();
    this.orders = orders;
  }

  public List<Finding> find() {
    List<Finding> found = new ArrayList<>();
    List<String> broken = DeviceFindings.broken(shares);
    for (Ring.KeySet key : shares.keys()) {
      Optional<CustodyView.Order> order =
          orders.stream().filter(one -> one.key().equals(key.name())).findFirst();
      Optional<Finding> first =
          shares
              .loss(key)
              .map(loss -> lost(key, loss))
              .or(() -> lockOfOnePerson(key))
              .or(() -> order.flatMap(one -> resharing(one, broken)))
              .or(() -> locked(key))
              .or(() -> lockProblem(key));
      first.ifPresent(found::add);
      // A resharing that goes well must not hide that the key cannot sign.
      first
          .filter(one -> one.has(FindingCause.RESHARING))
          .flatMap(one -> locked(key))
          .filter(one -> one.state() == State.NEEDS_STEP)
          .ifPresent(found::add);
    }
    noSpare().ifPresent(found::add);
    return found;
  }

  private Finding lost(Ring.KeySet key, Shares.Loss loss) {
    String why =
        switch (loss) {
          case SHARES ->
              shares.holders(key, Share.LOCK_LOST::equals).isEmpty()
                  ? "fewer than %d of its devices are left"
                  : "fewer than %d of its locks can be opened, and no later card or backup helps";
          case APPROVERS ->
              "fewer than %d of its devices have a quorum, and only those could admit new approvers";
        };
    String reported =
        shares.holders(key, Share.LOCK_LOST::equals).isEmpty()
            ? ""
            : Cures.UNSIGNED_REPORTS_WARNING;
    List<Step> cure = new ArrayList<>();
    if (Shares.isAdmin(key)) {
      cure.add(
          Step.byHand(
              "move to a new ring before the cards expire: this one can never be changed again"
                  + reported));
    } else if (shares.loss(ring.swa()).isEmpty()) {
      if (ring.policy().custody().reshare(key.name()).isPresent()) {
        cure.add(Step.run("key", "reshare", key.name(), "--cancel").administered());
      }
      cure.add(
          Step.run("key", "delete", key.name())
              .administered()
              .irreversibleBecause("the remaining shares are destroyed" + reported));
    }
    return new Finding(
        FindingCause.KEY_LOST,
        "key " + key.name(),
        State.LOST,
        "will never sign again, because " + why.formatted(key.record().threshold()),
        cure);
  }

  static String subject(CustodyView.Order order) {
    return "resharing of key " + order.key();
  }

  /**
   * Returns the finding for a pending resharing; none if a device's own finding explains its wait.
   */
  private Optional<Finding> resharing(CustodyView.Order order, List<String> broken) {
    String subject = subject(order);
    if (!order.blocked()) {
      return Optional.of(
          Finding.of(
              FindingCause.RESHARING, subject, State.ADVICE, "is under way, " + order.text()));
    }
    List<Step> restores =
        BoundDevices.in(order.waitingFor()).stream()
            .flatMap(device ->
                new Restoring(shares.tokensAndBackups()).inPlace(device, other -> false).stream())
            .map(step -> step.given("no other device can return, and no node has a later record"))
            .toList();
    if (!restores.isEmpty()) {
      return Optional.of(
          new Finding(
              FindingCause.RESHARING_BLOCKED,
              subject,
              State.NEEDS_STEP,
              "stands still, " + order.text(),
              restores));
    }
    List<CustodyView.Wait> waits = order.waitingFor();
    if (waits.stream().anyMatch(wait -> broken.contains(wait.device()))) {
      return Optional.empty();
    }
    List<String> locked =
        waits.stream()
            .filter(wait -> wait.reason().equals("locked"))
            .map(CustodyView.Wait::device)
            .toList();
    if (!locked.isEmpty()) {
      String key = order.phase().equals(CustodyView.COMMITTING) ? RingRecord.SWA : order.key();
      return Optional.of(
          new Finding(
              FindingCause.RESHARING_LOCKED,
              subject,
              State.NEEDS_STEP,
              "stands still, because the shares of key %s are locked".formatted(key),
              UnlockCure.of(shares, ring.key(key).orElseThrow(), locked).stream()
                  .map(step -> isRefresh(order) ? step.in(Stage.REFRESH) : step)
                  .toList()));
    }
    if (waits.stream().anyMatch(this::isOfDevice)) {
      return Optional.empty();
    }
    List<Step> cure =
        ring.policy().custody().reshare(order.key()).isEmpty()
            ? List.of()
            : List.of(
                Step.run("key", "reshare", order.key(), "--cancel")
                    .administered()
                    .onlyIf("it cannot go on"));
    return Optional.of(
        new Finding(
            FindingCause.RESHARING_BLOCKED,
            subject,
            State.NEEDS_STEP,
            "stands still, " + order.text(),
            cure));
  }

  /** Returns true if an order keeps the key's devices, so that it can wait. */
  private boolean isRefresh(CustodyView.Order order) {
    return Set.copyOf(order.devices())
        .equals(Set.copyOf(shares.holders(ring.key(order.key()).orElseThrow())));
  }

  private boolean isOfDevice(CustodyView.Wait wait) {
    return OF_DEVICE.contains(wait.reason())
        || shares.reports(wait.device(), DeviceCondition.RESTORE_UNCONFIRMED)
        || shares.livingAt(wait.device()).stream()
            .anyMatch(key -> shares.of(key, wait.device()) == Share.CLOSED);
  }

  private List<String> usableWhere(Ring.KeySet key, Predicate<LocksView.Share> lock) {
    return shares.holders(key, Share.USABLE::equals).stream()
        .filter(device -> shares.lock(key, device).filter(lock).isPresent())
        .toList();
  }

  /**
   * Returns the finding for shares that wait to be unlocked. With {@code unlock = request} there is
   * none, because being locked is then normal.
   */
  private Optional<Finding> locked(Ring.KeySet key) {
    List<String> locked =
        usableWhere(
            key, lock -> OpenShares.forSigning(ring, lock).state().equals(LockState.LOCKED));
    if (locked.isEmpty()
        || ring.policy().custody().unlock(key.name()).equals(Custody.Storage.REQUEST)) {
      return Optional.empty();
    }
    boolean signs =
        shares.holders(key, Share.USABLE::equals).size() - locked.size()
            >= key.record().threshold();
    return Optional.of(
        new Finding(
            FindingCause.KEY_LOCKED,
            "key " + key.name(),
            signs ? State.ADVICE : State.NEEDS_STEP,
            "is locked at %s%s"
                .formatted(
                    Wording.list(locked), signs ? "" : ", so too few devices are armed to sign"),
            UnlockCure.of(shares, key, locked)));
  }

  /**
   * Returns the finding for locks that have enough cards, but too few different people who hold
   * them.
   */
  private Optional<Finding> lockOfOnePerson(Ring.KeySet key) {
    List<String> stuck =
        shares.holders(key).stream().filter(device -> shares.lacksPeople(key, device)).toList();
    if (stuck.isEmpty() || shares.margin(key).spare() >= 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCause.LOCK_BEHIND,
            "locks of key " + key.name(),
            State.NEEDS_STEP,
            "cannot be opened at %s, because a role is among their last cards, and its holders are revoked or needed for their own"
                .formatted(Wording.list(stuck)),
            UnlockCure.of(shares, key, stuck)));
  }

  private Optional<Finding> lockProblem(Ring.KeySet key) {
    String subject = "locks of key " + key.name();
    List<String> earlier = shares.lockedToEarlierCards(key);
    if (!earlier.isEmpty()) {
      return Optional.of(
          new Finding(
              FindingCause.LOCK_BEHIND,
              subject,
              State.NEEDS_STEP,
              "are for earlier cards at %s, so the change of cards is unfinished: new cards open nothing there, and the next loss of a card can lose the share%s"
                  .formatted(
                      Wording.list(earlier),
                      shares.stopsAny(List.of(key)) ? shares.effect(List.of(key)) : ""),
              UnlockCure.of(shares, key, earlier)));
    }
    return shares.holders(key, state -> !state.isBroken()).stream()
        .flatMap(device -> shares.lock(key, device).stream())
        .filter(lock -> !lock.problem().isEmpty())
        .findFirst()
        .map(lock ->
            Finding.of(
                FindingCause.LOCK_PROBLEM,
                subject,
                State.ADVICE,
                "at %s, %s".formatted(lock.device(), lock.problem())));
  }

  /** Returns the advice to add a device to the keys that need all of theirs. */
  private Optional<Finding> noSpare() {
    List<String> keys =
        shares.living().stream()
            .filter(key -> shares.holders(key).size() == key.record().threshold())
            .map(Ring.KeySet::name)
            .filter(key -> ring.policy().custody().reshare(key).isEmpty())
            .toList();
    if (keys.isEmpty() || shares.loss(ring.swa()).isPresent()) {
      return Optional.empty();
    }
    String model = shares.holders(ring.swa()).get(0);
    String device = Replacement.freeName(model, ring, List.of());
    List<Step> cure =
        new ArrayList<>(Replacement.prepare(shares.tokensAndBackups(), model, device));
    List<String> arguments =
        new ArrayList<>(
            List.of(RingKind.of(ring).operand(device), "--key", String.join(",", keys)));
    arguments.addAll(Replacement.additionOptions(shares.tokensAndBackups(), List.of(model)));
    cure.add(Cures.run("device add", arguments).administered().in(Stage.REFRESH));
    return Optional.of(
        new Finding(
            FindingCause.NO_SPARE_DEVICE,
            Wording.of("key", keys),
            State.ADVICE,
            "every device is needed, so after one more loss only a backup helps",
            cure));
  }
}
