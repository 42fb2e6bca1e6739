package io.countersign.protocol.wire;

import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/**
 * The state of one device's share of a key that its agents lock.
 *
 * @param state {@link #LOCKING}, {@link #LOCKED}, {@link #ARMED} or {@link #HELD}
 * @param need the number of answers that open it. After a change of the record it is the former
 *     quorum until the next unlock
 * @param agents the approvers whose cards can answer
 * @param offerId id of the current offer; empty while there is none
 * @param offer the offer as compact JWS; empty if the asker knows it, or the reply is full
 * @param problem the reason why it cannot be locked or opened; usually empty
 */
public record LockState(
    String key,
    String state,
    int need,
    List<String> agents,
    Octets offerId,
    String offer,
    String problem) {
  /** The device has yet to lock the share, or has no share yet. It cannot sign. */
  public static final String LOCKING = "locking";

  /** Only answers open the share. */
  public static final String LOCKED = "locked";

  /** The share is open until the device disarms. */
  public static final String ARMED = "armed";

  /** The share is open for a pending resharing only. Any other request needs answers. */
  public static final String HELD = "held";

  public LockState {
    key = Refusal.shown(key, Refusal.MAX_CHECK);
    state = Refusal.shown(state, Refusal.MAX_CHECK);
    agents = names(agents);
    problem = Refusal.shown(problem, Refusal.MAX_DETAIL);
  }

  /** Bounds and sanitizes a device's list of approvers. */
  static List<String> names(List<String> agents) {
    return agents.stream()
        .limit(Keepers.MOST)
        .map(name -> Refusal.shown(name, Refusal.MAX_CHECK))
        .toList();
  }
}
