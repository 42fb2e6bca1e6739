package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.FurtherKeysReader;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Further keys for a ring that exists (M26): planned from a file, dealt by a {@link LocalCeremony}
 * while the devices run, read from its transcript. They count once they are in the ring's record.
 */
public final class FurtherKeys {
  /** Who takes part stands in the ring's record, and nobody has another key than there. */
  private static final Person KNOWN = roster -> CompletableFuture.completedFuture(Optional.empty());

  private final Path home;
  private final Ring ring;
  private final Consumer<String> say;
  private final Clock clock;

  /**
   * @param home in which the ring is
   * @param ring with the record in force
   * @param say is told what happens, one sentence at a time
   */
  public FurtherKeys(Path home, Ring ring, Consumer<String> say, Clock clock) {
    this.home = home;
    this.ring = ring;
    this.say = say;
    this.clock = clock;
  }

  /**
   * The plan of a new ceremony, or of the same one if it was begun here and did not end.
   *
   * @throws io.countersign.deploy.config.ConfigException naming everything that is wrong with it
   */
  public Plan plan(Path file) throws IOException {
    Optional<Plan> begun = CeremonyFolder.of(home, ring.name()).known().filter(Plan::addsKeys);
    return FurtherKeysReader.read(
        file,
        ring,
        begun.map(Plan::nonce).orElseGet(PlanFile::nonce),
        begun.map(plan -> Instant.ofEpochSecond(plan.issued())).orElseGet(clock::instant));
  }

  /**
   * Has them dealt to devices of this machine.
   *
   * @return why it stopped, or empty if the devices have their shares
   * @throws IOException if something of this machine failed: called again it goes on
   */
  public Optional<Fault> deal(Plan plan) throws IOException, InterruptedException {
    try (LocalCeremony ceremony = new LocalCeremony(home, plan, KNOWN, say, clock)) {
      return ceremony.run(/* apart= */ false);
    }
  }

  /** Where the transcript of such a ceremony is kept. */
  public Path transcript(Plan plan) {
    return Records.folder(home, plan).resolve("transcript");
  }

  /**
   * The keys of a ceremony, whose transcript is checked as anybody can.
   *
   * @throws EvidenceException {@code ceremony:transcript} if it made no keys for a ring that exists
   * @throws io.countersign.protocol.ceremony.CeremonyException if it was changed
   */
  public static Outcome ofTranscript(Path transcript) throws IOException {
    Outcome made =
        TranscriptFile.read(transcript, /* whole= */ true)
            .check()
            .outcome()
            .filter(any -> !any.further().isEmpty())
            .orElseThrow(
                () ->
                    new EvidenceException(
                        "ceremony:transcript",
                        transcript + " is of no ceremony that made further keys for a ring"));
    if (!made.isHeld()) {
      throw new EvidenceException(
          "ceremony:transcript",
          transcript + " is not at its end: not all devices have their shares in place yet");
    }
    return made;
  }
}
