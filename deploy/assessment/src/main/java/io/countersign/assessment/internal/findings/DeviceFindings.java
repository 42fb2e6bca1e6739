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
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Share;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the devices that cannot do their part, and says what that means for their keys. */
public final class DeviceFindings {
  private static final String IF_LOST = Cures.IF_LOST;

  private final Shares shares;
  private final Ring ring;
  private final List<CustodyView.Order> orders;
  private final List<String> broken;
  private final TokensAndBackups tokensAndBackups;
  private final List<PartyState> parties;

  public DeviceFindings(Shares shares, List<CustodyView.Order> orders, List<PartyState> parties) {
    this.tokensAndBackups = shares.tokensAndBackups();
    this.parties = parties;
    this.shares = shares;
    this.ring = shares.ring();
    this.orders = orders;
    this.broken = broken(shares);
  }

  /** Returns the devices that have lost a share of a living key, unless an order removes them. */
  static List<String> broken(Shares shares) {
    Custody custody = shares.ring().policy().custody();
    return shares.living().stream()
        .flatMap(key ->
            shares.holders(key, Share::isBroken).stream()
                .filter(device ->
                    custody
                        .reshare(key.name())
                        .filter(order -> order.holder(device).isEmpty())
                        .isEmpty()))
        .distinct()
        .toList();
  }

  public List<Finding> find() {
    List<Finding> found = new ArrayList<>();
    for (StatusView.DeviceView device : shares.status().devices()) {
      if (!ring.revokes(device.name()) && !broken.contains(device.name())) {
        of(device).ifPresent(found::add);
      }
    }
    if (!broken.isEmpty()) {
      found.add(lostShares());
    }
    return found;
  }

  private Optional<Finding> of(StatusView.DeviceView device) {
    String name = device.name();
    Step doctor = Cures.at(ring, name, Step.run("doctor"));
    return switch (device.state()) {
      case "down" -> Optional.of(down(name, device.lastAnswerMillis() < 0 && hasNewCoordinator()));
      case "halted" ->
          fault(
              FindingCause.DEVICE_HALTED,
              name,
              "is halted: " + device.reason(),
              Cures.at(ring, name, Step.byHand("free space on its disk; it restarts by itself")));
      case "record-differs" ->
          fault(
              FindingCause.RECORD_DIFFERS,
              name,
              "is at a different configuration record than the coordinator: " + device.reason());
      default -> {
        if (shares.reports(name, DeviceCondition.BUILD_NOT_NAMED)) {
          Step update = Cures.at(ring, name, Step.run("node", "update"));
          yield fault(
              FindingCause.BUILD_NOT_NAMED,
              name,
              "is disarmed, because the record does not name its build",
              update);
        }
        if (shares.reports(name, DeviceCondition.RESTORE_UNCONFIRMED)) {
          yield fault(
              FindingCause.RESTORE_UNCONFIRMED,
              name,
              "was restored, and signs only records until one lists the ticket that 'backup restore' printed",
              new Restoring(tokensAndBackups).confirm());
        }
        yield notStored(name).or(() -> closed(name, doctor)).or(() -> behind(name));
      }
    };
  }

  private Optional<Finding> fault(FindingCause cause, String device, String text, Step... cure) {
    return Optional.of(
        Finding.of(
            cause, "device " + device, State.NEEDS_STEP, text + effect(List.of(device)), cure));
  }

  /**
   * Returns clauses, each after a semicolon, on the keys and resharings that these devices hold up.
   */
  private String effect(List<String> devices) {
    List<String> waiting =
        orders.stream()
            .filter(CustodyView.Order::blocked)
            .filter(
                order -> order.waitingFor().stream().anyMatch(w -> devices.contains(w.device())))
            .map(CustodyView.Order::key)
            .toList();
    return shares.effect(devices.stream().flatMap(one -> shares.livingAt(one).stream()).toList())
        + (waiting.isEmpty()
            ? ""
            : "; the resharing of %s stands still".formatted(Wording.of("key", waiting)));
  }

  private List<Ring.KeySet> keysWhere(String device, Share state) {
    return shares.livingAt(device).stream().filter(k -> shares.of(k, device) == state).toList();
  }

  /** Returns true if a record has replaced the only coordinator with one at another address. */
  private boolean hasNewCoordinator() {
    List<Ring.Party> all = ring.inForce(Role.COORDINATOR);
    if (all.size() > 1 || ring.interimCoordinator().isPresent()) {
      return false;
    }
    Ring.Party now = all.get(0);
    return ring.history(now.name()).stream()
        .anyMatch(
            was -> !was.serial().equals(now.serial()) && !was.address().equals(now.address()));
  }

  /**
   * Returns the finding for a device that does not answer. Its cure starts the device, and restores
   * or replaces it if its files are lost.
   *
   * @param mayBeBehind true if it may know only a former coordinator
   */
  private Finding down(String device, boolean mayBeBehind) {
    List<Step> cure = new ArrayList<>(List.of(RingKind.of(ring).start(device)));
    // The device answers only through its message server, so either may be down.
    ring.messageServerOf(device)
        .filter(server -> !server.revoked())
        .ifPresent(server -> cure.add(RingKind.of(ring).start(server.name())));
    if (mayBeBehind) {
      Stream.of(
              Step.run("node", "welcome").at("administrator"),
              Cures.at(ring, device, Step.run("node", "install", ring.name() + ".welcome")))
          .forEach(step -> cure.add(step.onlyIf("it runs").in(Stage.REPAIR)));
    }
    // A device that starts without its token cannot report that, because the token protects its
    // identity key.
    boolean hadToken = tokensAndBackups.hasToken(device);
    Step examine = Cures.runDoctor(ring, device);
    cure.add(
        tokensAndBackups.tokens().isEmpty()
            ? examine
            : examine.onlyIf("it stays down, as when it waits for a token"));
    if (hadToken) {
      cure.add(
          Cures.at(
                  ring,
                  device,
                  Step.byHand("connect or unlock the token; the node notices by itself"))
              .onlyIf("it waits for its token")
              .in(Stage.REPAIR));
    }
    // Each other device that is down has its own finding, and may yet be started.
    // One whose token fails could keep no new share, so the same order replaces it.
    Replacement replacement =
        new Replacement(
            shares,
            Stream.of(List.of(device), broken, tokensAndBackups.devicesWithFailedToken())
                .flatMap(List::stream)
                .distinct()
                .toList());
    List<Ring.KeySet> keysLostWithIt = keysLostWith(device);
    boolean waitsForToken = mayWaitForToken(device);
    String loss = waitsForToken ? "its directory or its token's key is lost" : IF_LOST;
    List<Step> replace = List.of();
    if (isReplaceable() && !awaitsOtherRestore()) {
      replace = waitsForToken ? replacement.whileRunning() : replacement.afterLoss();
    }
    if (prefersRestore(device) && tokensAndBackups.hasConfirmedBackup(device)) {
      cure.addAll(Cures.restoreOrReplace(loss, restore(device), replace));
    } else if (prefersRestore(device)) {
      restoreOrElse(device, replace).forEach(step -> cure.add(step.given(loss)));
    } else if (awaitsOtherRestore()) {
      cure.add(Cures.REVIEW.onlyIf(loss));
    } else if (!replace.isEmpty()) {
      afterNeighbours(device, replace).forEach(step -> cure.add(step.given(loss)));
    } else if (keysLostWithIt.isEmpty() || keysLostWithIt.stream().anyMatch(Shares::isAdmin)) {
      restore(device).forEach(step -> cure.add(step.given(loss)));
    } else {
      String keys = String.join(",", keysLostWithIt.stream().map(Ring.KeySet::name).toList());
      cure.add(putBack(device).onlyIf(IF_LOST + ", and a copy of it exists"));
      cure.add(
          Step.run("member", "revoke", device, "--lose-key", keys)
              .administered()
              .in(Stage.LAST)
              .irreversibleBecause(
                  "nothing brings back key " + keys + Cures.UNSIGNED_REPORTS_WARNING)
              .onlyIf(IF_LOST + ", and no copy of it exists"));
    }
    String cause =
        waitsForToken ? "; a likely cause is that it cannot start without its token" : "";
    if (mayBeBehind) {
      cause =
          "; if it was off when the coordinator was replaced, it is behind, and knows only the former one";
    }
    return new Finding(
        FindingCause.DEVICE_DOWN,
        "device " + device,
        State.NEEDS_STEP,
        "does not answer"
            + effect(List.of(device))
            + cause
            + (prefersRestore(device) ? tokensAndBackups.backupClause(device) : ""),
        cure);
  }

  /**
   * Returns both the restore and the replacement, for a backup that may have been lost with its
   * host.
   */
  private List<Step> restoreOrElse(String device, List<Step> replace) {
    List<Step> otherwise =
        replace.isEmpty()
            ? List.of(
                Step.byHand(
                        "bring back the other devices, and ask again: nothing else replaces the shares of "
                            + device)
                    .in(Stage.REVIEW))
            : afterNeighbours(device, replace);
    return Stream.concat(
            restore(device).stream().map(step -> step.given("a copy of it exists")),
            otherwise.stream().map(step -> step.given("no copy of it exists")))
        .toList();
  }

  /**
   * Returns a replacement, after a step that confirms the restore of the coordinator on the same
   * host. Only a device reports an unconfirmed restore, which stops the renewal of a backup.
   */
  private List<Step> afterNeighbours(String device, List<Step> replace) {
    String coordinator = shares.status().coordinator();
    return RingKind.of(ring).installedWith(device).contains(coordinator)
            && tokensAndBackups.renews(coordinator)
        ? Stream.concat(
                Stream.of(
                    new Restoring(tokensAndBackups)
                        .confirm()
                        .onlyIf("the coordinator was restored")),
                replace.stream())
            .toList()
        : replace;
  }

  /** Returns true for a silent device with a token, unless its whole site is silent. */
  private boolean mayWaitForToken(String device) {
    return tokensAndBackups.hasToken(device)
        && RingSites.source(ring, device)
            .filter(Cures.mayBeLost(tokensAndBackups, parties))
            .isEmpty();
  }

  /**
   * Returns true if a lost device should be restored rather than replaced. A restore keeps the
   * other devices' backups valid, and brings back a site's other nodes too.
   */
  private boolean prefersRestore(String device) {
    if (tokensAndBackups.backup(device).isEmpty()) {
      return false;
    }
    if (!tokensAndBackups.devicesWithFailedToken().isEmpty()) {
      return true;
    }
    boolean renewsOrIsAtSite =
        tokensAndBackups.renews(device) || RingKind.of(ring).isInstalled(device);
    boolean fileIsLikely = tokensAndBackups.hasConfirmedBackup(device) || mayWaitForToken(device);
    return renewsOrIsAtSite && (fileIsLikely || !isReplaceable());
  }

  /**
   * Returns true if a device with a failed token has a backup, which a replacement would outdate.
   */
  private boolean awaitsOtherRestore() {
    return tokensAndBackups.devicesWithFailedToken().stream()
        .anyMatch(one -> tokensAndBackups.backup(one).isPresent());
  }

  private List<String> devicesDown() {
    return shares.status().devices().stream()
        .filter(one -> one.state().equals("down") && !ring.revokes(one.name()))
        .map(StatusView.DeviceView::name)
        .toList();
  }

  /** Returns true if the devices that work now can deal new shares. */
  private boolean isReplaceable() {
    return new Replacement(shares, Stream.concat(devicesDown().stream(), broken.stream()).toList())
        .isPossible();
  }

  /** Returns the keys that are lost with a device's directory, whatever else is restored. */
  private List<Ring.KeySet> keysLostWith(String device) {
    return shares.livingAt(device).stream()
        .filter(key -> countSharesWithout(key, device) < key.record().threshold())
        .toList();
  }

  /** Counts the shares of a key that are in a backup, or on the disk of another device. */
  private long countSharesWithout(Ring.KeySet key, String lostDevice) {
    List<String> missedLastResharing = KeyEpochs.absent(ring, key.name());
    Predicate<String> isOnDisk =
        device -> !device.equals(lostDevice) && !shares.of(key, device).isBroken();
    return shares.holders(key).stream()
        .filter(device -> !missedLastResharing.contains(device))
        .filter(isOnDisk.or(device -> shares.isInBackup(key, device)))
        .count();
  }

  private static Step putBack(String device) {
    return Step.byHand(
            "put back the newest copy of the directory of %s, because no listed backup has its shares; without one, nothing brings them back (docs/operate/recovery.md)"
                .formatted(device))
        .in(Stage.RESTORE);
  }

  /**
   * Returns the steps that bring back a device's shares from a backup, or else from a copy of its
   * directory.
   */
  private List<Step> restore(String device) {
    List<Ring.KeySet> keys = shares.livingAt(device);
    long backedUp = keys.stream().filter(key -> shares.isInBackup(key, device)).count();
    if (backedUp == 0) {
      return List.of(putBack(device));
    }
    String[] options = backedUp < keys.size() ? new String[] {"--partial"} : new String[0];
    boolean waitsForToken = !broken.contains(device) && mayWaitForToken(device);
    return broken.contains(device) || waitsForToken
        ? new Restoring(tokensAndBackups)
            .inPlace(device, other -> waitsForToken && RingSites.isUnused(ring, other), options)
        : new Restoring(tokensAndBackups)
            .afterLoss(device, Cures.mayBeLost(tokensAndBackups, parties), options);
  }

  /**
   * Returns the finding for a share that is only in memory. The device can still deal it, and a
   * refresh writes new files.
   */
  private Optional<Finding> notStored(String device) {
    List<String> keys = keysWhere(device, Share.USABLE).stream().map(Ring.KeySet::name).toList();
    return keys.isEmpty() || !shares.reports(device, DeviceCondition.SHARE_NOT_STORED)
        ? Optional.empty()
        : fault(
            FindingCause.SHARE_NOT_STORED,
            device,
            "uses a share whose file is missing, changed or unreadable, so do not stop it",
            Cures.refresh(keys));
  }

  /**
   * Returns the finding for a device that answers but does not use a share, as when it is disarmed.
   */
  private Optional<Finding> closed(String device, Step doctor) {
    List<Ring.KeySet> keys = keysWhere(device, Share.CLOSED);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    Optional<GuardPolicy> guard = ring.guard(device);
    if (guard.isPresent() && keysWhere(device, Share.USABLE).isEmpty()) {
      List<Step> cure = new ArrayList<>();
      guard.get().sources().stream()
          .filter(source -> !ring.revokes(source))
          .forEach(source -> cure.add(RingKind.of(ring).start(source)));
      if (!guard.get().satellites().isEmpty()) {
        cure.add(Step.run("device", "satellite", "on", device).onlyIf("it was switched off"));
      }
      cure.add(doctor.onlyIf("it stays disarmed"));
      return fault(
          FindingCause.DEVICE_DISARMED,
          device,
          "is disarmed by its guard",
          cure.toArray(Step[]::new));
    }
    return fault(
        FindingCause.SHARE_UNUSABLE,
        device,
        "does not use its share of %s yet".formatted(Wording.keys(keys)),
        doctor.onlyIf("this lasts"));
  }

  /**
   * Returns the finding for a device that missed a resharing. The ring refreshes such a key by
   * itself, at once or after an hour.
   */
  private Optional<Finding> behind(String device) {
    List<String> keys =
        keysWhere(device, Share.BEHIND).stream()
            .map(Ring.KeySet::name)
            .filter(key -> orders.stream().noneMatch(order -> order.key().equals(key)))
            .toList();
    return keys.isEmpty()
        ? Optional.empty()
        : fault(
            FindingCause.SHARE_BEHIND,
            device,
            "missed the last resharing of " + Wording.of("key", keys),
            Cures.refresh(keys));
  }

  /**
   * Returns one finding for all devices that have lost a share, because a resharing that keeps any
   * of them could stand still.
   */
  private Finding lostShares() {
    List<String> reasons = new ArrayList<>();
    boolean missing = false;
    for (String device : broken) {
      String who = broken.size() == 1 ? "" : device + " ";
      List<Ring.KeySet> lacking = keysWhere(device, Share.MISSING);
      List<Ring.KeySet> locked = keysWhere(device, Share.LOCK_LOST);
      if (!lacking.isEmpty()) {
        missing = true;
        reasons.add(
            "%slacks its share of %s, because its directory is damaged or an old copy"
                .formatted(who, Wording.keys(lacking)));
      }
      if (!locked.isEmpty()) {
        reasons.add(
            "%shas lost its lock of %s, because too few of the lock's cards are in force"
                .formatted(who, Wording.keys(locked)));
      }
    }
    return new Finding(
        missing ? FindingCause.SHARE_MISSING : FindingCause.LOCK_LOST,
        Wording.of("device", broken),
        State.NEEDS_STEP,
        String.join("; ", reasons) + effect(broken),
        cureLostShares());
  }

  /**
   * Returns a replacement if enough devices can deal now, or else the restores. A resharing that
   * needs a device that is down would only stand still.
   */
  private List<Step> cureLostShares() {
    Replacement replacement = new Replacement(shares, broken);
    if (isReplaceable() && !awaitsOtherRestore()) {
      return replacement.whileRunning();
    }
    List<Step> restores = broken.stream().flatMap(device -> restore(device).stream()).toList();
    boolean backedUp =
        shares.living().stream()
            .anyMatch(key ->
                shares.holders(key, Share::isBroken).stream()
                    .anyMatch(one -> shares.isInBackup(key, one)));
    return backedUp || !replacement.isPossible()
        ? restores
        : List.of(
            Step.byHand(
                "first bring back %s, because too few devices can deal new shares"
                    .formatted(
                        Wording.list(
                            Stream.concat(
                                    devicesDown().stream(),
                                    tokensAndBackups.devicesWithFailedToken().stream())
                                .toList()))));
  }
}
