package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineJob;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;

/** A side effect of a request's step, carried out after the step's events are stored and synced. */
public sealed interface RequestEffect {
  /** Sends to a device by name. */
  record ToDevice(String device, DeviceProtocol message) implements RequestEffect {}

  /** Sends to an approvers' node by name. */
  record ToAgents(String node, AgentProtocol message) implements RequestEffect {}

  /** Runs a job on another thread; the result returns as {@link RequestInput.Computed}. */
  record Compute(int attempt, CombineJob job) implements RequestEffect {}

  /** Applies the configuration record that this request signed, for any requester (I3). */
  record ApplyRecord(String record) implements RequestEffect {}

  /** Writes a warning to the process log: a peer misbehaved or was late. */
  record Note(String text) implements RequestEffect {}
}
