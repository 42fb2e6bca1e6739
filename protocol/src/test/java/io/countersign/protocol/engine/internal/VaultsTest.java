package io.countersign.protocol.engine.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareLabel;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VaultsTest {
  @TempDir private Path folder;

  private void writeVault(int... rows) throws IOException {
    try (Passphrase passphrase = Passphrase.of("correct horse".getBytes(US_ASCII));
        VaultKey vault =
            ShareSealing.newVault(passphrase, new ScryptCost(14, 8, 1), Engines.best())) {
      for (int row : rows) {
        ShareLabel label = new ShareLabel("a1".repeat(32), "b2".repeat(16), "add", row, 256);
        Files.write(folder.resolve(row + ".share"), vault.seal(label, new byte[32]));
      }
    }
  }

  @Test
  void noticesAShareOfAnotherVault() throws IOException {
    writeVault(0, 1);
    assertThat(Vaults.of(folder, "")).hasSize(1);

    writeVault(2);
    assertThat(Vaults.of(folder, "")).hasSize(2);
    assertThat(Vaults.of(folder, "0")).isEqualTo(Vaults.of(folder, "1"));
    assertThat(Vaults.of(folder, "2")).hasSize(1).isNotEqualTo(Vaults.of(folder, "1"));
  }

  @Test
  void noticesAnotherCheckValue() throws IOException {
    writeVault(0, 1);
    byte[] file = Files.readAllBytes(folder.resolve("1.share"));
    int lastOfCheckValue = 40;
    file[lastOfCheckValue] ^= 1;
    Files.write(folder.resolve("1.share"), file);

    assertThat(Vaults.of(folder, "")).hasSize(2);
  }
}
