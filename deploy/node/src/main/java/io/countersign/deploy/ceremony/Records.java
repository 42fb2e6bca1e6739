package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.local.CertificateFiles;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The archive of a finished ceremony, in {@code ceremonies/RING-ID}: the transcript and, for a new
 * ring, its first configuration record and certificates, and the connection file for its people. It
 * holds no secrets.
 */
public final class Records {
  private static final int ID_DIGITS = 8;

  private Records() {}

  /** Returns the archive directory of a ceremony. */
  public static Path folder(Path home, Plan plan) {
    return home.resolve("ceremonies")
        .resolve(plan.ring() + "-" + plan.id().substring(0, ID_DIGITS));
  }

  /** Returns the connection file of a new ring, which its people need beside their cards. */
  public static Path connection(Path home, Plan plan) {
    return folder(home, plan).resolve(plan.ring() + ".connection");
  }

  private static String connection(Plan plan, Outcome made) {
    return ConnectionFile.of(
            Ring.pinned(made.record(), made.pin()),
            plan.seats(Role.COORDINATOR).stream()
                .map(one -> new ClientConfig.Coordinator(one.name(), Endpoint.parse(one.door())))
                .toList())
        .text();
  }

  /**
   * Verifies the transcript and archives it.
   *
   * @param begins supplies the initial board for the verification
   * @return the ceremony's outcome, if it reached one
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
      Plan plan = transcript.plan();
      if (!plan.access().policy().people().isEmpty()) {
        PrivateFiles.replace(connection(home, plan), connection(plan, made.get()));
      }
    }
    PrivateFiles.sync(folder);
    return made;
  }
}
