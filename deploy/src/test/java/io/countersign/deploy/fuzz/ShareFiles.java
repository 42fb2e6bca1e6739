package io.countersign.deploy.fuzz;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareLabel;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes share files. The header's checksum, which only detects damage, is recomputed after each
 * mutation.
 */
final class ShareFiles implements Entry {
  private static final int DIGEST = 8;
  private static final int HEADER = 4 + 1 + 36 + 12 + 32 + 16 + 2 + 4 + 1;

  private final VaultKey vault;
  private final List<byte[]> samples;

  ShareFiles() {
    try (Passphrase passphrase = Passphrase.of(new byte[] {1, 2, 3})) {
      vault = ShareSealing.newVault(passphrase, new ScryptCost(14, 8, 1), Engines.best());
    }
    String serial = "00".repeat(16);
    ShareLabel add = new ShareLabel("ab".repeat(32), serial, "add", 0, 64);
    ShareLabel mult = new ShareLabel("ab".repeat(32), serial, "mult", 3, 100);
    samples = List.of(vault.seal(add, new byte[] {1, 2}), vault.seal(mult, new byte[] {3}));
  }

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    return samples;
  }

  @Override
  public boolean take(byte[] octets) {
    byte[] file = octets.clone();
    int end = file.length < HEADER ? file.length : HEADER + (file[HEADER - 1] & 0xff);
    if (end + DIGEST <= file.length) {
      byte[] digest = Octets.of(Arrays.copyOf(file, end)).sha256().toByteArray();
      System.arraycopy(digest, 0, file, end, DIGEST);
    }
    try (SecretInteger share = vault.open(file)) {
      return share != null;
    } catch (ShareFileException refused) {
      return false;
    }
  }
}
