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

/**
 * Reads the two files that describe a ring to be created: the hand-written ring file (HOCON), and
 * the plan generated from it for one ceremony (JSON).
 */
public final class PlanFile {
  private static final Pattern BEGIN = Pattern.compile("\\{\\s*\"v\"\\s*:");
  private static final int HEAD_BYTES = 64;
  private static final int NONCE_BYTES = 16;

  private PlanFile() {}

  /**
   * Returns true if the file is a generated plan, as written by {@code ring ceremony plan
   * --output}.
   */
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
   * Reads a generated plan, which all parties of a ceremony share.
   *
   * @throws IllegalArgumentException if the file is a hand-written ring file
   */
  public static Plan readShared(Path file) throws IOException {
    if (!isOfOneCeremony(file)) {
      throw new IllegalArgumentException(
          file
              + " is not a shared ceremony plan: generate one with countersign ring ceremony plan FILE"
              + " --output PLAN, and give it to every party");
    }
    return shared(file);
  }

  /** Reads either kind of file. A ring file yields the plan of a new ceremony that starts now. */
  public static Plan read(Path file, Clock clock) throws IOException {
    if (isOfOneCeremony(file)) {
      return shared(file);
    }
    return RingFileReader.read(file, nonce(), clock.instant());
  }

  /**
   * Reads either kind of file. A ring file yields a plan with the nonce and start time of {@code
   * other}.
   */
  public static Plan readLike(Path file, Plan other) throws IOException {
    return isOfOneCeremony(file)
        ? shared(file)
        : RingFileReader.read(file, other.nonce(), Instant.ofEpochSecond(other.issued()));
  }

  /** Returns a random nonce, which distinguishes ceremonies made from the same ring file. */
  static String nonce() {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    return HexFormat.of().formatHex(nonce);
  }

  /**
   * Reads either kind of file. A ring file resumes its unfinished ceremony in this home directory,
   * if there is one.
   *
   * @throws io.countersign.deploy.config.ConfigException listing all problems of the file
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
