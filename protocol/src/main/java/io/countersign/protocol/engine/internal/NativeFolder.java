package io.countersign.protocol.engine.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The folder into which JNA and Conscrypt unpack their native libraries. Their default, the
 * temporary folder, is mounted {@code noexec} on hardened hosts, and then neither loads.
 */
public final class NativeFolder {
  private static final List<String> PROPERTIES =
      List.of("jna.tmpdir", "org.conscrypt.native.workdir");

  private NativeFolder() {}

  /**
   * Points both libraries at {@code fallback} if the temporary folder cannot hold executable files
   * and that one can. Call it before any engine is used. Settings that the user made stay.
   */
  public static void choose(Path fallback) {
    if (allowsExecution(Path.of(System.getProperty("java.io.tmpdir")))
        || !allowsExecution(fallback)) {
      return;
    }
    for (String property : PROPERTIES) {
      if (System.getProperty(property) == null) {
        System.setProperty(property, fallback.toAbsolutePath().toString());
      }
    }
  }

  /** The access check for execution fails on a {@code noexec} mount whatever a file's mode. */
  private static boolean allowsExecution(Path folder) {
    try {
      // Files.createTempFile would start the security providers, which are not installed yet.
      Path probe = Files.createFile(folder.resolve(".countersign-" + System.nanoTime()));
      try {
        return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException unwritable) {
      return false;
    }
  }
}
