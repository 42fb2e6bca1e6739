package io.countersign.deploy.node;

import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.guard.BeatPort;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.guard.MarkFile;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.device.AlarmSink;
import io.countersign.device.DeviceLog;
import io.countersign.device.GuardSetup;
import io.countersign.device.SatelliteSetup;
import io.countersign.device.ShareVault;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.Heartbeat;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/** Assembles a device's guard from its configuration. */
final class GuardParts {
  private GuardParts() {}

  /**
   * @throws IllegalArgumentException if a satellite's address is invalid
   * @throws NodeStopException if the guard state file is missing, damaged or another device's
   * @throws IOException if this machine has no boot clock, or the software cannot be read for
   *     hashing
   */
  static GuardSetup open(
      DeviceConfig device,
      OwnKeys keys,
      ShareVault vault,
      Supplier<ShareVault> opening,
      DeviceLog log,
      AlarmSink alarms,
      Clock clock)
      throws IOException {
    CommonConfig config = device.common();
    DeviceConfig.Guard guard = device.guard().orElseThrow();
    Ring ring = keys.ring();
    MarkFile marks = new MarkFile(guard.folder(), config.node(), keys.identity());
    Mark mark;
    try {
      mark = marks.read();
    } catch (IOException e) {
      throw new NodeStopException(NodeExit.INTEGRITY, Causes.of(e), e);
    }
    Supplier<Reading> readings = BootClock.ofThisMachine(clock);
    GuardPolicy policy = ring.guard(config.node()).orElseThrow();
    boolean erasing = erasesAtStart(policy, mark, readings.get());
    Octets software = erasing ? Octets.EMPTY : SoftwareHash.ofThisProcess();
    Heartbeat heartbeat = new Heartbeat(policy.heartbeat(), software);
    // Created last, because they hold secrets that only the guard closes.
    BeatOpener opener = erasing ? new BeatOpener(config.node()) : opener(config, keys);
    Optional<SatelliteSetup> satellites =
        erasing ? Optional.empty() : satellites(config, keys, opener);
    return new GuardSetup(
        config.node(),
        ring,
        heartbeat,
        opener,
        readings,
        marks,
        vault,
        opening,
        log,
        DeviceErasure.of(device, guard),
        new BeatPort(guard.listen()),
        guard.threats(),
        satellites,
        alarms);
  }

  /**
   * Returns true if the guard will erase the device as soon as it starts. Heartbeat sources and
   * satellites are then not set up, so that an error in them cannot prevent the erasure.
   */
  private static boolean erasesAtStart(GuardPolicy policy, Mark mark, Reading now) {
    Heartbeat heartbeat = new Heartbeat(policy.heartbeat(), Octets.EMPTY);
    Heartbeat.State state = heartbeat.tick(heartbeat.begin(mark, now), now).state();
    return state.phase() == Heartbeat.Phase.ERASED;
  }

  private static Optional<SatelliteSetup> satellites(
      CommonConfig config, OwnKeys keys, BeatOpener opener) {
    try {
      return Optional.of(DeviceSatellites.setup(config, keys));
    } catch (IllegalArgumentException | IllegalStateException failed) {
      opener.close();
      throw failed;
    }
  }

  /**
   * Derives keys for all the ring's heartbeat sources, because a later configuration record may
   * change which of them count.
   */
  private static BeatOpener opener(CommonConfig config, OwnKeys keys) {
    Ring ring = keys.ring();
    BeatOpener opener =
        new BeatOpener(
            config.node(), name -> ring.party(name).filter(Ring.Party::revoked).isPresent());
    try {
      opener.follow(ring, keys.agreement());
      return opener;
    } catch (IllegalArgumentException | IllegalStateException failed) {
      opener.close();
      throw failed;
    }
  }
}
