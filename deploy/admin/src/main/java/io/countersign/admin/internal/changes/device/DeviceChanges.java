package io.countersign.admin.internal.changes.device;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.WelcomeFile;
import io.countersign.admin.internal.changes.join.WordsCheck;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The changes to a ring's devices and to the shares that they hold.
 *
 * @param home where the devices of a local ring are created
 */
public record DeviceChanges(RingUpdater updater, Path home, HolderSettings holders) {
  /**
   * Adds devices.
   *
   * @param named the names of local devices, or the files of join requests
   * @param keyNames the keys of which they get a share; empty for all, unless {@code noKey}
   */
  public ChangeResult add(
      List<String> named,
      List<String> keyNames,
      boolean noKey,
      Optional<Integer> threshold,
      NewDeviceToken token,
      WordsCheck words,
      WelcomeFile.Chooser output)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    Resharing resharing = new Resharing(updater, home, holders);
    List<Ring.KeySet> keys = noKey ? List.of() : resharing.keys(keyNames, keyNames.isEmpty());
    List<String> joining = resharing.newcomers(named, words, output);
    for (String name : joining) {
      resharing.admit(name, Order.devices(ring, ring.swa()).get(0), /* replaces= */ false, token);
    }
    keys.forEach(key -> resharing.order().add(key, joining, threshold));
    return resharing.run(keys, joining, List.of(), "the ring has " + Names.listed(joining));
  }

  /**
   * Reshares the devices' keys without them, and revokes them.
   *
   * @param now true to revoke with the order, as for a stolen device
   */
  public ChangeResult remove(List<String> named, Optional<Integer> threshold, boolean now)
      throws IOException, InterruptedException {
    Resharing resharing = new Resharing(updater, home, holders);
    List<String> leaving = named.stream().distinct().map(resharing::device).toList();
    resharing.order().remove(leaving, threshold);
    resharing.retireSites(leaving, now);
    resharing.retire(leaving, now);
    return resharing.run(
        Order.keysOf(updater.ring(), leaving),
        List.of(),
        leaving,
        "the removal of " + Names.listed(leaving) + " is ordered");
  }

  /**
   * Puts a new device in the place of an old one.
   *
   * @param typed the name of a local device, or the file of a join request
   * @param now true to revoke with the order, as for a stolen device
   */
  public ChangeResult replace(
      String old,
      String typed,
      boolean now,
      NewDeviceToken token,
      WordsCheck words,
      WelcomeFile.Chooser output)
      throws IOException, InterruptedException {
    Resharing resharing = new Resharing(updater, home, holders);
    List<String> leaving = List.of(resharing.device(old));
    String with = resharing.newcomers(List.of(typed), words, output).get(0);
    if (old.equals(with)) {
      throw Names.mistake("a device never gets new keys: give its replacement another name");
    }
    resharing.admit(with, old, /* replaces= */ true, token);
    resharing.order().replace(old, with);
    resharing.retire(leaving, now);
    return resharing.run(
        Order.keysOf(updater.ring(), List.of(old, with)),
        List.of(with),
        leaving,
        "the replacement of %s with %s is ordered".formatted(old, with));
  }

  /** Gives keys another threshold or other devices. What is empty stays as it is. */
  public ChangeResult reshare(
      List<String> named, boolean all, Optional<Integer> threshold, List<String> devices)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    Resharing resharing = new Resharing(updater, home, holders);
    Order order = resharing.order();
    List<Ring.KeySet> keys = resharing.keys(named, all);
    String names = listed(keys);

    for (Ring.KeySet key : keys) {
      List<String> among =
          devices.isEmpty() ? Order.devices(ring, key) : Names.devices(ring, devices);
      order.reshare(key, threshold.orElse(order.thresholdAmong(key, among)), among);
    }
    return resharing.run(keys, List.of(), List.of(), "a resharing of " + names + " is ordered");
  }

  /** Replaces the shares of keys. Repeating an unfinished call does not refresh a key twice. */
  public ChangeResult refresh(List<String> named, boolean all)
      throws IOException, InterruptedException {

    Resharing resharing = new Resharing(updater, home, holders);
    List<Ring.KeySet> keys = resharing.keys(named, all);
    String names = listed(keys);

    PendingRefreshes begun =
        new PendingRefreshes(updater.session().keys().records().path(), Clock.systemUTC());
    for (Ring.KeySet key : keys) {
      if (begun.isDone(updater.ring(), key)) {
        updater.progress(
            "key %s has been refreshed since this command was begun; run it again for a further refresh"
                .formatted(key.name()));
      } else {
        resharing.order().refresh(key);
        begun.note(updater.ring(), key, keys.size());
      }
    }
    ChangeResult result =
        resharing.run(keys, List.of(), List.of(), "a refresh of " + names + " is ordered");
    if (!result.outcome().isUnfinished()) {
      begun.forget(keys);
    }
    return result;
  }

  /** Withdraws the approved orders for keys that are not finished. */
  public ChangeResult cancel(List<String> named, boolean all)
      throws IOException, InterruptedException {
    Resharing resharing = new Resharing(updater, home, holders);
    List<Ring.KeySet> keys = resharing.keys(named, all);
    String names = listed(keys);
    Order order = resharing.order();
    keys.forEach(order::cancel);
    return updater.apply(current -> order.change(), "no resharing of " + names + " is ordered");
  }

  /** Has the ring refresh keys at an interval, or remind people to; zero stands for never. */
  public ChangeResult schedule(List<String> named, boolean all, Duration interval)
      throws IOException, InterruptedException {
    Resharing resharing = new Resharing(updater, home, holders);
    List<Ring.KeySet> keys = resharing.keys(named, all);
    String names = listed(keys);
    keys.forEach(key -> resharing.order().schedule(key, interval));
    return updater.apply(
        ring -> resharing.order().change(),
        interval.isZero()
            ? "no refresh of " + names + " is scheduled"
            : "a refresh of %s is scheduled every %s".formatted(names, Durations.text(interval))
                + (ReshareOrder.onlyReminds(updater.ring().policy().custody())
                    ? "; the admin key is locked, so the ring reminds you when to run 'countersign key refresh'"
                    : ""));
  }

  /** Parses the interval of a schedule; zero stands for never. */
  public static Duration interval(String text) {
    if (text.strip().equalsIgnoreCase("never")) {
      return Duration.ZERO;
    }
    try {
      long seconds = Durations.parse(text, ChronoUnit.DAYS).toSeconds();
      if (seconds < Custody.Storage.MIN_REFRESH_SECONDS
          || seconds > Custody.Storage.MAX_REFRESH_SECONDS) {
        throw Names.mistake("--every must be from 1m to 3650d, or never");
      }
      return Duration.ofSeconds(seconds);
    } catch (IllegalArgumentException e) {
      throw Names.mistake("--every: " + e.getMessage());
    }
  }

  private static String listed(List<Ring.KeySet> keys) {
    return Names.listed(keys.stream().map(Ring.KeySet::name).toList());
  }
}
