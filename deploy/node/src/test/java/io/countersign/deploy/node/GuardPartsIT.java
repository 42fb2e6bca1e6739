package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.ceremony.TestRing;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.guard.MarkFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.device.AlarmSink;
import io.countersign.device.DeviceLog;
import io.countersign.device.GuardSetup;
import io.countersign.device.ShareVault;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests assembling a device's guard from the directory that {@code up} creates. */
class GuardPartsIT {
  private static final Clock CLOCK = Clock.systemUTC();

  @TempDir private Path home = Path.of("");

  /** Removes Surefire's empty class path entry, which would make the software hash fail. */
  @BeforeAll
  static void knowWhatRuns() {
    String path = System.getProperty("java.class.path");
    System.setProperty("java.class.path", path.replaceAll(File.pathSeparator + "+$", ""));
  }

  private NodeConfig amber() throws Exception {
    return amber(
        new RingPlan.Guarding(
            1, 0, Duration.ofSeconds(1), Duration.ofSeconds(15), Duration.ofDays(1)),
        "near");
  }

  private NodeConfig amber(RingPlan.Guarding guarding, String ring) throws Exception {
    RingFolder folder =
        TestRing.make(home, new RingPlan(ring, 2048, new Threshold(2, 2), guarding));
    return NodeConfigReader.read(folder.node("amber").config());
  }

  private static GuardSetup open(NodeConfig config, NodeKeys keys, DeviceLog log)
      throws IOException {
    SecretArithmetic engine = DevicePart.engine("java");
    try (ShareVault vault = ShareVault.closed(engine)) {
      return GuardParts.open(
          config.device(),
          keys.own(),
          vault,
          () -> ShareVault.closed(engine),
          log,
          AlarmSink.NONE,
          CLOCK);
    }
  }

  /** Editing node.conf must not be enough to remove a guard. */
  @Test
  void aDeviceThatTheRecordGuardsDoesNotRunWithoutAGuardAndNoneRunsWithOneThatNobodyAsksFor()
      throws Exception {
    NodeConfig config = amber();
    NodeConfig.DevicePart device = (NodeConfig.DevicePart) config.part();
    assertThatThrownBy(() -> NodeKeys.open(with(config, device, Optional.empty()), CLOCK))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("the ring's record gives this device a guard");
    NodeKeys.open(config, CLOCK).close();

    NodeConfig bare = amber(RingPlan.Guarding.NONE, "bare");
    NodeKeys.open(bare, CLOCK).close();
    assertThatThrownBy(() ->
            NodeKeys.open(with(bare, (NodeConfig.DevicePart) bare.part(), device.guard()), CLOCK))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("the ring's record gives this device no guard");
  }

  private static NodeConfig with(
      NodeConfig config, NodeConfig.DevicePart device, Optional<DeviceConfig.Guard> guard) {
    return new NodeConfig(
        config.common(),
        new NodeConfig.DevicePart(
            device.shares(),
            device.passphrase(),
            device.engine(),
            device.split(),
            device.lockOut(),
            guard),
        Optional.empty());
  }

  @Test
  void secretsThatCannotBeDerivedKeepNoDeviceFromBeingErased() throws Exception {
    NodeConfig config = amber();
    NodeConfig.DevicePart device = (NodeConfig.DevicePart) config.part();
    try (NodeKeys keys = NodeKeys.open(config, CLOCK);
        DeviceLog log = DeviceLog.open(config.log(), "amber", keys.identity(), CLOCK)) {
      MarkFile marks =
          new MarkFile(device.guard().orElseThrow().folder(), "amber", keys.identity());
      Reading now = BootClock.ofThisMachine(CLOCK).get();
      marks.save(Mark.of(now, Duration.ofDays(3), Map.of(), false));
      keys.agreement().close();
      GuardSetup setup = open(config, keys, log);
      Mark mark = setup.marks().read();
      assertThat(setup.heartbeat().tick(setup.heartbeat().begin(mark, now), now).change())
          .contains(io.countersign.protocol.guard.Heartbeat.Change.ERASE);

      marks.save(Mark.of(now, Duration.ZERO, Map.of(), false));
      assertThatThrownBy(() -> open(config, keys, log)).isInstanceOf(IllegalStateException.class);
    }
  }
}
