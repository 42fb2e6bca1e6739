package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Stands in for the program that renews a device's backup on each host of a {@link Life}. It seals
 * daily and after a change of records or shares, by the records that the host has. Each file
 * replaces its predecessor in the store.
 */
final class Renewals {
  private static final Duration POLL = Duration.ofSeconds(2);
  private static final Duration INTERVAL = Duration.ofDays(1);

  private final World world;
  private final Machines machines;
  private final DiskCopies copies;
  private final Set<String> following = new HashSet<>();

  Renewals(World world, Machines machines, DiskCopies copies) {
    this.world = world;
    this.machines = machines;
    this.copies = copies;
  }

  /** Does what {@code backup seal --follow} does. Returns true if the store has a current file. */
  boolean follow(DeviceNode device) {
    if (following.add(device.name())) {
      poll(device);
    }
    return renew(device);
  }

  private void poll(DeviceNode device) {
    world
        .timeline()
        .after(
            POLL,
            () -> {
              renew(device);
              poll(device);
            });
  }

  private boolean renew(DeviceNode device) {
    if (device.isRetired() || device.isHeld()) {
      return false;
    }
    Ring own = machines.records().ring(device.disk().recordCount());
    Optional<DiskCopies.Backup> last = copies.renewed(device.name());
    if (last.filter(file -> isCurrent(file, own)).isPresent()) {
      return true;
    }
    if (last.filter(file -> file.ring().sequence() > own.sequence()).isPresent()
        || copies.unlisted(own, device.name()).isPresent()) {
      return false;
    }
    return RenewingBackups.of(own, device.name())
        .filter(listed -> CopyState.of(own, listed).restorable())
        .map(listed -> copies.renew(device, own, listed))
        .orElse(false);
  }

  private boolean isCurrent(DiskCopies.Backup file, Ring own) {
    return file.ring().sequence() == own.sequence()
        && world.now().isBefore(file.sealed().plus(INTERVAL))
        && file.content().files().equals(machines.folder(file.listed().party()).files());
  }
}
