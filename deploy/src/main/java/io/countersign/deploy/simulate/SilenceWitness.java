package io.countersign.deploy.simulate;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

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

  private static final BinaryOperator<Duration> LONGER =
      BinaryOperator.maxBy(Comparator.naturalOrder());

  private final Trace trace;
  private final Timeline timeline;
  private final KnownRing known;
  private final Map<String, Map<String, Duration>> heard = new HashMap<>();
  private final Map<String, Duration> upSince = new HashMap<>();
  private final Map<String, Duration> erasedAfter = new HashMap<>();

  /** The silences that a device's last beat and those just before it ended. */
  private final Map<String, List<Ended>> ended = new HashMap<>();

  /**
   * Since when a device may believe that it heard nothing, as its mark is older than its last
   * beats.
   */
  private final Map<String, Duration> markedSince = new HashMap<>();

  /**
   * The first silence that ended in a device's life, until it arms: its sources may yet confirm it.
   */
  private final Map<String, Duration> doubted = new HashMap<>();

  /** When each source was first heard since then. */
  private final Map<String, Map<String, Duration>> told = new HashMap<>();

  /** A silence that a beat ended. */
  private record Ended(Duration since, Duration at) {}

  SilenceWitness(Trace trace, Timeline timeline, KnownRing known) {
    this.trace = trace;
    this.timeline = timeline;
    this.known = known;
  }

  void beats(String device, String source, Duration issued) {
    Duration before = silence(device);
    heard.computeIfAbsent(device, name -> new HashMap<>()).merge(source, issued, LONGER);
    if (silence(device).compareTo(before) < 0) {
      Duration now = timeline.now();
      List<Ended> lately = ended.computeIfAbsent(device, name -> new ArrayList<>());
      lately.removeIf(one -> !isJustNow(one));
      lately.add(new Ended(now.minus(before), now));
      Duration marked = markedSince.remove(device);
      if (marked != null) {
        doubted.merge(device, now.minus(marked), LONGER);
        told.remove(device);
      }
    }
    told.computeIfAbsent(device, name -> new HashMap<>()).putIfAbsent(source, timeline.now());
  }

  /** The silence in doubt; none once enough sources could have confirmed it a while ago. */
  private Duration inDoubt(String device) {
    Duration longAgo = timeline.now().minus(SLACK);
    long sources =
        told.getOrDefault(device, Map.of()).values().stream()
            .filter(at -> at.compareTo(longAgo) < 0)
            .count();
    return sources < policy(device).need()
        ? doubted.getOrDefault(device, Duration.ZERO)
        : Duration.ZERO;
  }

  private boolean isJustNow(Ended silence) {
    return timeline.now().minus(silence.at()).compareTo(JUST_NOW) < 0;
  }

  /** A device's process begins. */
  void begins(String device) {
    ended.getOrDefault(device, List.of()).stream()
        .findFirst()
        .ifPresent(first -> markedSince.put(device, first.since()));
  }

  /** A device opens its shares: it has taken the beats that it heard. */
  void arms(String device) {
    doubted.remove(device);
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
   * came too late and just before, was lost with its process, or only told it for how long it was
   * off.
   */
  void destroys(String device) {
    Duration now = timeline.now();
    Duration silence = LONGER.apply(silence(device), inDoubt(device));
    silence = LONGER.apply(silence, now.minus(markedSince.getOrDefault(device, now)));
    for (Ended one : ended.getOrDefault(device, List.of())) {
      if (isJustNow(one)) {
        silence = LONGER.apply(silence, one.at().minus(one.since()));
      }
    }
    erasedAfter.putIfAbsent(device, silence);
  }

  /** A device has ended as erased. */
  void erased(String device) {
    Duration silence = erasedAfter.computeIfAbsent(device, this::silence);
    if (silence.compareTo(policy(device).eraseAfter().minus(SLACK).minus(WRONG_CLOCK)) < 0) {
      trace.broken("I5", device, "is erased after " + silence + " without its heartbeat");
    }
  }

  /** To be called every second or so. */
  void look(DeviceNode device) {
    String name = device.name();
    if (device.isErased()) {
      erased(name);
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
