package io.countersign.deploy.ceremony;

import io.countersign.deploy.keyfile.RsaKeyFile;
import io.countersign.deploy.keyfile.internal.KeyLocation;
import io.countersign.deploy.keyfile.internal.OpenPgpIdentity;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Inspects an existing key that a plan imports. A short-lived child process reads the key, so that
 * no memory that held it survives (I1). The lead device reads it again when it deals.
 */
public final class ExistingKey {
  private static final int HEAP = 256;

  private ExistingKey() {}

  /**
   * The public properties of the key.
   *
   * @param bits modulus length, or 256 for Ed25519
   * @param modes signing modes that the key supports
   * @param openPgp true for a file of OpenPGP, also if it is refused
   * @param identity one for an OpenPGP key
   * @param refused the reason why the key cannot be imported, or empty
   */
  record View(
      int bits,
      List<SigningMode> modes,
      boolean openPgp,
      List<OpenPgpIdentity> identity,
      String refused) {}

  /** Runs the child's side of the inspection, and returns the bytes for standard output. */
  public static byte[] run(PlanKey.Existing existing) throws IOException {
    boolean openPgp = RsaKeyFile.isOpenPgp(Path.of(existing.file()));
    try {
      ImportedKey key = read(existing);
      List<SigningMode> modes =
          key.families().stream().map(Family::mode).distinct().sorted().toList();
      return Json.write(
          new View(
              key.modulusBits(),
              modes,
              openPgp,
              RsaKeyFile.identity(Path.of(existing.file())).stream().toList(),
              ""));
    } catch (CheckFailed wrong) {
      return Json.write(
          new View(
              0,
              List.of(),
              openPgp,
              List.of(),
              wrong.detail().replaceFirst("(?m):?$", " (" + wrong.check() + ")$0")));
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
    return main(existing, identity -> {});
  }

  /** As the other overload, and passes on the identity of an OpenPGP key. */
  public static LocalPlan.Main main(PlanKey.Existing existing, Consumer<OpenPgpIdentity> found)
      throws IOException, InterruptedException {
    View key = accepted(existing, look(existing));
    key.identity().forEach(found);
    // The dealer reads the file again, and must take the same key.
    String file =
        key.identity().stream()
            .findFirst()
            .map(one -> files(existing).get(0) + "#" + one.fingerprint())
            .orElse(existing.file());
    return new LocalPlan.Main(
        key.bits(), key.modes(), new PlanKey.Existing(file, existing.passphrase()));
  }

  /**
   * Checks every key that a plan imports, so that problems show before the ceremony starts, and
   * says which OpenPGP keys they are.
   *
   * @throws IllegalArgumentException if a key cannot be imported or does not match the plan
   */
  public static void require(Plan plan, Consumer<String> say)
      throws IOException, InterruptedException {
    for (PlanKey key : plan.keys()) {
      if (key.existed() && inspect(key, say).isPresent()) {
        say.accept(
            "to keep that fingerprint, an administrator runs this once the ring has the key: countersign key openpgp set %s PUBLISHED-KEY"
                .formatted(key.name()));
      }
    }
  }

  /**
   * Checks one imported key, and returns its identity if it is an OpenPGP key.
   *
   * @throws IllegalArgumentException if it cannot be imported or does not match the plan
   */
  public static Optional<OpenPgpIdentity> inspect(PlanKey key, Consumer<String> say)
      throws IOException, InterruptedException {
    View seen = look(key.existing());
    require(key, seen, say);
    return seen.identity().stream().findFirst();
  }

  /** Returns true if this machine has the key's file, and that of its passphrase if it has one. */
  public static boolean isHere(PlanKey.Existing existing) {
    return files(existing).stream()
        .allMatch(file -> Files.isRegularFile(file) && Files.isReadable(file));
  }

  private static void require(PlanKey key, View seen, Consumer<String> say) {
    List<String> modes =
        accepted(key.existing(), seen).modes().stream().map(SigningMode::label).toList();
    KeyType type = KeyType.ofBits(seen.bits());
    if (type != KeyType.ofBits(key.bits())) {
      throw new IllegalArgumentException(
          "%s is %s: write 'type = %s' for key %s in the plan"
              .formatted(
                  key.existing().file(), KeyType.describe(seen.bits()), type.label(), key.name()));
    }
    if (key.bits() != seen.bits() || !modes.containsAll(key.algorithms().keySet())) {
      throw new IllegalArgumentException(
          "%s has %d bits and can sign in modes %s: change key %s in the plan to match"
              .formatted(key.existing().file(), seen.bits(), modes, key.name()));
    }
    seen.identity().forEach(one -> one.remarks(Instant.now()).forEach(say));
  }

  /**
   * Checks those keys that come from an OpenPGP file here, and leaves the others to their dealer.
   */
  public static List<OpenPgpIdentity> identities(List<PlanKey> keys, Consumer<String> say)
      throws IOException, InterruptedException {
    List<OpenPgpIdentity> identities = new ArrayList<>();
    for (PlanKey key : keys) {
      if (key.existed() && isHere(key.existing())) {
        View seen = look(key.existing());
        if (seen.openPgp()) {
          require(key, seen, say);
          identities.addAll(seen.identity());
        }
      }
    }
    return identities;
  }

  private static View accepted(PlanKey.Existing existing, View key) {
    if (!key.refused().isEmpty()) {
      throw new IllegalArgumentException(existing.file() + " cannot be imported: " + key.refused());
    }
    return key;
  }

  private static List<Path> files(PlanKey.Existing existing) {
    Path key = KeyLocation.of(Path.of(existing.file())).file();
    return existing.passphrase().isEmpty()
        ? List.of(key)
        : List.of(key, Path.of(existing.passphrase()));
  }

  private static View look(PlanKey.Existing existing) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("ring", "look", existing.file()));
    if (!existing.passphrase().isEmpty()) {
      words.add(existing.passphrase());
    }
    for (Path file : files(existing)) {
      if (Files.notExists(file)) {
        throw new NoSuchFileException(file.toString());
      }
      if (!Files.isRegularFile(file)) {
        throw new IllegalArgumentException(
            file + " is a pipe or a directory, and a ceremony reads it twice: name a regular file");
      }
    }
    Process process = new ProcessBuilder(DealingProcess.command(HEAP, words)).start();
    ChildErrors errors = new ChildErrors(process, System.err::println);
    try {
      process.getOutputStream().close();
      byte[] answer = process.getInputStream().readAllBytes();
      if (process.waitFor() != 0) {
        throw new IOException(existing.file() + " could not be read: " + errors.cause());
      }
      return Json.read("ceremony:import", answer, View.class);
    } finally {
      process.destroyForcibly();
    }
  }
}
