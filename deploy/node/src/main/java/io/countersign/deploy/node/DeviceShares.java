package io.countersign.deploy.node;

import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.device.ShareSource;
import io.countersign.device.ShareVault;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.device.internal.log.CertificateCopies;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.engine.internal.token.TokenState;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens a device's share directory with its passphrase.
 *
 * @param name the device's name
 */
record DeviceShares(
    DeviceConfig device,
    Ring ring,
    String name,
    SecretArithmetic engine,
    Optional<TokenWatch> watch)
    implements ShareSource {
  @Override
  public ShareVault open() {
    try (Passphrase passphrase = passphrase()) {
      ShareVault vault = ShareVault.open(device.shares(), ring, name, passphrase, engine);
      if (watch.isPresent()) {
        vault.keep(passphrase);
      }
      return vault;
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private Passphrase passphrase() throws IOException {
    return watch.isPresent() ? watch.get().passphrase() : device.passphrase().open();
  }

  @Override
  public Optional<TokenState> token() {
    return watch.map(TokenWatch::state);
  }

  @Override
  public void requireToken() throws IOException {
    if (watch.isPresent()) {
      passphrase().close();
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

  /** Needs the token: new shares that no restart could open would also outdate the backups. */
  @Override
  public VaultKey sealingKey() throws IOException {
    try (Passphrase passphrase = passphrase()) {
      return ShareVault.sealingKey(device.shares(), passphrase, engine);
    }
  }

  @Override
  public VaultKey vaultKey(byte[] file) {
    try (Passphrase passphrase = passphrase()) {
      return ShareSealing.vaultOf(file, passphrase, engine);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  @Override
  public boolean has(String key, PublicRecord record) {
    return ShareVault.has(device.shares(), key, record);
  }
}
