package io.countersign.device;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.Heartbeat;
import io.countersign.protocol.guard.Reading;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The dependencies and settings of a device's guard.
 *
 * <p>Secrets: the opener's keys; the guard closes the opener.
 *
 * @param device name of the device
 * @param ring the configuration that lists its heartbeat sources and satellites
 * @param heartbeat the heartbeat state machine, with its policy
 * @param opener decrypts and verifies heartbeat datagrams
 * @param clock reads the wall and boot clocks
 * @param marks stores the guard's state across restarts
 * @param vault the device's vault, initially empty; the guard fills and erases it
 * @param opening loads the shares into the same engine; takes about a second
 * @param log the device's audit log
 * @param destroy destroys the device's secret files; may be called repeatedly
 * @param beats listens for heartbeat datagrams
 * @param threats the threat rules
 * @param satellites the setup for polling satellites, if any
 * @param alarms receives alarms
 * @param ticks the guard's timer
 */
public record GuardSetup(
    String device,
    Ring ring,
    Heartbeat heartbeat,
    BeatOpener opener,
    Supplier<Reading> clock,
    MarkStore marks,
    ShareVault vault,
    Supplier<ShareVault> opening,
    DeviceLog log,
    Destruction destroy,
    Beats beats,
    List<ThreatRule> threats,
    Optional<SatelliteSetup> satellites,
    AlarmSink alarms,
    Ticks ticks) {

  /** Creates a setup whose timer has a dedicated thread. */
  public GuardSetup(
      String device,
      Ring ring,
      Heartbeat heartbeat,
      BeatOpener opener,
      Supplier<Reading> clock,
      MarkStore marks,
      ShareVault vault,
      Supplier<ShareVault> opening,
      DeviceLog log,
      Destruction destroy,
      Beats beats,
      List<ThreatRule> threats,
      Optional<SatelliteSetup> satellites,
      AlarmSink alarms) {
    this(
        device,
        ring,
        heartbeat,
        opener,
        clock,
        marks,
        vault,
        opening,
        log,
        destroy,
        beats,
        threats,
        satellites,
        alarms,
        Ticks.OWN_THREAD);
  }

  /** The destruction of an erased device's files. */
  @FunctionalInterface
  public interface Destruction {
    /**
     * Overwrites and deletes the files.
     *
     * @return the files deleted without being overwritten, in this or an earlier call, with reasons
     * @throws java.io.IOException naming the files that remain
     */
    List<String> run() throws java.io.IOException;
  }

  @Override
  public String toString() {
    return "GuardSetup[" + device + ", redacted]";
  }
}
