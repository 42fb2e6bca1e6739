package io.countersign.device.ceremony;

import java.util.ArrayList;
import java.util.List;

/** The result of one input to the relay: its next state and its effects, in order. Immutable. */
public record TableStep(TableState state, List<TableEffect> effects) {
  public TableStep {
    effects = List.copyOf(effects);
  }

  TableStep with(TableState next) {
    return new TableStep(next, effects);
  }

  TableStep effect(TableEffect effect) {
    List<TableEffect> more = new ArrayList<>(effects);
    more.add(effect);
    return new TableStep(state, more);
  }
}
