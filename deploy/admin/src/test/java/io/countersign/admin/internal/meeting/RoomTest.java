package io.countersign.admin.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.Laptop;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RoomTest {
  private static final Instant NOW = Instant.parse("2031-04-07T12:00:00Z");

  private long nanos;
  private final Room room = new Room(Laptop.of("ada"), InstantSource.fixed(NOW), () -> nanos);

  private void hear(
      String holder, long secondsAhead, Greeting.Stage stage, Map<Long, String> records) {
    room.hearAnswer(greeting(holder, secondsAhead, stage, records, List.of()), NOW.toEpochMilli());
  }

  private static GreetingLink.Received greeting(
      String holder,
      long secondsAhead,
      Greeting.Stage stage,
      Map<Long, String> records,
      List<String> attendees) {
    long time = NOW.plusSeconds(secondsAhead).toEpochMilli();
    return new GreetingLink.Received(
        Laptop.of(holder),
        "192.0.2." + holder.length(),
        new Greeting(stage, time, 0, records, List.of(), attendees, Map.of()));
  }

  private void hear(String holder, long secondsAhead) {
    hear(holder, secondsAhead, Greeting.Stage.GATHERING, Map.of());
  }

  private List<String> ready() {
    return room.ready().stream().map(guest -> guest.laptop().holder()).toList();
  }

  @Test
  void aLaptopCountsOnlyWhileItsClockAgrees() {
    hear("bo", 30);
    hear("dora", -31);
    assertThat(ready()).containsExactly("bo");
    assertThat(room.hosts())
        .isEqualTo("127.0.0.1 ada-laptop.invalid\n192.0.2.2 bo-laptop.invalid\n");

    hear("dora", 0);
    assertThat(ready()).containsExactly("bo", "dora");
    assertThat(room.clockProblems()).isEmpty();
  }

  @Test
  void theOddClockIsNamedWithItsDirection() {
    hear("bo", 0);
    hear("dora", -600);

    assertThat(room.clockProblems())
        .singleElement()
        .asString()
        .startsWith("the clock of dora-laptop is about 10 minutes behind");
  }

  @Test
  void anOutvotedLaptopBlamesItself() {
    hear("bo", -600);
    assertThat(room.clockProblems())
        .singleElement()
        .asString()
        .startsWith("the clock of bo-laptop");

    hear("dora", -605);
    assertThat(room.clockProblems())
        .singleElement()
        .asString()
        .startsWith("the clock of THIS laptop is about 10 minutes ahead");
  }

  @Test
  void greetingsThatWaitedBehindAClosedLidBlameNoClock() {
    hear("bo", 0);
    hear("dora", 0);

    room.hearCall(greeting("bo", -600, Greeting.Stage.OPEN, Map.of(), List.of()));
    room.hearAnswer(
        greeting("dora", -600, Greeting.Stage.OPEN, Map.of(), List.of()),
        NOW.minusSeconds(600).toEpochMilli());

    assertThat(room.clockProblems()).isEmpty();
    assertThat(ready()).containsExactly("bo", "dora");
  }

  @Test
  void aCallShowsAClockThatIsAhead() {
    room.hearCall(greeting("bo", 600, Greeting.Stage.GATHERING, Map.of(), List.of()));

    assertThat(room.clockProblems()).singleElement().asString().contains("10 minutes ahead");
  }

  @Test
  void remembersWhoTookPartAndWhomTheyNamed() {
    room.hearCall(greeting("bo", 0, Greeting.Stage.OPEN, Map.of(), List.of("cy-laptop")));
    room.hearCall(greeting("dora", 0, Greeting.Stage.CLOSED, Map.of(), List.of("eve-laptop")));
    nanos += Room.SILENCE.toNanos();

    assertThat(room.hasSeenOpen(Laptop.of("bo"))).isTrue();
    assertThat(room.wasToldOf(Laptop.of("cy"))).isTrue();
    // Dora is still closing an earlier meeting.
    assertThat(room.hasSeenOpen(Laptop.of("dora"))).isFalse();
    assertThat(room.wasToldOf(Laptop.of("eve"))).isFalse();
  }

  @Test
  void itsOwnGreetingAndALeavingLaptopMakeNoMajority() {
    hear("ada", 0);
    hear("bo", 0, Greeting.Stage.CLOSED, Map.of());

    assertThat(ready()).isEmpty();
  }

  @Test
  void aSilentLaptopIsGoneButKeepsItsAddress() {
    hear("bo", 0);
    nanos += Room.SILENCE.toNanos();

    assertThat(room.present()).isEmpty();
    assertThat(room.hosts()).contains("bo-laptop.invalid");
  }

  @Test
  void aCallDoesNotDisplaceTheRecordsOfAnAnswer() {
    hear("bo", 0, Greeting.Stage.OPEN, Map.of(1L, "record"));
    hear("bo", 0);

    assertThat(room.present().get(0).greeting().laterRecords()).containsEntry(1L, "record");
  }
}
