package io.countersign.coordinator;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The shares that approvers lock, as their devices report them; the JSON of {@code GET /v1/locks}.
 */
@NullMarked
public record LocksView(List<Share> shares) {
  /** State of a share whose device does not answer, or has yet to report it. */
  public static final String DOWN = "down";

  /** Copies the list. */
  public LocksView {
    shares = List.copyOf(shares);
  }

  /**
   * One device's share of one key.
   *
   * @param state {@code locking}, {@code locked}, {@code armed}, {@code held} (open for a pending
   *     resharing only) or {@code down}
   * @param need the number of cards that open it; 0 if unknown
   * @param agents the approvers whose cards can
   * @param problem the reason why it cannot be locked or opened; usually empty
   */
  public record Share(
      String key, String device, String state, int need, List<String> agents, String problem) {
    /** Copies the list. */
    public Share {
      agents = List.copyOf(agents);
    }
  }
}
