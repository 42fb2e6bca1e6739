package io.countersign.protocol.engine;

import com.sun.jna.Memory;

/**
 * Overwrites the processor's vector registers, where the C library's copy routines leave pieces of
 * secrets. Core dumps include those registers, and JVM deoptimization saves them to ordinary memory
 * that is never wiped (I1). Thread-safe; it affects only the calling thread.
 */
final class VectorRegisters {
  /**
   * Long enough that {@code memmove} uses all its registers, but not so long that it bypasses them.
   */
  private static final byte[] ZEROS = new byte[1024];

  private static final Memory SCRATCH = new Memory(ZEROS.length);

  private VectorRegisters() {}

  /** Copies zeros through the registers. Best effort, since Java cannot address a register. */
  static void overwrite() {
    SCRATCH.write(0, ZEROS, 0, ZEROS.length);
  }
}
