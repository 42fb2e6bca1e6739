package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.ShareVault;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.RingBefore;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.Transcript;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.internal.Vaults;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ceremony that adds a key to an existing ring. */
class FurtherKeysIT {
  @TempDir Path folder;

  @Test
  void devicesGetSharesOfAKeyThatTheRingsRecordHasNotYet() throws IOException {
    Simulation run = new Simulation(Fixture.further(), folder, 5).run();

    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    Outcome outcome = run.seat("amber").installed().orElseThrow();
    assertThat(outcome.record()).isEmpty();
    assertThat(outcome.certificates()).isEmpty();
    Outcome.FurtherKey key = outcome.further().get(0);
    assertThat(key.record().name()).isEqualTo("release");
    assertThat(key.agents()).hasSize(6);
    PublicRecord record = key.families().get(0).toRecord();
    for (String device : Fixture.DEVICES) {
      SeatWorker.Places places = run.seat(device).places();
      assertThat(ShareVault.has(places.shares(), "release", record)).isTrue();
      assertThat(places.secrets()).doesNotExist();
    }
    Path shares = run.seat("amber").places().shares();
    try (Stream<Path> files = Files.list(shares)) {
      Path share =
          files.filter(file -> file.getFileName().toString().startsWith("rel")).toList().get(0);
      byte[] another = Files.readAllBytes(share);
      another[another.length / 4] ^= 1;
      Files.write(share, another);
    }
    assertThat(ShareVault.has(shares, "release", record)).isFalse();
    TranscriptCheck.Report report = TranscriptCheck.check(run.plan, run.lines);
    Outcome.FurtherKey held = report.outcome().orElseThrow().further().get(0);
    assertThat(held.record()).isEqualTo(key.record());
    assertThat(held.holders()).hasSize(held.record().devices().size());
    assertThat(report.waitingFor()).isEmpty();
    assertThat(report.proven())
        .anyMatch(one -> one.startsWith("birch dealt release"))
        .anyMatch(one -> one.contains("further keys for ring test after its record 3"))
        .noneMatch(one -> one.contains("the swa key signed"));
  }

  @Test
  void furtherSharesJoinTheVaultThatTheDeviceHas() throws IOException {
    Simulation first = new Simulation(Fixture.further(), folder.resolve("first"), 5).run();
    Path earlier = Files.createDirectories(folder.resolve("second/amber")).resolve("earlier");
    Files.move(first.seat("amber").places().shares(), earlier);

    Simulation second = new Simulation(Fixture.further(), folder.resolve("second"), 5).run();

    assertThat(second.finished()).as(second.waitingFor()).isTrue();
    assertThat(Vaults.of(second.seat("amber").places().shares(), ""))
        .hasSize(1)
        .isEqualTo(Vaults.of(earlier, ""));
    assertThat(Vaults.of(second.seat("birch").places().shares(), ""))
        .isNotEqualTo(Vaults.of(first.seat("birch").places().shares(), ""));
  }

  /** The device may still send a correct message, and it is too late for an objection. */
  @Test
  void aDeviceThatSignsSomethingElseForItsSharesIsNotHeard() {
    Simulation run = new Simulation(Fixture.further(), folder, 8).run();
    List<Said> all = new ArrayList<>();
    Transcript transcript = Transcript.of(run.plan);
    for (String line : run.lines) {
      Transcript.Next next = transcript.read(line);
      all.add(Said.read(next.text()));
      transcript = next.with();
    }
    int last = all.size() - 2;
    Said good = all.get(last);
    CeremonyMessage.Installed said = (CeremonyMessage.Installed) good.message();
    IdentitySigner device = Fixture.keys(good.from()).identity();
    CeremonyMessage wrong =
        new CeremonyMessage.Installed(
            said.v(),
            said.ceremony(),
            said.from(),
            said.roster(),
            said.record(),
            List.of(Octets.of(device.sign(new byte[1])).hex()));
    TableCore table = new TableCore(Board.of(run.plan), run.administrator, Optional.empty());
    TableState waiting = table.begin(run.lines.subList(0, last)).state();

    TableStep refused = table.step(waiting, new TableInput.Heard(Said.say(wrong, device).text()));

    assertThat(refused.state()).isSameAs(waiting);
    assertThat(refused.effects())
        .singleElement()
        .isInstanceOfSatisfying(
            TableEffect.Refuse.class,
            refuse -> assertThat(refuse.fault().who()).isEqualTo(good.from()));
    TableStep finished = table.step(waiting, new TableInput.Heard(good.text()));
    assertThat(finished.effects()).hasAtLeastOneElementOfType(TableEffect.Finish.class);
    // Otherwise one device could keep the ring from ever adding a key.
    TableInput abort = new TableInput.Abort("it is silent");
    assertThat(table.step(waiting, abort).effects())
        .singleElement()
        .isInstanceOf(TableEffect.Stop.class);
    assertThat(table.step(finished.state(), abort).effects())
        .singleElement()
        .isInstanceOf(TableEffect.Refuse.class);
  }

  @Test
  @Tag("slow")
  void finishesThoughPartiesDieAndMessagesAreLost() {
    Simulation run = new Simulation(Fixture.further(), folder, 6);
    Random fate = new Random(6);
    run.trouble = 0.3;
    run.dies = (party, step) -> fate.nextInt(3) == 0;

    run.run();

    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    assertThat(run.seats.values().stream().map(seat -> seat.installed().orElseThrow()).distinct())
        .hasSize(1);
  }

  /** A party whose key differs from the configuration record is rejected, whatever it signs. */
  @Test
  void aDeviceWithOtherKeysThanTheRecordHasGetsNoSeat() {
    Simulation run = new Simulation(Fixture.further(), folder, 7);
    String other = HexFormat.of().formatHex(Fixture.keys("hub").agreement());
    run.hellos.put(
        "cobalt",
        h ->
            new CeremonyMessage.Hello(
                h.v(),
                h.ceremony(),
                h.from(),
                h.role(),
                h.address(),
                h.identity(),
                other,
                h.tls(),
                h.software(),
                h.cards(),
                h.ceremonyKey(),
                h.commitment(),
                h.made()));

    run.run();

    assertThat(run.finished()).isFalse();
    assertThat(run.waitingFor()).isEqualTo("hello of cobalt");
  }

  @Test
  void aPlanNamesOnlyWhomTheRingHasAndNoKeyThatIsTaken() {
    Plan good = Fixture.further();
    RingBefore ring = good.before();
    refused(
        "has a key release already",
        new RingBefore(3, ring.hash(), ring.devices(), ring.agents(), List.of("swa", "release")));
    refused(
        "cobalt is not a current device of the ring",
        new RingBefore(3, ring.hash(), ring.devices().subList(0, 2), ring.agents(), ring.keys()));
    refused(
        "amber-anna is not a current agent",
        new RingBefore(
            3, ring.hash(), ring.devices(), ring.agents().subList(1, 6), List.of("swa")));
    RingRecord.PartyEntry first = ring.devices().get(0);
    RingRecord.PartyEntry revoked =
        new RingRecord.PartyEntry(
            first.name(),
            first.role(),
            first.address(),
            first.identity(),
            first.agreement(),
            first.tls(),
            "",
            true);
    refused(
        "amber is not a current device of the ring",
        new RingBefore(
            3,
            ring.hash(),
            List.of(revoked, ring.devices().get(1), ring.devices().get(2)),
            ring.agents(),
            ring.keys()));
    assertThatThrownBy(() -> good.rehearsed(good.nonce())).hasMessageContaining("rehearsed");
  }

  private static void refused(String words, RingBefore ring) {
    Plan p = Fixture.further();
    assertThatThrownBy(() ->
            new Plan(
                p.v(),
                p.ring(),
                p.nonce(),
                p.issued(),
                p.notAfter(),
                p.lead(),
                p.seats(),
                p.agents(),
                p.keys(),
                p.guard(),
                p.manufacturers(),
                ring,
                PlanAccess.NONE))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(words);
  }
}
