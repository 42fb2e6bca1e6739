package io.countersign.coordinator.internal.notice;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.Rings;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AnnouncerTest implements ApprovalListener {
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  /** Valid for an hour. */
  private final AnnouncedRequest request =
      new AnnouncedRequest(
          Rings.SMALL.ring(),
          Rings.SMALL.adminRequest(new byte[] {1}, START),
          Optional.empty(),
          CompletableFuture::new);

  private Announcer announcer = new Announcer(this);

  @Test
  void namesEachPersonWhenTheyBecomeWanted() throws InterruptedException {
    announcer = new Announcer(new QueuedListener(this));

    announcer.ended(() -> request, "nobody was told", "");
    wants(0, "ada", "bo");
    wants(0, "bo");
    wants(0, "ada", "bo");
    announcer.ended(() -> request, "signed", "");

    for (String expected : List.of("0 [ada, bo]", "0 [ada] new", "signed")) {
      assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo(expected);
    }
    assertThat(announcer.nextReminder()).isEmpty();
  }

  @Test
  void remindsThoseStillNeededWhenHalfAndATenthOfTheTimeIsLeft() {
    wants(0, "ada", "bo", "cy");
    wants(29, "bo", "cy");
    assertThat(announcer.nextReminder()).contains(minute(30));
    wants(30, "bo", "cy");
    wants(20, "bo", "cy"); // The clock was set back.
    wants(53, "bo", "cy");
    assertThat(announcer.nextReminder()).contains(minute(54));
    wants(54, "cy");
    wants(59, "cy");

    assertThat(calls).containsExactly("0 [ada, bo, cy]", "1 [bo, cy]", "2 [cy]");
    assertThat(announcer.nextReminder()).isEmpty();
  }

  @Test
  void sendsOnlyTheLastOverdueReminderAfterATakeover() {
    wants(55, "bo");
    wants(55, "bo", "delegate");
    wants(58, "ada", "bo", "delegate");

    assertThat(calls).containsExactly("2 [bo]", "2 [delegate]", "0 [ada] new");
  }

  @Test
  void remindsNobodyWhileOnlyDevicesAreMissing() {
    wants(0, "ada");
    wants(31);

    assertThat(calls).containsExactly("0 [ada]");
    assertThat(announcer.nextReminder()).isEmpty();
  }

  @Test
  void aRefusalReachesThoseWhoAreNoLongerNeededToo() {
    wants(0, "ada", "bo");
    wants(1, "bo");
    announcer.refused(
        request, new AnnouncedRefusal("bo", "no", Set.of("bo"), "refused"), Set.of("cy"));
    assertThat(calls).containsExactly("0 [ada, bo]", "bo refused [ada, bo, cy]");
  }

  private void wants(int minute, String... people) {
    Map<String, String> inPerson = new HashMap<>();
    List.of(people).forEach(name -> inPerson.put(name, name));
    announcer.wants(() -> request, inPerson, START.getEpochSecond(), minute(minute));
  }

  private static Instant minute(int minute) {
    return START.plus(Duration.ofMinutes(minute));
  }

  @Override
  public void waiting(AnnouncedRequest request, Announcement call) {
    calls.add(call.reminder() + " " + call.people().keySet() + (call.mayBeRepeat() ? "" : " new"));
  }

  @Override
  public void refused(AnnouncedRequest request, AnnouncedRefusal refusal, Set<String> people) {
    calls.add(refusal.by() + " refused " + new TreeSet<>(people));
  }

  @Override
  public void ended(AnnouncedRequest request, String state, String reason) {
    calls.add(state);
  }
}
