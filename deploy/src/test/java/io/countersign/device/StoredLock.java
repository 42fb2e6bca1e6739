package io.countersign.device;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.internal.unlock.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Lets the compatibility tests open a lock file. */
public final class StoredLock {
  private StoredLock() {}

  /** Returns the share files in the lock by name, given the root of its capsule. */
  public static Map<String, byte[]> open(Path file, byte[] root) throws IOException {
    LockFile lock = LockFile.read(Files.readAllBytes(file));
    try (AgreementKey key = lock.open(root)) {
      return lock.open(key, name -> true);
    }
  }
}
