package io.countersign.protocol.engine.internal;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.util.Optional;

/**
 * Argon2id, version 19, of the system's libargon2. In a process that has just started, Java takes
 * longer. Thread-safe.
 */
public final class NativeArgon2 {
  private static final boolean USABLE = load();

  private NativeArgon2() {}

  private static boolean load() {
    try {
      Native.register(NativeArgon2.class, NativeLibrary.getInstance("libargon2.so.1"));
      return Native.POINTER_SIZE == Long.BYTES;
    } catch (LinkageError missing) {
      return false;
    }
  }

  /** Returns the hash, which the caller wipes; empty if the library is missing or fails. */
  public static Optional<byte[]> derive(
      byte[] secret, byte[] salt, int memoryKib, int passes, int lanes, int length) {
    if (!USABLE) {
      return Optional.empty();
    }
    // JNA would not wipe its own copy of an array.
    try (Memory both = new Memory((long) secret.length + length)) {
      try {
        both.write(0, secret, 0, secret.length);
        Pointer hash = both.share(secret.length);
        int error =
            argon2id_hash_raw(
                passes, memoryKib, lanes, both, secret.length, salt, salt.length, hash, length);
        return error == 0 ? Optional.of(hash.getByteArray(0, length)) : Optional.empty();
      } finally {
        both.clear();
      }
    }
  }

  private static native int argon2id_hash_raw(
      int passes,
      int memoryKib,
      int lanes,
      Pointer secret,
      long secretLength,
      byte[] salt,
      long saltLength,
      Pointer hash,
      long hashLength);
}
