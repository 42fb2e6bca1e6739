package io.countersign.device;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * The dependencies of a device's locks.
 *
 * @param ring the device's current configuration
 * @param audit writes an entry to the audit log, and returns once it is durable (I7)
 * @param reload asks the device to load its share files again
 */
record LockSetup(
    String device,
    Ring ring,
    IdentitySigner identity,
    ShareVault vault,
    ShareSource shares,
    Gate gate,
    Clock clock,
    SecureRandom random,
    Consumer<LogEntry> audit,
    Runnable reload) {

  static LockSetup of(DeviceSetup setup, Runnable reload) {
    return new LockSetup(
        setup.name(),
        setup.ring(),
        setup.identity(),
        setup.vault(),
        setup.shares(),
        setup.gate(),
        setup.clock(),
        setup.random(),
        entry -> setup.log().append(List.of(entry)).toCompletableFuture().join(),
        reload);
  }

  /** Returns a key's setting {@code unlock} in the current record. */
  String mode(String key) {
    return ring.policy().custody().unlock(key);
  }

  Instant now() {
    return clock.instant();
  }
}
