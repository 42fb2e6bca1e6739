package io.countersign.deploy.simulate;

import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.time.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** The clocks of one simulated machine: the wall clock may be set, the others go on evenly. */
final class SimulatedClock extends NodeClock {
  private static final Instant BEGIN = Instant.parse("2026-06-01T08:00:00Z");

  /** A machine has run for a while when the simulation begins. */
  private static final Duration UPTIME = Duration.ofHours(3);

  private final Timeline timeline;
  private Duration off = Duration.ZERO;
  private Duration booted = UPTIME.negated();
  private int boots = 1;

  SimulatedClock(Timeline timeline) {
    this.timeline = timeline;
  }

  /** The time that all clocks would show if none were wrong. */
  static Instant rightAt(Duration now) {
    return BEGIN.plus(now);
  }

  /** Sets the wall clock so far from the right time. */
  void set(Duration wrongBy) {
    off = wrongBy;
  }

  /** The machine was switched off and on. */
  void boot() {
    moveToHost(Duration.ZERO);
  }

  /** From now on these are the clocks of another machine, which has been up for so long. */
  void moveToHost(Duration uptime) {
    booted = timeline.now().minus(uptime);
    boots++;
  }

  Reading reading() {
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
