package io.countersign.protocol.engine;

import com.sun.jna.Memory;

/**
 * What the C library has copied stays in the processor's vector registers. A core file holds them,
 * and when Java gives compiled code up it saves them to ordinary memory, which nobody wipes (I1).
 * Thread: safe for concurrent use; each has its own.
 */
final class VectorRegisters {
  /** So long that {@code memmove} uses all its registers, so short that it does not do without. */
  private static final byte[] ZEROS = new byte[1024];

  private static final Memory SCRATCH = new Memory(ZEROS.length);

  private VectorRegisters() {}

  /** Sends zeros the same way. Best effort: Java cannot name a register. */
  static void overwrite() {
    SCRATCH.write(0, ZEROS, 0, ZEROS.length);
  }
}
