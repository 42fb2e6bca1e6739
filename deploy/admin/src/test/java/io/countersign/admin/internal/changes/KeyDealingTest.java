package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.FurtherKeysReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each run of the command gets a new {@link KeyDealing}, so only files outlast it. */
class KeyDealingTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final FurtherKey FERRY = FurtherKey.of(MADE.ring(), "ferry", Purposes.DOCUMENT);

  private final Ring ring = MADE.freshRing();
  private final List<Path> announced = new ArrayList<>();
  private final List<String> said = new ArrayList<>();
  private final Path folder;
  private final Path description;
  private int ceremonies;
  private String diesAt = "";

  /** Changes that land during the next ceremony, and that the command learns only by fetching. */
  private final List<RingChange> landing = new ArrayList<>();

  private final List<RingChange> unfetched = new ArrayList<>();
  private int failingCeremonies;

  private static final class Death extends RuntimeException {}

  /** Its transcript holds only the plan. */
  private final class FakeCeremony implements KeyDealing.Ceremony {
    @Override
    public Ring ring() {
      return ring;
    }

    @Override
    public void progress(String line) {
      said.add(line);
    }

    @Override
    public void fetch() {
      unfetched.forEach(change -> MADE.take(ring, change));
      unfetched.clear();
    }

    @Override
    public Plan plan() {
      return FurtherKeysReader.read(description, ring, "0".repeat(32), Instant.now());
    }

    @Override
    public Path run() throws IOException {
      reach("ceremony");
      unfetched.addAll(landing);
      landing.clear();
      if (failingCeremonies-- > 0) {
        throw new IOException("a device refuses the plan");
      }
      Path transcript = folder.resolve("transcript-" + ++ceremonies);
      PrivateFiles.create(transcript, plan().octets());
      return transcript;
    }

    @Override
    public Plan planOf(Path transcript) throws IOException {
      return Plan.read(Files.readAllBytes(transcript));
    }

    /** Gives the transcript's name in place of a record. */
    @Override
    public Outcome outcomeOf(Path transcript) {
      reach("verification");
      return new Outcome(
          transcript.getFileName().toString(),
          MADE.pin(),
          Map.of(),
          List.of(new Outcome.FurtherKey(FERRY.record(), List.of(), List.of(), List.of())));
    }
  }

  KeyDealingTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    description = folder.resolve("keys.conf");
    describe("");
  }

  private void describe(String more) throws IOException {
    PrivateFiles.replace(
        description,
        """
        version = 2, ring = %s, lead = device-1
        keys = [{ name = ferry, purpose = document, bits = 2048, threshold = 2, quorum = 2%s }]
        """
            .formatted(ring.name(), more));
  }

  private void reach(String step) {
    if (diesAt.equals(step)) {
      diesAt = "";
      throw new Death();
    }
  }

  private KeyDealing command() throws IOException {
    return new KeyDealing(
        new FakeCeremony(),
        DealtKeys.of(description, RecordFolder.beside(folder.resolve("record.jws"))));
  }

  /** Returns the name of the transcript whose keys the command goes on with. */
  private String deal() throws IOException, InterruptedException {
    return command()
        .deal(transcript -> {
          reach("announcement");
          announced.add(transcript);
        })
        .record();
  }

  private void add(FurtherKey key) {
    MADE.take(
        ring,
        key.addedTo(MADE, ring, ring.record().cards().keySet(), MADE.identity(TestRing.REQUESTER)));
  }

  @ParameterizedTest
  @CsvSource({"PENDING, 1", "CANNOT_SUCCEED, 1", "REFUSED, 2", "DONE, 2"})
  void theKeysAreKeptOnlyWhileTheirRecordCanStillBeSigned(
      io.countersign.client.Outcome end, int expected) throws Exception {
    deal();
    command().endWith(new ChangeResult(end, 0, "", List.of(), Map.of()));

    assertThat(deal()).isEqualTo("transcript-" + expected);
    assertThat(announced).hasSize(expected);
  }

  @Test
  void onlyTheFirstRunCountsAsGeneratingTheKeys() throws Exception {
    assertThat(command().isRepeated()).isFalse();
    deal();
    assertThat(command().isRepeated()).isTrue();

    add(FERRY);
    command()
        .endWith(new ChangeResult(io.countersign.client.Outcome.DONE, 0, "", List.of(), Map.of()));
    assertThat(command().isRepeated()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ceremony", "announcement", "verification"})
  void aCommandThatDiesAtAnyStepLeavesNoSecondSetOfShares(String step) throws Exception {
    diesAt = step;
    assertThatThrownBy(this::deal).isInstanceOf(Death.class);
    assertThat(command().added()).isEmpty();

    assertThat(deal()).isEqualTo("transcript-1");
    add(FERRY);
    assertThat(command().added()).contains(List.of("ferry"));
  }

  @Test
  void anotherKeyOfTheSameNameIsNotTakenForTheDealtOne() throws Exception {
    deal();
    assertThat(command().added()).isEmpty();
    add(FurtherKey.of(ring, "ferry", Purposes.DOCUMENT));

    assertThat(command().added()).isEmpty();
  }

  @Test
  void anotherDescriptionGetsOtherKeysAndTheFirstKeepsItsOwn() throws Exception {
    deal();
    describe(", devices = [device-1, device-2]");
    assertThat(deal()).isEqualTo("transcript-2");

    describe("");
    assertThat(deal()).isEqualTo("transcript-1");
  }

  @Test
  void keysWhoseTranscriptIsLostAreDealtAgain() throws Exception {
    deal();
    Files.delete(announced.get(0));

    assertThat(deal()).isEqualTo("transcript-2");
  }

  @Test
  void keysAreDealtAgainOnceIfOneOfTheirDevicesHasLeft() throws Exception {
    deal();
    MADE.take(ring, RingChange.of(ring).revoke("device-3"));

    assertThat(deal()).isEqualTo("transcript-2");
    assertThat(deal()).isEqualTo("transcript-2");
    assertThat(said).singleElement().asString().contains("devices have changed");
  }

  @Test
  void aRecordThatLeavesTheirDevicesAloneKeepsTheKeys() throws Exception {
    describe(", devices = [device-1, device-2]");
    deal();
    MADE.take(ring, RingChange.of(ring).revoke("device-3"));

    assertThat(deal()).isEqualTo("transcript-1");
  }

  @Test
  void aCeremonyThatARecordBreaksIsRunAgain() throws Exception {
    landing.add(RingChange.of(ring).revoke("device-3"));
    failingCeremonies = 1;

    assertThat(deal()).isEqualTo("transcript-1");
    assertThat(said).singleElement().asString().contains("ring has changed");
  }

  @Test
  void aCeremonyThatFailsByItselfIsNot() {
    failingCeremonies = 1;

    assertThatThrownBy(this::deal).hasMessage("a device refuses the plan");
  }

  @Test
  void keysAreDealtAgainIfOneOfTheirDevicesLeftDuringTheCeremony() throws Exception {
    landing.add(RingChange.of(ring).revoke("device-3"));

    assertThat(deal()).isEqualTo("transcript-2");
    assertThat(ring.revokes("device-3")).isTrue();
  }
}
