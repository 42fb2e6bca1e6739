package io.countersign.device;

import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.util.Optional;

/**
 * Keeps the shares' passphrase in memory while a device is armed (able to sign), so that opening a
 * share file needs no further call of its PKCS#11 token. Secrets: that passphrase. Thread-safe.
 */
final class KeptPassphrase {
  private Optional<Passphrase> kept = Optional.empty();

  synchronized void keep(Passphrase passphrase) {
    erase();
    kept = Optional.of(passphrase.duplicate());
  }

  synchronized Optional<VaultKey> keyOf(byte[] file, SecretArithmetic engine) {
    return kept.map(passphrase -> ShareSealing.vaultOf(file, passphrase, engine));
  }

  synchronized void erase() {
    kept.ifPresent(Passphrase::close);
    kept = Optional.empty();
  }

  @Override
  public String toString() {
    return "KeptPassphrase[redacted]";
  }
}
