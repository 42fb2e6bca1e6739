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

/** What is destroyed of an erased device (M27). */
final class Erasing {
  private static final Logger LOG = LoggerFactory.getLogger(Erasing.class);

  private Erasing() {}

  static Destruction of(
      NodeConfig config, NodeConfig.DevicePart device, NodeConfig.GuardPart guard) {
    return new Destruction(
        guard.folder().resolve(NodeConfig.GuardPart.ERASED),
        device.shares(),
        List.of(device.passphraseFile(), config.agreement()));
  }

  /**
   * Destroys what is left, and says so in the log: the process may have ended after it had noted
   * that the device is erased, and before it had destroyed everything or recorded that.
   *
   * @param config of a device that is erased
   */
  static void finish(NodeConfig config, Clock clock) {
    if (config.part() instanceof NodeConfig.DevicePart device && device.guard().isPresent()) {
      try {
        List<String> onlyRemoved = of(config, device, device.guard().get()).run();
        if (!onlyRemoved.isEmpty()) {
          LOG.error("removed without being overwritten: {}", onlyRemoved);
        }
      } catch (IOException e) {
        LOG.error("not everything could be destroyed: {}", e.getMessage());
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
          LOG.warn("the record of the erasing was missing in the log of {}", config.node());
        }
      } finally {
        Arrays.fill(pem, (byte) 0);
      }
    } catch (IOException e) {
      LOG.error("the log of {} does not say that it is erased: {}", config.node(), e.getMessage());
    }
  }
}
