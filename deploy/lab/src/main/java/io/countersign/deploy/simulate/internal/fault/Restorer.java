package io.countersign.deploy.simulate.internal.fault;

import io.countersign.deploy.simulate.internal.fixture.KnownCard;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.ShareFolder;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies one device's whole directory and puts the copy back later, each before, during or after a
 * resharing. A plain copy makes the device halt until its rollback is accepted. A backup comes back
 * as {@code countersign backup restore} brings it, and a record has to list that.
 */
public final class Restorer {
  /** About the number of messages with which one key is reshared. */
  private static final int MESSAGES = 40;

  private final World world;
  private final DeviceNode device;
  private final ShareFolder folder;
  private final Supplier<Ring> newest;
  private final boolean fromBackup;
  private final Restoration restoration;

  /** The numbers of resharing messages after which it acts; 0 or less is before the order. */
  private final int copyAt;

  private final int restoreAt;

  private int messages;
  private @Nullable Copy copy;
  private boolean restored;
  private boolean needsRecord;

  private record Copy(SimulatedDisk.Backup disk, Map<String, Octets> shares) {}

  /**
   * @param newest supplies the ring under its newest record
   */
  public Restorer(World world, DeviceNode device, ShareFolder folder, Supplier<Ring> newest) {
    this.world = world;
    this.device = device;
    this.folder = folder;
    this.newest = newest;
    this.restoration = new Restoration("restore-1", "copy-1", "operator");
    Random random = world.random("restore");
    fromBackup = random.nextBoolean();
    copyAt = fromBackup || random.nextBoolean() ? 0 : random.nextInt(MESSAGES);
    restoreAt = copyAt + random.nextInt(2 * MESSAGES) - MESSAGES / 4;
  }

  public DeviceNode device() {
    return device;
  }

  /** Returns the change that lists the backup, while the ring's record lacks it. */
  public Optional<RingChange> listing(Ring ring) {
    if (!fromBackup || ring.policy().custody().copy(restoration.copy()).isPresent()) {
      return Optional.empty();
    }
    List<Custody.Custodian> custodians =
        List.of(
            new Custody.Custodian("safe", KnownCard.ALL.get(0).agreementKey()),
            new Custody.Custodian("notary", KnownCard.ALL.get(1).agreementKey()));
    List<String> shares = KeyEpochs.keyIds(ring, device.name());
    Custody.Copy listed =
        new Custody.Copy(
            restoration.copy(),
            device.name(),
            Custody.Copy.BACKUP,
            2,
            custodians,
            shares,
            List.of());
    return Optional.of(RingChange.of(ring).custody(custody -> custody.with(listed)));
  }

  /** Counts a message of the resharing. */
  public void count() {
    messages++;
    world.timeline().ready(this::act);
  }

  /** Takes the next step, if it is due: the copy, or else the restore. */
  public void act() {
    if (copy == null ? messages >= copyAt : messages >= restoreAt) {
      step();
    }
  }

  /** Takes the steps that the resharing was too short for. */
  public void finish() {
    while (!restored) {
      step();
    }
  }

  private void step() {
    if (copy == null) {
      world.trace().say(device.name(), "is copied");
      copy = new Copy(device.disk().backUp(), folder.files());
    } else if (!restored) {
      restored = true;
      restore(copy);
    }
  }

  private void restore(Copy older) {
    device.restore(older.disk(), Nemesis.RESTORING);
    folder.restore(older.shares());
    // The command refuses a backup whose shares are all stale, so that one returns as a plain copy.
    Ring ring = newest.get();
    needsRecord =
        ring.policy().custody().copy(restoration.copy()).stream()
            .flatMap(listed -> listed.keyIds().stream())
            .anyMatch(KeyEpochs.keyIds(ring, device.name())::contains);
    if (needsRecord) {
      world.trace().say(device.name(), "is restored from a backup");
      device.logAtNextStart(restoration.entry());
    }
  }

  /** Returns the change that lists the restore, while the ring's record lacks it. */
  public Optional<RingChange> confirmation(Ring ring) {
    Custody.Restore listed =
        new Custody.Restore(restoration.id(), device.name(), restoration.copy());
    return needsRecord && device.isUp() && !ring.policy().custody().restores().contains(listed)
        ? Optional.of(RingChange.of(ring).custody(custody -> custody.with(listed)))
        : Optional.empty();
  }

  /** Returns true once the device runs again, and the record lists its restore if it has to. */
  public boolean isBack(Ring ring) {
    return restored && device.isUp() && confirmation(ring).isEmpty();
  }

  /** Returns the refresh of the keys whose current shares the copy lacks, if there are any. */
  public Optional<RingChange> refresh(Ring ring) {
    List<String> lacking = lacking(ring);
    if (lacking.isEmpty() || !ring.policy().custody().reshares().isEmpty()) {
      return Optional.empty();
    }
    RingChange change = RingChange.of(ring);
    lacking.forEach(change::refresh);
    return Optional.of(change);
  }

  /** Returns the keys of which the device should have a share, and has none. */
  public List<String> lacking(Ring ring) {
    return ring.keysOf(device.name()).stream()
        .filter(key -> !folder.holds(key))
        .map(Ring.KeySet::name)
        .toList();
  }
}
