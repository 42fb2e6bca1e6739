package io.countersign.device;

import io.countersign.device.internal.log.EventWriter;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** Repairs the guard's entries in the audit log after an interrupted erasure (I7). */
public final class GuardRecords {

  private GuardRecords() {}

  /**
   * Adds the missing log entry of an erasure whose process ended after destroying the shares.
   *
   * @param folder the device's log directory, which no other process may have open
   * @param identity the device's identity key, which survives erasure in order to sign the log
   * @return true if the entry was missing
   * @throws IOException if the log cannot be read or written
   */
  public static boolean completeErasing(
      Path folder, String device, IdentitySigner identity, Clock clock) throws IOException {
    AtomicBoolean said = new AtomicBoolean();
    try (NodeLog log =
        NodeLog.open(
            folder,
            DeviceLog.owner(device, identity),
            clock,
            record -> said.compareAndSet(false, record.kind().equals(EventWriter.ERASED)))) {
      if (!said.get()) {
        log.commit(List.of(LogEntry.of(EventWriter.ERASED, Map.of("interrupted", true))));
      }
    }
    return !said.get();
  }
}
