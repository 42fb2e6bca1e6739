package io.countersign.deploy.web.internal;

import io.countersign.web.internal.Origin;
import java.net.InetAddress;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;

/** Limits the calls of each address per second. Thread-safe. */
public final class CallRate {
  static final int PER_SECOND = 100;

  private final int perSecond;
  private final Clock clock;
  private final Map<String, Integer> calls = new HashMap<>();
  private long second;

  CallRate(Clock clock) {
    this(PER_SECOND, clock);
  }

  public CallRate(int perSecond, Clock clock) {
    this.perSecond = perSecond;
    this.clock = clock;
  }

  public synchronized boolean admits(InetAddress caller) {
    long now = clock.instant().getEpochSecond();
    if (now != second) {
      second = now;
      calls.clear();
    }
    return calls.merge(Origin.of(caller, false).network(), 1, Integer::sum) <= perSecond;
  }
}
