package io.countersign.protocol.evidence;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one device needs to hear in order to go on (M27, M28), as the ring's record says it: who can
 * write files of the device cannot take its guard away. A device that no policy names has no guard.
 *
 * @param device its name
 * @param sources names of its heartbeat sources, m of them
 * @param need k: sources that must have been heard within {@code disarmAfterMillis}
 * @param disarmAfterMillis silence after which the device signs nothing
 * @param eraseAfterMillis silence while it runs after which it destroys its shares, or {@link
 *     HeartbeatPolicy#NEVER}
 * @param satellites names of the satellites that it asks; empty if it asks none, and then what
 *     follows is 0 and false
 * @param needSatellites satellites that must say that it may go on
 * @param wordMillis how long their word lasts
 * @param askMillis between two questions to one satellite
 * @param eraseWhenOff whether it destroys its shares when as many satellites say {@code off}
 */
public record GuardPolicy(
    String device,
    List<String> sources,
    int need,
    long disarmAfterMillis,
    long eraseAfterMillis,
    List<String> satellites,
    int needSatellites,
    long wordMillis,
    long askMillis,
    boolean eraseWhenOff) {

  /**
   * @throws EvidenceException {@code ring-record}, naming what is out of bounds
   */
  public GuardPolicy {
    Name.require("device", device);
    sources = List.copyOf(sources);
    satellites = List.copyOf(satellites);
    try {
      new HeartbeatPolicy(
          need, sources, Duration.ofMillis(disarmAfterMillis), Duration.ofMillis(eraseAfterMillis));
      if (!satellites.isEmpty()) {
        new SatellitePolicy(
            needSatellites,
            satellites,
            Duration.ofMillis(wordMillis),
            Duration.ofMillis(askMillis),
            eraseWhenOff);
      } else if (needSatellites != 0 || wordMillis != 0 || askMillis != 0 || eraseWhenOff) {
        throw new IllegalArgumentException("it says how satellites are asked, and names none");
      }
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("ring-record", "guard of " + device + ": " + e.getMessage());
    }
  }

  /** Without satellites. */
  public static GuardPolicy of(String device, HeartbeatPolicy heartbeat) {
    return new GuardPolicy(
        device,
        heartbeat.sources(),
        heartbeat.need(),
        heartbeat.disarmAfter().toMillis(),
        heartbeat.eraseAfter().toMillis(),
        List.of(),
        0,
        0,
        0,
        false);
  }

  /** The same heartbeat, and these satellites beside it. */
  public GuardPolicy asking(SatellitePolicy policy) {
    return new GuardPolicy(
        device,
        sources,
        need,
        disarmAfterMillis,
        eraseAfterMillis,
        policy.satellites(),
        policy.need(),
        policy.within().toMillis(),
        policy.period().toMillis(),
        policy.eraseWhenOff());
  }

  /** Whom it must hear, and how long it does without. */
  public HeartbeatPolicy heartbeat() {
    return new HeartbeatPolicy(
        need, sources, Duration.ofMillis(disarmAfterMillis), Duration.ofMillis(eraseAfterMillis));
  }

  /** Whom it asks besides, if anybody. */
  public Optional<SatellitePolicy> asked() {
    return satellites.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SatellitePolicy(
                needSatellites,
                satellites,
                Duration.ofMillis(wordMillis),
                Duration.ofMillis(askMillis),
                eraseWhenOff));
  }
}
