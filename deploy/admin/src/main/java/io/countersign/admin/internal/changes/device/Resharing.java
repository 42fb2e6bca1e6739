package io.countersign.admin.internal.changes.device;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.WelcomeFile;
import io.countersign.admin.internal.changes.join.WordsCheck;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.changes.reshare.Follower;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.local.LocalRing;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps that the {@link DeviceChanges} share: new devices, the order, its progress, and the
 * clean-up.
 */
final class Resharing {
  private final RingUpdater updater;
  private final Ring ring;
  private final HolderSettings holders;
  private final LocalDevices local;
  private final Order order;
  private final Path home;
  private final List<String> warnings = new ArrayList<>();
  private RemoteDevices remote = RemoteDevices.NONE;

  Resharing(RingUpdater updater, Path home, HolderSettings holders) {
    this.updater = updater;
    this.ring = updater.ring();
    this.holders = holders;
    this.home = home;
    this.local = new LocalDevices(ring, home);
    this.order = new Order(ring, holders);
  }

  Order order() {
    return order;
  }

  /** Returns the named keys, or all. Exactly one of the two must be asked for. */
  List<Ring.KeySet> keys(List<String> named, boolean all) {
    if (named.isEmpty() != all) {
      throw Names.mistake(
          "name a key, or give --all; the ring has " + Names.listed(Names.activeKeys(ring)));
    }
    return (all ? Names.activeKeys(ring) : Names.keys(ring, named))
        .stream().map(name -> Names.key(ring, name)).toList();
  }

  /** Checks the name of a device that may be revoked already. */
  String device(String typed) {
    return Names.one(
        ring, "device", typed, ring.parties(Role.DEVICE).stream().map(Ring.Party::name).toList());
  }

  /** Reads the join requests among the arguments, and returns the names of all the new devices. */
  List<String> newcomers(List<String> typed, WordsCheck words, WelcomeFile.Chooser output)
      throws IOException {
    remote = RemoteDevices.read(typed, ring, words, output, updater::progress);
    return remote.names();
  }

  /**
   * Puts a device like {@code model} into the order, unless the ring has it. Without a join
   * request, it is created here.
   *
   * @param replaces true if it takes the model's place
   */
  void admit(String name, String model, boolean replaces, NewDeviceToken token)
      throws IOException, InterruptedException {
    if (ring.inForce(Role.DEVICE).stream().noneMatch(device -> device.name().equals(name))) {
      holders.approvers().forEach(approver -> Names.approver(ring, approver));
      List<String> peers =
          NewDeviceToken.peers(updater, Optional.of(model).filter(old -> replaces));
      if (remote.has(name)) {
        token.requireIn(remote.request(name).device(), peers);
      } else {
        token.requireForLocal(peers);
      }
      order.register(
          remote.has(name)
              ? remote.device(name, ring, model)
              : local.create(
                  name,
                  model,
                  holders.approvers().isEmpty(),
                  token.local(),
                  Clock.systemUTC().instant()),
          model);
    }
  }

  /** See {@link Order#dismiss}. */
  void retire(List<String> leaving, boolean now) throws InterruptedException {
    List<String> down =
        now
            ? List.of()
            : updater.session().api().status().devices().stream()
                .filter(device -> device.state().equals("down"))
                .map(StatusView.DeviceView::name)
                .toList();
    order.dismiss(leaving, now, down);
  }

  /** See {@link Order#retireSites}. A stolen site goes even if the ring needs its nodes. */
  void retireSites(List<String> leaving, boolean now) throws InterruptedException {
    List<SignOfLife> signs = now ? List.of() : updater.session().api().signs().signs();
    warnings.addAll(
        order.retireSites(
            leaving,
            signs.stream().filter(one -> one.is(SignOfLife.DOWN)).map(SignOfLife::name).toList()));
  }

  /** Has the order signed, and follows it. */
  ChangeResult run(
      List<Ring.KeySet> keys, List<String> joining, List<String> leaving, String ordered)
      throws IOException, InterruptedException {
    List<String> names = keys.stream().map(Ring.KeySet::name).toList();
    warnings.addAll(order.swapSites(leaving.stream().findFirst()));
    OrderCheck.run(updater, order);
    if (joining.stream().noneMatch(remote::has)) {
      updater.summarizeBy(LocalOrderSummary::folded);
    }
    updater.whenSigned(() -> {
      if (!joining.stream().allMatch(remote::has)) {
        install();
      }
      remote.welcome(updater, home);
    });
    updater.whenActive(() -> {
      new Follower(updater, new Follower.Goal(names, joining, leaving)).follow();
      List<String> removed = new ArrayList<>();
      for (String device : leaving) {
        removed.addAll(local.remove(device, updater::progress));
      }
      updater.report("removed", removed);
    });
    boolean removes = leaving.stream().anyMatch(updater.folder().nodeNames()::contains);
    updater.laterSteps().neededOnlyIf(removes || !joining.isEmpty());
    if (removes) {
      updater.laterSteps().tidies();
    }
    return updater.apply(current -> order.change(), warnings, ordered);
  }

  private void install() throws IOException {
    Map<String, String> installed = local.install(updater.session());
    updater.report("installed", installed);
    if (new LocalRing(updater.folder()).supervisor().isEmpty()) {
      installed.forEach((name, place) ->
          updater.progress(
              "no supervisor runs, so start %s yourself: countersign node run --conf %s/node.conf"
                  .formatted(name, place)));
    } else if (!installed.isEmpty()) {
      updater.progress("the supervisor starts them; until they answer, they are reported as down");
    }
  }
}
