package io.countersign.deploy.cli.internal.ring;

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

/** The RSA key that users have already and that the key {@code main} of a new ring shall be. */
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
   * The key for documents of a new ring: the one that is named, or a new one.
   *
   * @throws IllegalArgumentException if a ring does not take that key; it says why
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

  /** A name that child processes can open: they inherit no pipe and no /dev/stdin. */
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
   * A key is imported into a new ring only, and nobody shall think that it was.
   *
   * @throws CommandFailure if one is named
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
