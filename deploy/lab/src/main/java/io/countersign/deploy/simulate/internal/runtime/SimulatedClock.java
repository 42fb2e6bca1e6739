package io.countersign.deploy.simulate.internal.runtime;

import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.time.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The clocks of one simulated machine. The wall clock can be shifted; the others advance steadily.
 */
public final class SimulatedClock extends NodeClock {
  private static final Instant BEGIN = Instant.parse("2026-06-01T08:00:00Z");

  /** Each machine's uptime when the simulation starts. */
  private static final Duration UPTIME = Duration.ofHours(3);

  private final Timeline timeline;
  private Duration off = Duration.ZERO;
  private Duration booted = UPTIME.negated();
  private int boots = 1;

  public SimulatedClock(Timeline timeline) {
    this.timeline = timeline;
  }

  /** Returns the true wall-clock time at a point on the timeline. */
  public static Instant rightAt(Duration now) {
    return BEGIN.plus(now);
  }

  /** Sets the wall clock's offset from the true time. */
  public void set(Duration wrongBy) {
    off = wrongBy;
  }

  /** Simulates a reboot. */
  public void boot() {
    moveToHost(Duration.ZERO);
  }

  /** Switches to the clocks of another machine with the given uptime. */
  public void moveToHost(Duration uptime) {
    booted = timeline.now().minus(uptime);
    boots++;
  }

  public Reading reading() {
    return new Reading(timeline.now().minus(booted), "boot-" + boots, instant());
  }

  @Override
  public long nanoTime() {
    return timeline.now().minus(booted).toNanos();
  }

  @Override
  public Instant instant() {
    return rightAt(timeline.now()).plus(off);
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public SimulatedClock withZone(ZoneId zone) {
    return this;
  }
}
