package io.countersign.admin.internal.changes.device;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.record.RingSites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the record that orders resharings, with the devices that come and go. Whatever already
 * holds or is already ordered is left out, so a command can be repeated. Methods throw {@link
 * AdminException} for what does not fit the ring.
 */
public final class Order {
  private final Ring ring;
  private final Custody custody;
  private final RingChange change;
  private final Holders holders;
  private final List<NewDevice> registered = new ArrayList<>();
  private final List<GuardPolicy> guards = new ArrayList<>();

  public Order(Ring ring, HolderSettings settings) {
    this.ring = ring;
    this.custody = ring.policy().custody();
    this.change = RingChange.of(ring);
    this.holders = new Holders(ring, change, settings);
  }

  public RingChange change() {
    return change;
  }

  /** Returns the unrevoked devices of a key. */
  public static List<String> devices(Ring ring, Ring.KeySet key) {
    return Roster.of(ring.configuration()).devices(key.record());
  }

  /** Lists a new device, with no share yet and a guard like that of {@code model}. */
  public Order register(NewDevice device, String model) {
    device.parties().forEach(change::put);
    if (!device.origin().isEmpty()) {
      change.custody(all -> all.with(new Custody.Origin(device.name(), device.origin())));
    }
    for (NewDevice.Machine machine : device.machines()) {
      change.put(machine.entry()).policy(policy -> policy.with(machine.policy()));
    }
    ring.guard(model)
        .ifPresent(like -> {
          GuardPolicy guard = GuardPolicy.of(device.name(), like.heartbeat());
          guards.add(like.asked().map(guard::asking).orElse(guard));
        });
    guards.forEach(change::guard);
    holders.add(device);
    registered.add(device);
    return this;
  }

  /**
   * Completes the change for those new devices that come as sites or laptops. Call it once, after
   * {@link #register}.
   *
   * @return warnings for the administrator
   */
  public List<String> swapSites(Optional<String> replaced) {
    new LaptopSwap(ring, registered, replaced).applyTo(change);
    return new SiteSwap(ring, registered, replaced).applyTo(change, guards);
  }

  /**
   * Revokes the other nodes of those leaving devices that are sites or laptops.
   *
   * @param down the nodes that do not answer
   * @return warnings for the administrator
   */
  public List<String> retireSites(List<String> leaving, List<String> down) {
    LaptopSwap.retire(ring, leaving, change);
    return new SiteRetirement(ring, leaving, down).applyTo(change);
  }

  /** Orders new shares for a key's present devices, without those that are revoked. */
  public Order refresh(Ring.KeySet key) {
    return order(key, key.record().threshold(), devices(ring, key), Optional.empty());
  }

  /** Orders another threshold or other devices, unless the key has them. */
  public Order reshare(Ring.KeySet key, int threshold, List<String> devices) {
    boolean has =
        key.record().threshold() == threshold
            && key.n() == devices.size()
            && devices(ring, key).containsAll(devices);
    if (has) {
      requireNoOrder(key);
      return this;
    }
    return order(key, threshold, devices, Optional.empty());
  }

  /** Gives further devices a share of a key. */
  public Order add(Ring.KeySet key, List<String> joining, Optional<Integer> threshold) {
    List<String> all =
        Stream.concat(devices(ring, key).stream(), joining.stream()).distinct().toList();
    return reshare(key, threshold.orElse(thresholdAfterAdding(key, all)), all);
  }

  /** In a ring of sites or laptops, any key's threshold that is a bare majority stays one. */
  private int thresholdAfterAdding(Ring.KeySet key, List<String> devices) {
    int now = key.record().threshold();
    return Feature.SAFE_DEFAULTS.in(ring.formatVersion())
            && now == key.n() / 2 + 1
            && !(RingSites.names(ring).isEmpty() && Laptop.in(ring).isEmpty())
        ? Math.max(now, devices.size() / 2 + 1)
        : thresholdAmong(key, devices);
  }

  /**
   * Returns a key's default threshold among other devices. The admin key's stays a majority if it
   * is one, or two separate groups of devices could sign different records of one number.
   */
  int thresholdAmong(Ring.KeySet key, List<String> devices) {
    int now = key.record().threshold();
    return key.name().equals(RingRecord.SWA) && 2 * now > devices(ring, key).size()
        ? Math.max(now, devices.size() / 2 + 1)
        : now;
  }

  /** Shares each key of these devices among its other devices. */
  public Order remove(List<String> leaving, Optional<Integer> threshold) {
    for (Ring.KeySet key : keysOf(ring, leaving)) {
      List<String> staying =
          devices(ring, key).stream().filter(device -> !leaving.contains(device)).toList();
      order(key, threshold.orElse(key.record().threshold()), staying, Optional.empty());
    }
    return this;
  }

  /** Puts a device in another's place, for all its keys. */
  public Order replace(String old, String with) {
    for (Ring.KeySet key : keysOf(ring, List.of(old))) {
      if (key.indexOf(with).isPresent()) {
        throw Names.refused(
            "%s has a share of key %s already: name a new device, or use 'countersign device remove %s'"
                .formatted(with, key.name(), old));
      }
      List<String> devices =
          key.record().devices().stream()
              .map(KeyRecord.Device::name)
              .filter(device -> device.equals(old) || devices(ring, key).contains(device))
              .map(device -> device.equals(old) ? with : device)
              .toList();
      order(key, key.record().threshold(), devices, Optional.of(old));
    }
    return this;
  }

  /** Returns the keys of which any of these devices has a share. */
  static List<Ring.KeySet> keysOf(Ring ring, List<String> devices) {
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .filter(key -> devices.stream().anyMatch(device -> key.indexOf(device).isPresent()))
        .toList();
  }

  /** Returns a key that would have fewer than t devices without these, if there is one. */
  static Optional<Ring.KeySet> dependsOn(Ring ring, List<String> gone) {
    return keysOf(ring, gone).stream()
        .filter(key ->
            devices(ring, key).stream().filter(device -> !gone.contains(device)).count()
                < key.record().threshold())
        .findFirst();
  }

  /**
   * Has devices revoked.
   *
   * @param atOnce those that this record revokes; the others serve until they hold no key
   */
  Order retire(List<String> leaving, List<String> atOnce) {
    dependsOn(ring, atOnce)
        .ifPresent(key -> {
          throw Names.refused(
              "without %s, key %s has fewer than the %d devices that must deal its new shares: leave out --revoke-now"
                  .formatted(String.join(", ", atOnce), key.name(), key.record().threshold()));
        });
    for (String device : leaving) {
      if (atOnce.contains(device) || ring.revokes(device)) {
        change.retire(device);
      } else {
        change.leave(device);
      }
    }
    return this;
  }

  /**
   * Has devices revoked: at once if asked, or if they are down and enough others are left.
   * Otherwise they serve until their shares are replaced.
   */
  public Order dismiss(List<String> leaving, boolean now, List<String> down) {
    List<String> atOnce =
        leaving.stream()
            .filter(device -> !ring.revokes(device))
            .filter(device -> now || (down.contains(device) && !custody.leaving().contains(device)))
            .toList();
    return retire(leaving, now || dependsOn(ring, atOnce).isEmpty() ? atOnce : List.of());
  }

  /** Withdraws the order for a key. Its devices are then no longer leaving. */
  public Order cancel(Ring.KeySet key) {
    if (custody.reshare(key.name()).isPresent()) {
      change.cancelReshare(key.name());
    }
    return this;
  }

  /** Sets the time between a key's scheduled refreshes; zero for never. */
  Order schedule(Ring.KeySet key, Duration every) {
    change.custody(all ->
        all.with(new Custody.Storage(key.name(), all.unlock(key.name()), every.toSeconds())));
    return this;
  }

  private Order order(
      Ring.KeySet key, int threshold, List<String> devices, Optional<String> replaced) {
    if (devices.size() < threshold) {
      throw Names.refused(
          "key %s would have fewer devices (%s) than its threshold of %d, and could never sign again: add or replace a device, or lower the threshold"
              .formatted(key.name(), Names.listed(devices), threshold));
    }
    boolean ordered =
        custody
            .reshare(key.name())
            .filter(pending -> pending.threshold() == threshold)
            .filter(pending -> Set.copyOf(names(pending)).equals(Set.copyOf(devices)))
            .isPresent();
    if (!ordered) {
      requireNoOrder(key);
      List<Custody.Holder> all =
          devices.stream().map(device -> holders.of(key, device, replaced)).toList();
      change.reshare(key.name(), threshold, all);
    }
    return this;
  }

  private void requireNoOrder(Ring.KeySet key) {
    Optional<Custody.Reshare> pending = custody.reshare(key.name());
    if (pending.isPresent()) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          "nothing was changed: key %s has a pending order, for %d of %s. Wait for it, or run 'countersign key reshare %s --cancel'"
              .formatted(
                  key.name(),
                  pending.get().threshold(),
                  Names.listed(names(pending.get())),
                  key.name()));
    }
  }

  private static List<String> names(Custody.Reshare order) {
    return order.devices().stream().map(Custody.Holder::device).toList();
  }
}
