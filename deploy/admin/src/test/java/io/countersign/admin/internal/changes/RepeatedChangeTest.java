package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that is run again, days later, finds the record that it began. */
class RepeatedChangeTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private final Instant today = Instant.now();
  private final Instant later = today.plus(Duration.ofDays(2));
  private final Path folder;
  private final Drafts drafts;

  RepeatedChangeTest(@TempDir Path folder) {
    this.folder = folder;
    this.drafts = new Drafts(folder, Clock.fixed(later, ZoneOffset.UTC));
  }

  private static Instant end(Instant day) {
    return day.plus(Duration.ofDays(5000)).truncatedTo(ChronoUnit.DAYS);
  }

  private Configuration join(String enrolment, Instant day) {
    Enrolment card = Enrolment.verified(enrolment);
    return RingChange.of(ring)
        .put(
            new RingRecord.AgentEntry(
                card.name(),
                "device-1",
                "",
                card.userKey(),
                end(day).getEpochSecond(),
                false,
                List.of(TestRing.MAIN)))
        .policy(policy -> policy.with(new AccessPolicy.Person(card.name(), "", "", enrolment)))
        .configuration(day);
  }

  private RingChange extend(Instant day) {
    return RingChange.of(ring).extend(ring.record().agents().get(0).name(), end(day));
  }

  @Test
  void evenAfterAnotherChangeWasBegun() throws IOException {
    String ada = people.enrol("ada");
    Configuration first = join(ada, today);
    drafts.keep(ring, first, 0);
    Configuration other = join(people.enrol("bo"), today.plusSeconds(5));
    assertThat(drafts.begun(ring, other)).isEmpty();
    drafts.keep(ring, other, 0);

    assertThat(drafts.begun(ring, join(ada, later))).contains(first);
  }

  @Test
  void aDraftOfAnEarlierBuildIsAPlainRecord() throws IOException {
    RingRecord stored = extend(today).record(today);
    Files.write(folder.resolve("begun.json"), Json.write(stored));

    assertThat(drafts.begun(ring, extend(later).configuration(later)).map(Configuration::record))
        .contains(stored);
  }

  @Test
  void anExtensionThatWasAppliedMeanwhileIsNotRequestedAgain() throws IOException {
    drafts.keep(ring, extend(today).configuration(today), 0);
    assertThat(drafts.isFinished(ring, extend(later).configuration(later))).isFalse();
    MADE.take(ring, extend(today));

    assertThat(drafts.isFinished(ring, extend(later).configuration(later))).isTrue();
    assertThat(
            drafts.isFinished(ring, extend(later.plus(Duration.ofDays(30))).configuration(later)))
        .isFalse();
  }

  @Test
  void peopleGetDaysToApprove() {
    ChangeSettings plain = ChangeSettings.waiting(Duration.ofMinutes(5));
    assertThat(plain.validity(ring)).isEqualTo(Duration.ofHours(1));
    Configuration before = ring.configuration();
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));

    assertThat(plain.validity(ring)).isEqualTo(Duration.ofDays(4));
    assertThatThrownBy(() ->
            new ChangeSettings(Duration.ZERO, Optional.of(Duration.ofDays(8)), false, false, "")
                .validity(ring))
        .hasMessageContaining("7d");
    assertThat(ChangeSummary.lines(List.of(), before, ring.configuration(), diff -> diff))
        .anyMatch(line -> line.startsWith("Afterwards, for key main"));
  }

  @Test
  void anAppliedDraftIsToldFromOneThatWasOvertaken() throws IOException {
    drafts.keep(ring, extend(today).configuration(today), 0);
    Configuration other = RingChange.of(ring).revoke("device-3").configuration(today);

    assertThat(drafts.includes(ring, other)).isFalse();
    MADE.take(ring, extend(today));
    assertThat(drafts.includes(ring, ring.configuration())).isTrue();
  }

  @Test
  void aDealtKeyIsNotAddedOnceOneOfItsDevicesHasLeft() {
    KeyRecord dealt = ring.key(TestRing.MAIN).orElseThrow().record();
    KeyDealing.requireStaying(dealt, ring);

    MADE.take(ring, RingChange.of(ring).revoke("device-3"));

    assertThatThrownBy(() -> KeyDealing.requireStaying(dealt, ring))
        .hasMessageContaining("device-3");
  }
}
