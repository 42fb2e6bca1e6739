package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A clock that moves only while the code under test sleeps, and runs a script of events. */
public final class FakeTicker implements Ticker {
  private static final Duration LONGEST = Duration.ofHours(1);

  /** Something that happens during a sleep. */
  public interface Event {
    void happen() throws IOException, InterruptedException;
  }

  private final TreeMap<Duration, List<Event>> script = new TreeMap<>();
  private Duration now = Duration.ZERO;

  /** Schedules an event, in seconds from now. */
  public void in(int seconds, Event event) {
    script.computeIfAbsent(now.plusSeconds(seconds), _ -> new ArrayList<>()).add(event);
  }

  /** Ends the code under test, as if its process were killed. */
  public void interruptIn(int seconds) {
    in(
        seconds,
        () -> {
          throw new InterruptedException();
        });
  }

  public long seconds() {
    return now.toSeconds();
  }

  @Override
  public long nanoTime() {
    return now.toNanos();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    now = now.plus(time);
    assertThat(now).as("the time that was waited").isLessThan(LONGEST);
    while (!script.isEmpty() && script.firstKey().compareTo(now) <= 0) {
      for (Event event : script.pollFirstEntry().getValue()) {
        try {
          event.happen();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }
}
