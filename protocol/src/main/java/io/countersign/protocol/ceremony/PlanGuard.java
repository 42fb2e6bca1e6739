package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.SatellitePolicy;
import java.time.Duration;
import java.util.List;

/**
 * The guard that a {@link Plan} gives every device (M27, M28). Its sources and satellites are the
 * plan's seats of these roles; without sources there is no guard, and all of this is {@link #NONE}.
 *
 * @param need sources that must be heard
 * @param needSatellites satellites whose word is needed; 0 where there are none
 * @param operators agents who may switch devices off at satellites, each of them alone
 * @param periodMillis between two beats
 * @param disarmAfterMillis silence after which a device signs nothing
 * @param eraseAfterMillis silence while it runs after which it destroys its shares, or {@link
 *     HeartbeatPolicy#NEVER}
 */
public record PlanGuard(
    int need,
    int needSatellites,
    List<String> operators,
    long periodMillis,
    long disarmAfterMillis,
    long eraseAfterMillis) {
  /** So often at most a satellite is asked while its word lasts. */
  private static final int ASKED = 50;

  /** Devices without a guard. */
  public static final PlanGuard NONE = new PlanGuard(0, 0, List.of(), 0, 0, 0);

  public PlanGuard {
    operators = List.copyOf(operators);
  }

  /**
   * What the ring's record says of the guard of one device. The word of satellites lasts as long as
   * the device does without beats.
   *
   * @param sources names of all heartbeat sources, not none
   * @param satellites names of all satellites
   */
  public GuardPolicy policy(String device, List<String> sources, List<String> satellites) {
    Duration disarm = Duration.ofMillis(disarmAfterMillis);
    GuardPolicy policy =
        GuardPolicy.of(
            device,
            new HeartbeatPolicy(need, sources, disarm, Duration.ofMillis(eraseAfterMillis)));
    Duration ask = Duration.ofMillis(Math.max(periodMillis, disarmAfterMillis / ASKED));
    return satellites.isEmpty()
        ? policy
        : policy.asking(new SatellitePolicy(needSatellites, satellites, disarm, ask, false));
  }
}
