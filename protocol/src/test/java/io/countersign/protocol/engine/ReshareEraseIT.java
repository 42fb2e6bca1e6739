package io.countersign.protocol.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scans a child process after a refresh for its old and new shares, its sub-shares and its
 * decryption key. The java engine shows that the scan finds them.
 */
@Tag("slow")
class ReshareEraseIT {
  private static final int WORD_BYTES = 8;

  private final SecretArithmetic heap = Engines.named("java");

  @ParameterizedTest
  @ValueSource(strings = {"openssl", "java"})
  void onlyOpensslLeavesNoCopy(String engine, @TempDir Path folder) throws IOException {
    Ci.require(Engines.report().get(0).usable() && LibcryptoAgreement.USABLE, "libcrypto");
    byte[] words = "the probe's passphrase".getBytes(US_ASCII);
    Files.write(folder.resolve("words"), words);
    try (Passphrase passphrase = Passphrase.of(words);
        VaultKey vault = ShareSealing.newVault(passphrase, new ScryptCost(14, 8, 1), heap)) {
      deal(folder, vault);
      try (ProbedProcess probe = new ProbedProcess(ReshareProbe.class, engine, folder)) {
        probe.await("closed");
        SecretScanner scanner = scanner(folder, vault);

        if (engine.equals("java")) {
          assertThat(probe.inHeapDump("closed", scanner)).isNotEmpty();
        } else {
          assertThat(probe.inHeapDump("closed", scanner)).isEmpty();
          Ci.require(probe.memoryIsReadable(), "/proc/PID/mem of a child process");
          assertThat(probe.inMemory(scanner, true)).isEmpty();
        }
      }
    }
  }

  private void deal(Path folder, VaultKey vault) throws IOException {
    try (Dealing dealing =
        new Dealer(heap, new SecureRandom())
            .deal(InsecureTestPrimes.small(), new Threshold(2, 2), Set.of(Family.ADD))) {
      new ObjectMapper()
          .writeValue(
              folder.resolve("record").toFile(), PublicRecordEntry.of(dealing.record(Family.ADD)));
      int bits = dealing.record(Family.ADD).shareBits();
      for (int device = 1; device <= 2; device++) {
        SecretInteger share = heap.load(dealing.share(Family.ADD, device).octets(0), bits);
        ReshareProbe.store(folder.resolve("old-" + device), vault, share);
      }
    }
  }

  /** Looks for the whole words of each secret, without the first byte, which may be 0. */
  private static SecretScanner scanner(Path folder, VaultKey vault) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String name : List.of("old-1", "old-2", "sub-1", "sub-2", "new", "key")) {
      byte[] secret = SecretSealing.onHeap(vault.open(Files.readAllBytes(folder.resolve(name))));
      int length = (secret.length - 1) / WORD_BYTES * WORD_BYTES;
      all.write(secret, secret.length - length, length);
    }
    return new SecretScanner(all.toByteArray());
  }
}
