package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Jws;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/** The two files that say what a ring shall be: what people wrote, and the plan of one ceremony. */
public final class PlanFile {
  private static final Pattern BEGIN = Pattern.compile("\\{\\s*\"v\"\\s*:");
  private static final int HEAD_BYTES = 64;
  private static final int NONCE_OCTETS = 16;

  private PlanFile() {}

  /** Whether a file is the plan of one ceremony, as {@code ceremony plan --output} writes it. */
  public static boolean isOfOneCeremony(Path file) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file)) {
      throw new IllegalArgumentException(
          file + " is a pipe, and a ceremony reads its file more than once: name a regular file");
    }
    return BEGIN.matcher(TextFile.line(file, HEAD_BYTES)).lookingAt();
  }

  private static Plan shared(Path file) throws IOException {
    return Plan.read(TextFile.line(file, Jws.MAX_CHARS).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads the plan of one ceremony, which all its parties share.
   *
   * @throws IllegalArgumentException if it is what people wrote
   */
  public static Plan readShared(Path file) throws IOException {
    if (!isOfOneCeremony(file)) {
      throw new IllegalArgumentException(
          file
              + " is no plan that all parties share: make one with countersign ceremony plan FILE"
              + " --output PLAN, and give it to everybody");
    }
    return shared(file);
  }

  /** Reads either; of what people wrote it makes the plan of a new ceremony that begins now. */
  public static Plan read(Path file, Clock clock) throws IOException {
    if (isOfOneCeremony(file)) {
      return shared(file);
    }
    return RingFileReader.read(file, nonce(), clock.instant());
  }

  /** Reads either; of what people wrote it makes the plan of the same ceremony as another. */
  public static Plan readLike(Path file, Plan other) throws IOException {
    return isOfOneCeremony(file)
        ? shared(file)
        : RingFileReader.read(file, other.nonce(), Instant.ofEpochSecond(other.issued()));
  }

  /** What tells two ceremonies of one file apart. */
  static String nonce() {
    byte[] nonce = new byte[NONCE_OCTETS];
    new SecureRandom().nextBytes(nonce);
    return HexFormat.of().formatHex(nonce);
  }

  /**
   * Reads either; goes on with a ceremony of the same file that was begun in this home.
   *
   * @throws io.countersign.deploy.config.ConfigException naming everything that is wrong with it
   */
  public static Plan read(Path file, Path home, Clock clock) throws IOException {
    Plan fresh = read(file, clock);
    Optional<Plan> begun = CeremonyFolder.of(home, fresh.ring()).known();
    if (begun.isEmpty() || isOfOneCeremony(file)) {
      return fresh;
    }
    return readLike(file, begun.get());
  }
}
