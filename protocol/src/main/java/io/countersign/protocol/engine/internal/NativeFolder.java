package io.countersign.protocol.engine.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The folder into which JNA and Conscrypt unpack their native libraries. Their default, the
 * temporary folder, is mounted {@code noexec} on hardened hosts, and then neither loads.
 */
public final class NativeFolder {
  private static final String CONSCRYPT = "org.conscrypt.native.workdir";
  private static final List<String> PROPERTIES = List.of("jna.tmpdir", CONSCRYPT);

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

  /**
   * Removes Conscrypt's libraries of earlier processes, which Windows did not let them delete. One
   * that is in use resists, and one of the last minute may be about to be loaded.
   */
  public static void removeLeftovers() {
    if (File.separatorChar == '\\') {
      removeLeftovers(
          new File(System.getProperty(CONSCRYPT, System.getProperty("java.io.tmpdir"))),
          System.currentTimeMillis() - 60_000);
    }
  }

  static void removeLeftovers(File folder, long before) {
    File[] found = folder.listFiles((in, name) -> name.matches("conscrypt_openjdk_jni-.*\\.dll"));
    for (File file : found == null ? new File[0] : found) {
      var _ = file.lastModified() < before && file.delete();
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
