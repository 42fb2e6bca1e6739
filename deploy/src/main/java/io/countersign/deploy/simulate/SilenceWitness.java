package io.countersign.deploy.simulate;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Knows when each device was really last heard by enough heartbeat sources, whatever its processes
 * believe: without that it neither acts nor keeps its shares for longer than its policy says, and
 * with it it keeps them (I5).
 */
final class SilenceWitness {
  /** What clocks and delays may hide, and the pause between two looks of a guard. */
  private static final Duration SLACK = Duration.ofSeconds(4);

  /** A wall clock that is ahead by so much makes beats look older by as much. */
  private static final Duration WRONG_CLOCK = Duration.ofSeconds(8);

  /** A guard that begins needs a moment. */
  private static final Duration BEGINNING = Duration.ofSeconds(2);

  /** A guard looks more often. */
  private static final Duration JUST_NOW = Duration.ofSeconds(1);

  private final Trace trace;
  private final Timeline timeline;
  private final KnownRing known;
  private final Map<String, Map<String, Duration>> heard = new HashMap<>();
  private final Map<String, Duration> upSince = new HashMap<>();
  private final Map<String, Duration> erasedAfter = new HashMap<>();
  private final Map<String, Ended> ended = new HashMap<>();

  /**
   * A silence that a beat ended.
   *
   * @param lastOfALife whether the process ended before it heard another: its mark may not know of
   *     it
   */
  private record Ended(Duration silence, Duration at, boolean lastOfALife) {}

  SilenceWitness(Trace trace, Timeline timeline, KnownRing known) {
    this.trace = trace;
    this.timeline = timeline;
    this.known = known;
  }

  void beats(String device, String source, Duration issued) {
    Duration before = silence(device);
    heard
        .computeIfAbsent(device, name -> new HashMap<>())
        .merge(source, issued, (a, b) -> a.compareTo(b) > 0 ? a : b);
    if (silence(device).compareTo(before) < 0) {
      ended.put(device, new Ended(before, timeline.now(), /* lastOfALife= */ false));
    }
  }

  /** A device's process begins. */
  void begins(String device) {
    ended.computeIfPresent(
        device, (name, last) -> new Ended(last.silence(), last.at(), /* lastOfALife= */ true));
  }

  private HeartbeatPolicy policy(String device) {
    return known.ring().guard(device).orElseThrow().heartbeat();
  }

  private Duration silence(String device) {
    Duration last =
        heard.getOrDefault(device, Map.of()).values().stream()
            .sorted(Comparator.reverseOrder())
            .skip(policy(device).need() - 1)
            .findFirst()
            .orElse(Duration.ZERO);
    return timeline.now().minus(last);
  }

  /** A device lets something go that it made with its share or vouches for. */
  void acts(String device) {
    Duration silence = silence(device);
    if (silence.compareTo(policy(device).disarmAfter().plus(SLACK)) > 0) {
      trace.broken("I5", device, "acts after " + silence + " without its heartbeat");
    }
  }

  /**
   * A device destroys its shares now. What it hears later changes nothing, nor does a beat that
   * came too late and just before, or was lost with its process.
   */
  void destroys(String device) {
    Duration silence = silence(device);
    Ended last = ended.get(device);
    if (last != null) {
      Duration since = timeline.now().minus(last.at());
      if (last.lastOfALife()) {
        silence = last.silence().plus(since);
      } else if (since.compareTo(JUST_NOW) < 0) {
        silence = last.silence();
      }
    }
    erasedAfter.putIfAbsent(device, silence);
  }

  /** To be called every second or so. */
  void look(DeviceNode device) {
    String name = device.name();
    if (device.isErased()) {
      Duration silence = erasedAfter.computeIfAbsent(name, n -> silence(n));
      if (silence.compareTo(policy(name).eraseAfter().minus(SLACK).minus(WRONG_CLOCK)) < 0) {
        trace.broken("I5", name, "is erased after " + silence + " without its heartbeat");
      }
      return;
    }
    if (!device.isGuarded()) {
      upSince.remove(name);
      return;
    }
    Duration up = timeline.now().minus(upSince.computeIfAbsent(name, n -> timeline.now()));
    Duration silence = silence(name);
    if (up.compareTo(BEGINNING) > 0
        && silence.compareTo(policy(name).eraseAfter().plus(SLACK)) > 0) {
      trace.broken("I5", name, "has its shares after " + silence + " without its heartbeat");
    }
  }
}
