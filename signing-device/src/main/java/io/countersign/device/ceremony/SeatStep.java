package io.countersign.device.ceremony;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of one input to a participant: its next state and its effects, in order. Immutable.
 */
public record SeatStep(SeatState state, List<SeatEffect> effects) {
  public SeatStep {
    effects = List.copyOf(effects);
  }

  static SeatStep of(SeatState state) {
    return new SeatStep(state, List.of());
  }

  SeatStep with(SeatState next) {
    return new SeatStep(next, effects);
  }

  SeatStep effect(SeatEffect effect) {
    List<SeatEffect> more = new ArrayList<>(effects);
    more.add(effect);
    return new SeatStep(state, more);
  }
}
