package io.countersign.device;

import io.countersign.device.DeviceEvent.Act;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of one input: the next state and the effects to carry out, in order. Immutable; each method returns an extended copy.
 */
record Step(CoreState state, List<Effect> effects) {
  Step {
    effects = List.copyOf(effects);
  }

  static Step of(CoreState state) {
    return new Step(state, List.of());
  }

  Step with(CoreState next) {
    return new Step(next, effects);
  }

  /**
   * Applies a signing action to the ledger, and logs it.
   */
  Step act(Act act) {
    return with(state.with(state.ledger().with(act))).log(act);
  }

  /**
   * Appends an event to the audit log, and then a line to the operator log.
   */
  Step log(DeviceEvent record) {
    return effect(new Effect.Append(EventWriter.entry(record))).effect(OperatorMessages.of(record));
  }

  Step send(String to, DeviceProtocol message) {
    return effect(new Effect.Send(to, message));
  }

  /**
   * Starts a job, and registers the sender to receive its result.
   */
  Step compute(Job job, String from) {
    return with(state.waiting(job.id(), from)).effect(new Effect.Compute(job));
  }

  Step effect(Effect effect) {
    List<Effect> more = new ArrayList<>(effects);
    more.add(effect);
    return new Step(state, more);
  }
}
