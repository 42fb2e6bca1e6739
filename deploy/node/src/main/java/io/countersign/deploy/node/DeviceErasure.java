package io.countersign.deploy.node;

import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.tls.TlsException;
import io.countersign.device.GuardRecords;
import io.countersign.device.GuardSetup;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects and destroys the secret files of an erased device. */
final class DeviceErasure {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceErasure.class);

  private DeviceErasure() {}

  /** A credential is out of the device's reach, and opens nothing once the shares are gone. */
  static GuardSetup.Destruction of(DeviceConfig device, DeviceConfig.Guard guard) {
    Destruction files =
        new Destruction(
            guard.folder().resolve(DeviceConfig.Guard.ERASED),
            device.shares(),
            Stream.concat(
                    device.passphrase().plainFile().stream(),
                    Stream.of(device.common().agreement()))
                .toList());
    return () -> {
      List<String> onlyRemoved = files.run();
      try {
        device.passphrase().destroyOnToken();
      } catch (TlsException e) {
        LOG.error("the passphrase is still on its token; delete it by hand: {}", e.getMessage());
      }
      return onlyRemoved;
    };
  }

  /**
   * Completes an interrupted erasure. The process may have stopped after marking the device as
   * erased, but before destroying every file or writing the audit entry.
   *
   * @param device the configuration of an erased device
   */
  static void finish(DeviceConfig device, Clock clock) {
    if (device.guard().isPresent()) {
      try {
        List<String> onlyRemoved = of(device, device.guard().get()).run();
        if (!onlyRemoved.isEmpty()) {
          LOG.error("removed without being overwritten: {}", onlyRemoved);
        }
      } catch (IOException e) {
        LOG.error(
            "some secret files could not be destroyed; delete them by hand: {}", Causes.of(e));
        return;
      }
      record(device.common(), clock);
    }
  }

  private static void record(CommonConfig config, Clock clock) {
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
          "cannot record the erasure in the audit log of {}: {}; then start it once more",
          config.node(),
          Causes.of(e));
    }
  }
}
