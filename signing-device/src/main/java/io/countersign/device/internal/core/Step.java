package io.countersign.device.internal.core;

import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of one input: the next state and the effects to carry out, in order. Immutable; each
 * method returns an extended copy.
 */
public record Step(CoreState state, List<Effect> effects) {
  public Step {
    effects = List.copyOf(effects);
  }

  public static Step of(CoreState state) {
    return new Step(state, List.of());
  }

  public Step with(CoreState next) {
    return new Step(next, effects);
  }

  /** Applies a signing action to the ledger, and logs it. */
  public Step act(Act act) {
    return with(state.with(state.ledger().with(act))).log(act);
  }

  /** Appends an event to the audit log, and then a line to the operator log. */
  public Step log(DeviceEvent record) {
    return effect(new Effect.Append(EventWriter.entry(record))).effect(OperatorMessages.of(record));
  }

  public Step send(String to, DeviceProtocol message) {
    return effect(new Effect.Send(to, message));
  }

  /** Starts a job, and registers the sender to receive its result. */
  public Step compute(Job job, String from) {
    return with(state.waiting(job.id(), from)).effect(new Effect.Compute(job));
  }

  Step effect(Effect effect) {
    List<Effect> more = new ArrayList<>(effects);
    more.add(effect);
    return new Step(state, more);
  }
}
