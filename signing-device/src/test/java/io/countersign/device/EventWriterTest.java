package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.core.HopCheck;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.ledger.DeviceEvent.HandedOut;
import io.countersign.device.internal.ledger.DeviceEvent.HopAnswered;
import io.countersign.device.internal.ledger.DeviceEvent.HopStarted;
import io.countersign.device.internal.ledger.DeviceEvent.Proved;
import io.countersign.device.internal.ledger.DeviceEvent.Voted;
import io.countersign.device.internal.log.EventReader;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EventWriterTest {
  private static final TestAttempt ATTEMPT = TestAttempt.serial(7, 1, 2, 4);
  private static final Octets ID = ATTEMPT.request().id();

  static Stream<Act> acts() {
    return Stream.of(
        new Voted(
            ATTEMPT.request(),
            Bench.approvals(ATTEMPT.request(), 1),
            ATTEMPT.plan(),
            ATTEMPT.header().hash(),
            1,
            ATTEMPT.vote(1).signature(),
            0,
            Bench.NOW,
            Optional.empty()),
        new Voted(
            ATTEMPT.request(),
            Bench.approvals(ATTEMPT.request(), 1),
            ATTEMPT.plan(),
            ATTEMPT.header().hash(),
            1,
            ATTEMPT.vote(1).signature(),
            3,
            Bench.NOW,
            Optional.empty()),
        new HandedOut(ID, 7, ATTEMPT.header().hash(), ATTEMPT.votes(), List.of()),
        new HopStarted(
            ID, 7, ATTEMPT.header().hash(), 3, HopCheck.digest(List.of()), ATTEMPT.votes()),
        new HopAnswered(ID, 7, new Hop(4, octets(256), octets(336), octets(64))),
        new DeviceEvent.Vetoed(ATTEMPT.request(), "ada", "a.b.c"),
        new Proved(ID, 7, octets(336)));
  }

  @ParameterizedTest
  @MethodSource("acts")
  void readsAnActAsItWasWritten(Act act) {
    assertThat(EventReader.read(record(EventWriter.entry(act)))).contains(act);
  }

  static Stream<DeviceEvent> notices() {
    return Stream.of(
        new DeviceEvent.Refused(
            Octets.EMPTY, 0, "x", "prepare", Refusal.of(Code.BAD_REQUEST, "message:form", "no")),
        new DeviceEvent.Started("java", false, List.of(), List.of(), ID),
        new DeviceEvent.HeadSeen(
            new HeadWitness.Finding(LogEntry.of(HeadWitness.WITNESS, Map.of()), false, "seen")),
        new DeviceEvent.BadMessage("wire:type", "no"),
        new DeviceEvent.SenderLockedOut(new LockedOut("coordinator", 1, 1000)),
        new DeviceEvent.RecordTaken(1, ID),
        new DeviceEvent.Omitted(Map.of("wire:type", 3L)));
  }

  @ParameterizedTest
  @MethodSource("notices")
  void passesNoticesOver(DeviceEvent notice) {
    assertThat(EventReader.read(record(EventWriter.entry(notice)))).isEmpty();
  }

  @Test
  void knowsEveryKindOfNotice() {
    assertThat(notices().map(DeviceEvent::getClass))
        .as("a device that cannot read its own log does not start again")
        .containsAll(
            Stream.of(DeviceEvent.class.getPermittedSubclasses())
                .filter(type -> !type.equals(Act.class))
                .map(type -> type.asSubclass(DeviceEvent.class))
                .toList());
    assertThat(EventReader.read(record(LogEntry.of("node-stopped", Map.of())))).isEmpty();
  }

  @Test
  void refusesToForgetAnActOfALaterVersion() {
    LogRecord later = record(LogEntry.of("erase", ID.hex(), Map.of("attempt", 1)));

    assertThatThrownBy(() -> EventReader.read(later))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("record 1")
        .hasMessageContaining("erase");
  }

  @Test
  void refusesAVoteThatIsNotForItsRequest() {
    Act vote = acts().findFirst().orElseThrow();
    LogEntry entry = EventWriter.entry(vote);
    LogRecord moved = record(LogEntry.of("vote", "ab".repeat(32), entry.body()));

    assertThatThrownBy(() -> EventReader.read(moved)).hasMessageContaining("its request has id");
  }

  @Test
  void refusesARecordThatLacksAField() {
    LogRecord bare = record(LogEntry.of("proof", ID.hex(), Map.of("attempt", 1)));

    assertThatThrownBy(() -> EventReader.read(bare)).hasMessageContaining("proof");
  }

  private static Octets octets(int length) {
    byte[] octets = new byte[length];
    octets[0] = 5;
    return Octets.of(octets);
  }

  private static LogRecord record(LogEntry entry) {
    return new LogRecord(1, Bench.NOW, "0".repeat(64), entry.kind(), entry.request(), entry.body());
  }
}
