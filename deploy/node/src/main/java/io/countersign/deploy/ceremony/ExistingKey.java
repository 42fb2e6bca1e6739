package io.countersign.deploy.ceremony;

import io.countersign.deploy.keyfile.RsaKeyFile;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Inspects an existing RSA key that a plan imports. A short-lived child process reads the key, so
 * that no memory that held it survives (I1). The lead device reads it again when it deals.
 */
public final class ExistingKey {
  private static final int HEAP = 64;

  private ExistingKey() {}

  /**
   * The public properties of the key.
   *
   * @param bits modulus length
   * @param modes signing modes that the key supports
   * @param refused the reason why the key cannot be imported, or empty
   */
  record View(int bits, List<SigningMode> modes, String refused) {}

  /** Runs the child's side of the inspection, and returns the bytes for standard output. */
  public static byte[] run(PlanKey.Existing existing) throws IOException {
    try {
      ImportedKey key = read(existing);
      List<SigningMode> modes =
          key.families().stream().map(Family::mode).distinct().sorted().toList();
      return Json.write(new View(key.modulusBits(), modes, ""));
    } catch (CheckFailed wrong) {
      return Json.write(new View(0, List.of(), wrong.detail() + " (" + wrong.check() + ")"));
    }
  }

  /** Reads the private key. Only a process that exits soon may call this. */
  static ImportedKey read(PlanKey.Existing existing) throws IOException {
    return RsaKeyFile.read(
        Path.of(existing.file()),
        Optional.of(existing.passphrase()).filter(path -> !path.isEmpty()).map(Path::of));
  }

  /**
   * Describes the key as the document key of a local ring.
   *
   * @throws IllegalArgumentException with the reason, if the key cannot be imported
   */
  public static LocalPlan.Main main(PlanKey.Existing existing)
      throws IOException, InterruptedException {
    View key = look(existing);
    return new LocalPlan.Main(key.bits(), key.modes(), existing);
  }

  /**
   * Checks every key that a plan imports, so that problems show before the ceremony starts.
   *
   * @throws IllegalArgumentException if a key cannot be imported or does not match the plan
   */
  public static void require(Plan plan) throws IOException, InterruptedException {
    for (PlanKey key : plan.keys()) {
      if (key.existed()) {
        View seen = look(key.existing());
        List<String> modes = seen.modes().stream().map(SigningMode::label).toList();
        if (key.bits() != seen.bits() || !modes.containsAll(key.algorithms().keySet())) {
          throw new IllegalArgumentException(
              "%s has %d bits and can sign in modes %s: change key %s in the plan to match"
                  .formatted(key.existing().file(), seen.bits(), modes, key.name()));
        }
      }
    }
  }

  private static View look(PlanKey.Existing existing) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("ring", "look", existing.file()));
    if (!existing.passphrase().isEmpty()) {
      words.add(existing.passphrase());
    }
    for (String file : words.subList(2, words.size())) {
      if (Files.notExists(Path.of(file))) {
        throw new NoSuchFileException(file);
      }
      if (!Files.isRegularFile(Path.of(file))) {
        throw new IllegalArgumentException(
            file + " is a pipe or a directory, and a ceremony reads it twice: name a regular file");
      }
    }
    Process process =
        new ProcessBuilder(DealingProcess.command(HEAP, words))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      process.getOutputStream().close();
      byte[] answer = process.getInputStream().readAllBytes();
      int exit = process.waitFor();
      if (exit != 0) {
        throw new IOException(existing.file() + " could not be read, see above");
      }
      View key = Json.read("ceremony:import", answer, View.class);
      if (!key.refused().isEmpty()) {
        throw new IllegalArgumentException(
            existing.file() + " cannot be imported: " + key.refused());
      }
      return key;
    } finally {
      process.destroyForcibly();
    }
  }
}
