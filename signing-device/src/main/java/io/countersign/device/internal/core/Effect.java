package io.countersign.device.internal.core;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.wire.DeviceProtocol;

/**
 * An action requested by the {@link DeviceCore}. {@link EffectQueue} runs effects in order, each
 * only after all log entries before it are durable (I7).
 */
public sealed interface Effect {
  /** Appends an entry to the audit log. */
  record Append(LogEntry entry) implements Effect {}

  /** Sends a reply. */
  record Send(String to, DeviceProtocol message) implements Effect {}

  /** Starts a computation with a share. */
  record Compute(Job job) implements Effect {}

  /**
   * Precomputes, if idle and without the share, for a proof that this attempt will have to verify.
   */
  record ExpectProof(SessionHeader header) implements Effect {}

  /**
   * Sends a status report. The actor adds the values that the core does not know.
   *
   * @param id id of the probe
   * @param inFlight computations running or queued
   */
  record Report(String to, long id, int inFlight) implements Effect {}

  /** Makes the next configuration record the current one. */
  record ApplyConfig(Ring.Next next) implements Effect {}

  /** Sends this device's log checkpoint. */
  record TellHead(String to) implements Effect {}

  /** Counts a failure towards a sender's lock-out, without a refusal. */
  record Fault(String of) implements Effect {}

  /**
   * Writes a line to the operator log.
   *
   * @param warn true for a warning, false for information
   */
  record Note(boolean warn, String text) implements Effect {}
}
