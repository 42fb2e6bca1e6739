package io.countersign.protocol.evidence;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The heartbeat and satellite requirements for one device. They are part of the signed
 * configuration record, so editing the device's files cannot remove them. A device without a policy
 * is unguarded.
 *
 * @param device name of the device
 * @param sources names of its heartbeat sources
 * @param need number of sources that must have been heard within {@code disarmAfterMillis}
 * @param disarmAfterMillis silence after which the device stops signing
 * @param eraseAfterMillis silence while running after which it destroys its shares, or {@link
 *     HeartbeatPolicy#NEVER}
 * @param satellites names of the satellites that it polls; if empty, the remaining fields are 0 and
 *     false
 * @param needSatellites number of satellites that must answer {@code on}
 * @param wordMillis how long an answer stays valid
 * @param askMillis the polling interval per satellite
 * @param eraseWhenOff true if it destroys its shares when {@code needSatellites} satellites answer
 *     {@code off}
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
        throw new IllegalArgumentException("it has satellite settings but names no satellite");
      }
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("ring-record", "guard of " + device + ": " + e.getMessage());
    }
  }

  /** Creates a policy without satellites. */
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

  /** Returns a copy with the given satellite policy. */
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

  /** Returns the heartbeat part of the policy. */
  public HeartbeatPolicy heartbeat() {
    return new HeartbeatPolicy(
        need, sources, Duration.ofMillis(disarmAfterMillis), Duration.ofMillis(eraseAfterMillis));
  }

  /** Returns the satellite part of the policy, if there is one. */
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
