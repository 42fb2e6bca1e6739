package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.SatellitePolicy;
import java.time.Duration;
import java.util.List;

/**
 * The heartbeat and satellite requirements that a {@link Plan} gives every device. The heartbeat
 * sources and satellites are the plan's parties with those roles. A plan without sources uses
 * {@link #NONE}.
 *
 * @param need the number of heartbeat sources that a device must hear
 * @param needSatellites the number of satellites whose permission it needs; 0 if there are none
 * @param operators approvers who may each, alone, switch devices off at satellites
 * @param periodMillis the time between heartbeats
 * @param disarmAfterMillis the silence after which a device stops signing
 * @param eraseAfterMillis the silence after which a running device erases its shares, or {@link
 *     HeartbeatPolicy#NEVER}
 */
public record PlanGuard(
    int need,
    int needSatellites,
    List<String> operators,
    long periodMillis,
    long disarmAfterMillis,
    long eraseAfterMillis) {
  /** The most times that a satellite is polled while one permission lasts. */
  private static final int MAX_POLLS = 50;

  /** Devices without a guard. */
  public static final PlanGuard NONE = new PlanGuard(0, 0, List.of(), 0, 0, 0);

  public PlanGuard {
    operators = List.copyOf(operators);
  }

  /**
   * Returns one device's guard policy for the configuration record. A satellite's permission lasts
   * as long as the device may go without heartbeats.
   *
   * @param sources the names of all heartbeat sources; not empty
   * @param satellites the names of all satellites
   */
  public GuardPolicy policy(String device, List<String> sources, List<String> satellites) {
    Duration disarm = Duration.ofMillis(disarmAfterMillis);
    GuardPolicy policy =
        GuardPolicy.of(
            device,
            new HeartbeatPolicy(need, sources, disarm, Duration.ofMillis(eraseAfterMillis)));
    Duration ask = Duration.ofMillis(Math.max(periodMillis, disarmAfterMillis / MAX_POLLS));
    return satellites.isEmpty()
        ? policy
        : policy.asking(new SatellitePolicy(needSatellites, satellites, disarm, ask, false));
  }
}
