package io.countersign.deploy.node;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.device.ShareSource;
import io.countersign.device.ShareVault;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.device.internal.log.CertificateCopies;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens a device's share directory with its passphrase.
 *
 * @param name the device's name
 */
record DeviceShares(NodeConfig.DevicePart device, Ring ring, String name, SecretArithmetic engine)
    implements ShareSource {
  @Override
  public ShareVault open() {
    try (Passphrase passphrase = device.passphrase().open()) {
      return ShareVault.open(device.shares(), ring, name, passphrase, engine);
    }
  }

  @Override
  public Optional<Path> folder() {
    return Optional.of(device.shares());
  }

  @Override
  public Optional<PauseFile> pauseFile() {
    return Optional.of(PauseFile.beside(device.shares()));
  }

  @Override
  public Optional<Path> copies() {
    return Optional.of(device.shares().resolveSibling(CertificateCopies.FOLDER));
  }

  @Override
  public VaultKey sealingKey() throws IOException {
    try (Passphrase passphrase = device.passphrase().open()) {
      return ShareVault.sealingKey(device.shares(), passphrase, engine);
    }
  }

  @Override
  public VaultKey vaultKey(byte[] file) {
    try (Passphrase passphrase = device.passphrase().open()) {
      return ShareSealing.vaultOf(file, passphrase, engine);
    }
  }

  @Override
  public boolean has(String key, PublicRecord record) {
    return ShareVault.has(device.shares(), key, record);
  }
}
