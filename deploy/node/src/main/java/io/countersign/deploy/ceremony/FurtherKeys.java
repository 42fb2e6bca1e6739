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
 * Adds keys to an existing ring: plans them from a file, deals them in a {@link LocalCeremony}
 * while the devices keep running, and reads the result from the transcript. The keys become usable
 * once a configuration record lists them.
 */
public final class FurtherKeys {
  /**
   * Accepts the roster unasked: the configuration record already fixes the participants and their
   * keys.
   */
  private static final Person KNOWN = roster -> CompletableFuture.completedFuture(Optional.empty());

  private final Path home;
  private final Ring ring;
  private final Consumer<String> say;
  private final Clock clock;

  /**
   * @param home the home directory that holds the ring
   * @param ring the ring at its current configuration record
   * @param say receives progress messages
   */
  public FurtherKeys(Path home, Ring ring, Consumer<String> say, Clock clock) {
    this.home = home;
    this.ring = ring;
    this.say = say;
    this.clock = clock;
  }

  /**
   * Returns the plan of a new ceremony, or of the unfinished one that was started here.
   *
   * @throws io.countersign.deploy.config.ConfigException listing all problems of the file
   */
  public Plan plan(Path file) throws IOException {
    Optional<Plan> begun = CeremonyFolder.of(home, ring.name()).known().filter(Plan::addsKeys);
    Plan wanted =
        FurtherKeysReader.read(
            file,
            ring,
            begun.map(Plan::nonce).orElseGet(PlanFile::nonce),
            begun.map(plan -> Instant.ofEpochSecond(plan.issued())).orElseGet(clock::instant));
    return begun.filter(plan -> plan.before().isOf(ring) && dealAlike(plan, wanted)).orElse(wanted);
  }

  private static boolean dealAlike(Plan one, Plan other) {
    return one.keys().equals(other.keys())
        && one.lead().equals(other.lead())
        && one.seats().equals(other.seats())
        && one.agents().equals(other.agents());
  }

  /**
   * Deals the keys to the devices on this machine.
   *
   * @return the fault that stopped the ceremony, or empty if the devices have their shares
   * @throws IOException on a local failure; calling again resumes
   */
  public Optional<Fault> deal(Plan plan) throws IOException, InterruptedException {
    try (LocalCeremony ceremony = new LocalCeremony(home, plan, KNOWN, say, clock)) {
      return ceremony.run(/* apart= */ false);
    }
  }

  /** Returns the path of the ceremony's archived transcript. */
  public Path transcript(Plan plan) {
    return Records.folder(home, plan).resolve("transcript");
  }

  /**
   * Verifies a transcript and returns the keys that its ceremony added.
   *
   * @throws EvidenceException {@code ceremony:transcript} if the ceremony is unfinished, or added
   *     no keys to an existing ring
   * @throws io.countersign.protocol.ceremony.CeremonyException if the transcript was altered
   */
  public static Outcome ofTranscript(Path transcript) throws IOException {
    Outcome made =
        TranscriptFile.read(transcript, /* whole= */ true)
            .check()
            .outcome()
            .filter(any -> !any.further().isEmpty())
            .orElseThrow(() ->
                new EvidenceException(
                    "ceremony:transcript",
                    transcript + " is not the transcript of a ceremony that added keys to a ring"));
    if (!made.isHeld()) {
      throw new EvidenceException(
          "ceremony:transcript",
          transcript + " is incomplete: not all devices have installed their shares yet");
    }
    return made;
  }
}
