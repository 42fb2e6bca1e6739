package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.ring.MemoryFile;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.ceremony.PlanKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that import an existing RSA key as the key {@code main} of a new ring. */
final class ImportOptions {
  static final String KEY = "--import-key";
  private static final String PASSPHRASE = "--import-passphrase-file";

  @Option(
      names = KEY,
      paramLabel = "FILE",
      description =
          "Use this RSA private key as the key 'main', keeping its public key. Accepts PKCS#8"
              + " or PKCS#1 (PEM or DER) and PKCS#12, with 2048, 3072 or 4096 bits and e = 65537."
              + " The file is not deleted, and anyone with a copy can sign without the ring.")
  private @Nullable Path key;

  @Option(
      names = PASSPHRASE,
      paramLabel = "FILE",
      description = "File whose first line is the imported key's passphrase.")
  private @Nullable Path passphrase;

  private final List<MemoryFile> copies = new ArrayList<>();

  /**
   * Returns the source of the key {@code main}: the imported key, or a new one.
   *
   * @throws CommandFailure if the key cannot be imported
   */
  LocalPlan.Main main(RingPlan shape) throws IOException, InterruptedException {
    Path file = key;
    Path secret = passphrase;
    if (file == null) {
      if (secret != null) {
        throw new CommandFailure(ExitCode.LOCAL, PASSPHRASE + " is for " + KEY + ", name both");
      }
      return LocalPlan.Main.fresh(shape);
    }
    String name = forChildren(file);
    try {
      return ExistingKey.main(
          new PlanKey.Existing(name, secret == null ? "" : forChildren(secret)));
    } catch (IllegalArgumentException refused) {
      throw new CommandFailure(
          ExitCode.LOCAL, String.valueOf(refused.getMessage()).replace(name, file.toString()));
    }
  }

  /**
   * Returns a path that child processes can open, since they inherit neither pipes nor /dev/stdin.
   */
  private String forChildren(Path file) throws IOException {
    Path absolute = file.toAbsolutePath();
    boolean ours = absolute.startsWith("/dev") || absolute.startsWith("/proc");
    if (Files.notExists(file) || Files.isRegularFile(file) && !ours) {
      return absolute.toString();
    }
    MemoryFile copy = MemoryFile.of(file);
    copies.add(copy);
    return copy.path().toString();
  }

  /** Drops the secrets that came from pipes. */
  void forget() throws IOException {
    for (MemoryFile copy : copies) {
      copy.close();
    }
    copies.clear();
  }

  /**
   * Rejects an import into an existing ring, so that the option is never silently ignored.
   *
   * @throws CommandFailure if a key is given
   */
  void refuseFor(String existingRing) {
    if (key != null) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "ring "
              + existingRing
              + " exists, and a key can be imported into a new ring only: name another with --ring,"
              + " or leave "
              + KEY
              + " out");
    }
  }
}
