package io.countersign.device;

import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.AlarmCount;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.Optional;

/**
 * The switch that permits or forbids a device to act (I5). It is consulted when a message is
 * checked, before and after a share is used, and when a reply is sent. Thread-safe.
 */
public interface Gate {
  /** The always-open gate of a device without a guard. */
  Gate ALWAYS = () -> true;

  /**
   * Returns true if the device may act now. Reads the clock instead of relying on a cached state.
   */
  boolean isOpen();

  /** Returns the refusal to send while the gate is closed; empty while it is open. */
  default Optional<Refusal> refusal(String device) {
    return isOpen() ? Optional.empty() : Optional.of(shut(device));
  }

  /**
   * Filters an outgoing message: replaces a vote, signature or proof with a refusal if the gate has
   * closed since it was produced.
   */
  default DeviceProtocol leaving(String device, DeviceProtocol message) {
    return message instanceof DeviceProtocol.Act act && !isOpen()
        ? new DeviceProtocol.Refused(act.request(), act.attempt(), device, shut(device))
        : message;
  }

  /** Returns true if a guard controls the vault, so that nothing else may open it. */
  default boolean isOfGuard() {
    return false;
  }

  /** Returns false if the ring's record names builds, but not the one that the device runs. */
  default boolean allowsBuild() {
    return true;
  }

  /** Reports a possible threat to the device's guard, if it has one. */
  default void threatened(ThreatEvent event) {}

  /** Reports that the device halted because it cannot write its audit log (I7). */
  default void halted(String device) {}

  /**
   * Returns true if the guard's latest mark (its saved state) is durable, so that a restarted
   * device knows how long its heartbeat sources were silent.
   */
  default boolean isMarked() {
    return true;
  }

  /**
   * Returns the milliseconds since the guard last heard enough heartbeat sources, or since it
   * started; -1 without a guard.
   */
  default long silentMillis() {
    return -1;
  }

  /** Returns the silence of each heartbeat source; nothing without a guard. */
  default List<DeviceProtocol.SourceSilence> sources() {
    return List.of();
  }

  /** Returns the alarms raised since this process started. */
  default List<AlarmCount> raised() {
    return List.of();
  }

  /** Returns the refusal that explains why the gate is closed. */
  default Refusal shut(String device) {
    return Refusal.of(
        Code.NOT_READY,
        "guard:disarmed",
        device + " is disarmed: too few heartbeat sources are heard; it resumes when they return");
  }
}
