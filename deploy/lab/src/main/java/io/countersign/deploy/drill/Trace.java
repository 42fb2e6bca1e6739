package io.countersign.deploy.drill;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * Timestamps and counters that a device's process shares with the drill through a memory-mapped
 * file, so that they survive a kill. Times are milliseconds of the boot clock. Each slot has one
 * writing thread.
 */
final class Trace {
  static final String NAME = "trace";

  /** The values in the file. */
  enum Slot {
    /** The time at which the guard started, or the device was found to be erased already. */
    BEGAN(0),
    /** The last time the gate allowed the device to sign. */
    ASKED(8),
    /** The time of the last partial signature. */
    ACTED(16),
    /** The time at which the vault was found empty; 0 while it is open. */
    EMPTIED(24),
    /** The time at which the guard stopped because the device is erased. */
    DEAD(32),
    /** The number of times the gate opened. */
    OPENED(40),
    /** The number of times the gate closed. */
    SHUT(48),
    /** The number of partial signatures computed. */
    ACTS(56),
    /** The number of partial signatures that failed for a reason other than the guard. */
    FAULTS(64);

    private final int offset;

    Slot(int offset) {
      this.offset = offset;
    }
  }

  private static final int BYTES = Slot.values().length * Long.BYTES;

  private final MappedByteBuffer slots;

  private Trace(MappedByteBuffer slots) {
    this.slots = slots;
  }

  /** Opens a device's trace file, creating it zero-filled if it is missing. */
  static Trace open(Path device) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            device.resolve(NAME),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      return new Trace(channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES));
    }
  }

  long get(Slot slot) {
    return slots.getLong(slot.offset);
  }

  void set(Slot slot, long value) {
    slots.putLong(slot.offset, value);
  }

  void set(Slot slot, Duration moment) {
    set(slot, moment.toMillis());
  }

  void count(Slot slot) {
    set(slot, get(slot) + 1);
  }
}
