package io.countersign.deploy.node;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.guard.Destruction;
import io.countersign.device.GuardRecords;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import java.io.IOException;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects and destroys the secret files of an erased device. */
final class DeviceErasure {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceErasure.class);

  private DeviceErasure() {}

  static Destruction of(
      NodeConfig config, NodeConfig.DevicePart device, NodeConfig.GuardPart guard) {
    return new Destruction(
        guard.folder().resolve(NodeConfig.GuardPart.ERASED),
        device.shares(),
        List.of(device.passphraseFile(), config.agreement()));
  }

  /**
   * Completes an interrupted erasure. The process may have stopped after marking the device as
   * erased, but before destroying every file or writing the audit entry.
   *
   * @param config the configuration of an erased device
   */
  static void finish(NodeConfig config, Clock clock) {
    if (config.part() instanceof NodeConfig.DevicePart device && device.guard().isPresent()) {
      try {
        List<String> onlyRemoved = of(config, device, device.guard().get()).run();
        if (!onlyRemoved.isEmpty()) {
          LOG.error("removed without being overwritten: {}", onlyRemoved);
        }
      } catch (IOException e) {
        LOG.error(
            "some secret files could not be destroyed; delete them by hand: {}", e.getMessage());
        return;
      }
      record(config, clock);
    }
  }

  private static void record(NodeConfig config, Clock clock) {
    try {
      byte[] pem = SecretFile.read(config.identity());
      try (IdentitySigner identity = IdentitySigner.fromPem(pem)) {
        if (GuardRecords.completeErasing(config.log(), config.node(), identity, clock)) {
          LOG.warn("added the missing erasure entry to the audit log of {}", config.node());
        }
      } finally {
        Arrays.fill(pem, (byte) 0);
      }
    } catch (IOException e) {
      LOG.error(
          "cannot record the erasure in the audit log of {}: {}", config.node(), e.getMessage());
    }
  }
}
