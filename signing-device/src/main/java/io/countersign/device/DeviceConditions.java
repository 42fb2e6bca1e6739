package io.countersign.device;

import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.engine.internal.token.TokenState;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.ArrayList;
import java.util.List;

/** Finds the {@link DeviceCondition}s that hold for a running device. */
record DeviceConditions(DeviceSetup setup, ShareLocks locks, StoredShares stored) {
  /**
   * @param ready {@code name/family} of each share that the device can use
   */
  List<DeviceCondition> find(List<String> ready) {
    Ring ring = setup.ring().snapshot();
    List<DeviceCondition> found = new ArrayList<>();
    if (ring.keysOf(setup.name()).stream().anyMatch(key -> isMissing(ring, key, ready))) {
      found.add(DeviceCondition.SHARE_MISSING);
    }
    if (setup.log().restoration().filter(own -> !isListed(ring, own)).isPresent()) {
      found.add(DeviceCondition.RESTORE_UNCONFIRMED);
    }
    if (!setup.gate().allowsBuild()) {
      found.add(DeviceCondition.BUILD_NOT_NAMED);
    }
    if (!stored.areIntact(ring.keysOf(setup.name()))) {
      found.add(DeviceCondition.SHARE_NOT_STORED);
    }
    if (setup.shares().pauseFile().flatMap(PauseFile::read).isPresent()) {
      found.add(DeviceCondition.PAUSED);
    }
    return found;
  }

  private boolean isMissing(Ring ring, Ring.KeySet key, List<String> ready) {
    if (KeyEpochs.absent(ring, key.name()).contains(setup.name())) {
      // The next resharing gives it a share, unless it is an old copy.
      return KeyEpochs.continuityKey(ring, key.name(), setup.name())
          .flatMap(spki ->
              setup
                  .shares()
                  .folder()
                  .filter(folder -> VaultShares.lacksContinuityKey(folder, spki)))
          .isPresent();
    }
    return key.families().values().stream()
        .filter(sharing -> !ready.contains(key.name() + "/" + sharing.family().label()))
        .anyMatch(sharing -> isNotOnDisk(key, sharing) || isDamaged(ring, key));
  }

  private boolean isNotOnDisk(Ring.KeySet key, PublicRecord sharing) {
    return setup
        .shares()
        .folder()
        .filter(folder -> VaultShares.lacks(folder, locks, key.name(), sharing.keyId()))
        .isPresent();
  }

  private boolean isDamaged(Ring ring, Ring.KeySet key) {
    return !locks.governs(key.name())
        && setup.shares().token().map(TokenState::works).orElse(true)
        && setup.vault().isOf(ring, setup.name())
        && !setup.vault().problems().isEmpty();
  }

  private static boolean isListed(Ring ring, Restoration own) {
    return ring.policy().custody().restores().stream().anyMatch(one -> one.id().equals(own.id()));
  }
}
