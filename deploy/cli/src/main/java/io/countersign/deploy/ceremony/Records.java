package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.CertificateFiles;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.TranscriptCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the table keeps of a ceremony that is over, in {@code ceremonies/RING-ID}: the transcript,
 * and if it made a ring that ring's record and certificates. Nothing of it is secret.
 */
public final class Records {
  private static final int ID_DIGITS = 8;

  private Records() {}

  /** Where they lie. */
  public static Path folder(Path home, Plan plan) {
    return home.resolve("ceremonies")
        .resolve(plan.ring() + "-" + plan.id().substring(0, ID_DIGITS));
  }

  /**
   * Checks the transcript as anybody can, and keeps it.
   *
   * @param begins the board with which that begins
   * @return what the ceremony made, if it came to its end
   */
  static Optional<Outcome> keep(Path home, CeremonyFolder ceremony, Function<Plan, Board> begins)
      throws IOException {
    TranscriptFile transcript = TranscriptFile.read(ceremony.transcript(), /* whole= */ true);
    Optional<Outcome> made =
        TranscriptCheck.check(begins.apply(transcript.plan()), transcript.lines()).outcome();
    Path folder = PrivateFiles.folder(folder(home, transcript.plan()));
    PrivateFiles.replace(
        folder.resolve("transcript"),
        new String(Files.readAllBytes(ceremony.transcript()), StandardCharsets.US_ASCII));
    if (made.isPresent() && !made.get().record().isEmpty()) {
      CertificateFiles.write(folder.resolve("certificates"), made.get().certificates());
      PrivateFiles.replace(folder.resolve("ring.jws"), made.get().record());
    }
    PrivateFiles.sync(folder);
    return made;
  }
}
