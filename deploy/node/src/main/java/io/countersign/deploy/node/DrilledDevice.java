package io.countersign.deploy.node;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.device.AlarmSink;
import io.countersign.device.DeviceErased;
import io.countersign.device.DeviceLog;
import io.countersign.device.GuardDrill;
import io.countersign.device.GuardSetup;
import io.countersign.device.ShareVault;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A disposable device for guard drills. It is opened from its directory like a real node, but runs
 * a {@link GuardDrill} instead of the signing actor and joins no cluster. Secrets: the device's
 * keys and, while armed, its shares.
 *
 * <p>Only the lab uses it.
 */
public final class DrilledDevice implements AutoCloseable {
  private final NodeKeys keys;
  private final DeviceLog log;
  private final ShareVault vault;
  private final Optional<GuardDrill> drill;

  private DrilledDevice(
      NodeKeys keys, DeviceLog log, ShareVault vault, Optional<GuardDrill> drill) {
    this.keys = keys;
    this.log = log;
    this.vault = vault;
    this.drill = drill;
  }

  /**
   * Opens the device.
   *
   * @param conf its node.conf
   * @param guarded if false, the configured guard is skipped and the shares are opened at once, as
   *     a baseline for measuring the guard's cost
   * @return empty if the device is erased; any remaining secrets are then destroyed
   * @throws IOException if its log, its guard state file or the clock cannot be read
   */
  public static Optional<DrilledDevice> open(Path conf, boolean guarded, Clock clock)
      throws IOException {
    try {
      return Optional.of(opened(NodeConfigReader.read(conf), guarded, clock));
    } catch (ConfigException e) {
      if (e.erased().isEmpty()) {
        throw e;
      }
      DeviceErasure.finish(e.erased().get().device(), clock);
      return Optional.empty();
    }
  }

  private static DrilledDevice opened(NodeConfig config, boolean guarded, Clock clock)
      throws IOException {
    if (!(config.part() instanceof NodeConfig.DevicePart device) || device.guard().isEmpty()) {
      throw new IllegalArgumentException(config.node() + " is not a device with a guard");
    }
    NodeKeys keys = NodeKeys.open(config, clock);
    SecretArithmetic engine = DevicePart.engine(device.engine());
    Supplier<ShareVault> opening =
        new DeviceShares(config.device(), keys.ring(), config.node(), engine, Optional.empty())
            ::open;
    DeviceLog log = DeviceLog.open(config.log(), config.node(), keys.identity(), clock);
    if (!guarded) {
      return new DrilledDevice(keys, log, opening.get(), Optional.empty());
    }
    ShareVault vault = ShareVault.closed(engine);
    GuardSetup guard =
        GuardParts.open(config.device(), keys.own(), vault, opening, log, AlarmSink.NONE, clock);
    return new DrilledDevice(
        keys, log, vault, Optional.of(new GuardDrill(guard, keys.ring(), keys.identity())));
  }

  /** Returns the guard drill, or empty if the device was opened without its guard. */
  public Optional<GuardDrill> drill() {
    return drill;
  }

  /** Returns true if the failure means that the guard has erased the device. */
  public static boolean isErasing(Throwable failure) {
    return Failures.exitOf(failure) == NodeExit.ERASED || failure instanceof DeviceErased;
  }

  /** Wipes the shares from memory, then closes the log and the keys. */
  @Override
  public void close() throws IOException {
    vault.close();
    log.close();
    keys.close();
  }

  @Override
  public String toString() {
    return "DrilledDevice[redacted]";
  }
}
