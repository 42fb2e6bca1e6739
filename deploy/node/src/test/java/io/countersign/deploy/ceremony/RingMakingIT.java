package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.InsecureExistingKeys;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the ring of {@code up} is created completely or not at all. */
class RingMakingIT {
  private static final int JOURNAL_HEADER = 16;
  private static final Threshold BOTH = new Threshold(2, 2);

  @TempDir private Path home = Path.of("");

  @Test
  void everyNodeCanStartAndTheTranscriptStays() throws Exception {
    RingPlan.Guarding guarding =
        new RingPlan.Guarding(
            1, 1, Duration.ofSeconds(1), Duration.ofSeconds(15), Duration.ofDays(1));
    RingFolder ring = TestRing.make(home, new RingPlan("true", 2048, BOTH, guarding, true));

    assertThat(ring.nodeNames())
        .isEqualTo(
            List.of(
                "agents-amber",
                "agents-basalt",
                "amber",
                "amber-server",
                "basalt",
                "basalt-server",
                "coordinator",
                "pulse-1",
                "sat-1"));
    for (String node : ring.nodeNames()) {
      NodeKeys.open(NodeConfigReader.read(ring.node(node).config()), Clock.systemUTC()).close();
      assertThat(ring.node(node).path().resolve("log")).as(node).isNotEmptyDirectory();
    }
    NodeConfigReader.readClient(ring.clientConfig());
    assertThat(
            Files.readAllBytes(ring.coordinators().get(0).path().resolve("journal/events.journal")))
        .hasSize(JOURNAL_HEADER)
        .startsWith("CSGNJRNL".getBytes(StandardCharsets.US_ASCII));
    try (Stream<Path> beside = Files.list(home.resolve("rings"))) {
      assertThat(beside.map(path -> path.getFileName().toString()))
          .containsExactlyInAnyOrder("true", ".true.lock");
    }
    assertThat(transcript().waitingFor()).isEmpty();
    assertThat(transcript().outcome().orElseThrow().record())
        .isEqualTo(Files.readString(ring.record()));
  }

  @Test
  void aRingWithoutADealerSignsWithBothKeys() throws Exception {
    RingFolder folder = TestRing.withoutDealer(home, new RingPlan("own", 2048, BOTH));

    assertThat(transcript().proven()).filteredOn(one -> one.contains("had no dealer")).hasSize(2);
    try (InstalledRing ring = InstalledRing.open(folder, Engines.best(), Clock.systemUTC())) {
      RingTrial.Report trial = RingTrial.of(ring, Clock.systemUTC());
      assertThat(trial.problems()).isEmpty();
      assertThat(trial.signed()).map(RingTrial.Signed::key).containsExactly("swa", "main");
    }
  }

  private TranscriptCheck.Report transcript() throws IOException {
    try (Stream<Path> kept = Files.list(home.resolve("ceremonies"))) {
      return TranscriptFile.read(kept.findFirst().orElseThrow().resolve("transcript"), true)
          .check();
    }
  }

  /** Otherwise the parties of both ceremonies would share one directory. */
  @Test
  void aRingThatACeremonyMakesIsNotMadeTwice() throws Exception {
    RingFolder ring = RingFolder.of(home, "local");
    Files.createDirectories(ring.ceremony());

    assertThatThrownBy(() -> TestRing.make(home, new RingPlan("local", 2048, BOTH)))
        .isInstanceOf(FileAlreadyExistsException.class)
        .hasMessageContaining("a ceremony is creating the ring");
  }

  @Test
  @Tag("slow")
  void anImportedKeyBecomesMainAndRecordAndTranscriptSaySo() throws Exception {
    RingFolder folder = imports(2048, SigningMode.PARALLEL);

    String record = Files.readString(folder.record());
    Ring ring =
        Ring.pinned(record, Jws.parse(record, RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256());
    Ring.KeySet main = ring.key("main").orElseThrow();
    assertThat(main.modulus()).isEqualTo(InsecureExistingKeys.plain().getModulus());
    assertThat(main.record().imported()).isTrue();
    assertThat(main.record().algorithms()).containsOnlyKeys("parallel");
    assertThat(main.families()).containsOnlyKeys(Family.PLAIN);
    assertThat(ring.swa().record().imported()).isFalse();
    assertThat(transcript().proven()).anyMatch(one -> one.contains("which existed whole before"));
  }

  @Test
  @Tag("slow")
  void aKeyThatIsNotWhatThePlanSaysStopsTheCeremonyAndLeavesNothing() {
    assertThatThrownBy(() -> imports(3072, SigningMode.PARALLEL))
        .isInstanceOf(CeremonyException.class)
        .hasMessageContaining("ceremony:import")
        .hasMessageContaining("2048 bits");
    assertThatThrownBy(() -> imports(2048, SigningMode.SERIAL))
        .hasMessageContaining("needs safe primes");
    assertThat(home.resolve("rings/own")).doesNotExist();
    assertThat(home.resolve("rings")).isDirectoryNotContaining("glob:**making**");
  }

  @Test
  @Tag("slow")
  void anImportedEd25519KeySignsAndIsNeverCalledDealerless() throws Exception {
    Ci.require(Sodium.isUsable(), "libsodium");
    String id = "0123456789ABCDEF";
    RingFolder folder =
        imports(
            256,
            SigningMode.PARALLEL,
            ImportedKey.ofEd25519(new byte[32], Optional.empty(), Optional.of(id)));

    String record = Files.readString(folder.record());
    Ring ring =
        Ring.pinned(record, Jws.parse(record, RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256());
    assertThat(ring.formatVersion()).isEqualTo(6);
    assertThat(MinisignFormat.keyFile(SigningKey.of(ring, ring.key("main").orElseThrow())))
        .contains("public key " + id);
    assertThat(transcript().proven())
        .anyMatch(one -> one.contains("Ed25519, which existed whole before"))
        .noneMatch(one -> one.contains("no dealer"));
    try (InstalledRing installed = InstalledRing.open(folder, Engines.best(), Clock.systemUTC())) {
      assertThat(RingTrial.of(installed, Clock.systemUTC()).signed())
          .map(RingTrial.Signed::key)
          .contains("main");
    }
  }

  private RingFolder imports(int bits, SigningMode mode) throws Exception {
    return imports(bits, mode, ImportedKey.of(InsecureExistingKeys.plain()));
  }

  private RingFolder imports(int bits, SigningMode mode, ImportedKey whole) throws Exception {
    SeatWorker.PrimeSource primes =
        new SeatWorker.PrimeSource() {
          @Override
          public SafePrimes find(String key, int size, SecureRandom random) {
            return InsecureTestPrimes.first();
          }

          @Override
          public ImportedKey read(PlanKey.Existing existing) {
            assertThat(existing.file()).isEqualTo("/own.key");
            return whole;
          }
        };
    LocalPlan.Main main =
        new LocalPlan.Main(bits, List.of(mode), new PlanKey.Existing("/own.key", ""));
    return new ThrowAwayMaking(primes, new ScryptCost(14, 8, 1), line -> {}, Clock.systemUTC())
        .make(home, new RingPlan("own", 2048, BOTH), Optional.of(main));
  }
}
