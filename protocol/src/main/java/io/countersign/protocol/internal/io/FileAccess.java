package io.countersign.protocol.internal.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/** File permissions: POSIX modes, or access control lists on a system that has no modes. */
public final class FileAccess {
  /**
   * Access that other users should not have.
   *
   * @param state what the file has, such as "mode rw-r--r--"
   * @param remedy the next step, such as "run chmod 600 on it"
   */
  public record Exposure(String state, String remedy) {}

  private FileAccess() {}

  /** Returns true on Windows. */
  public static boolean usesAcls(Path path) {
    Set<String> views = path.getFileSystem().supportedFileAttributeViews();
    return views.contains("acl") && !views.contains("posix");
  }

  /** Returns the attribute that creates a private file on the path's file system. */
  public static FileAttribute<?> privateFile(Path path) throws IOException {
    return usesAcls(path) ? Acls.forFile(path.getFileSystem()) : mode("rw-------");
  }

  /** Returns the attribute that creates a private directory on the path's file system. */
  public static FileAttribute<?> privateDirectory(Path path) throws IOException {
    return usesAcls(path) ? Acls.forDirectory(path.getFileSystem()) : mode("rwx------");
  }

  private static FileAttribute<?> mode(String mode) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
  }

  /** Creates a private file with a unique name. */
  public static Path temporaryFile(Path directory) throws IOException {
    return Files.createTempFile(directory, ".countersign-", ".tmp", privateFile(directory));
  }

  /** Makes a private file public: mode 0644, or the access that its directory gives new files. */
  public static void publish(Path file) throws IOException {
    if (usesAcls(file)) {
      Acls.inherit(file);
    } else if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }
  }

  /** Returns empty if other users have no access. */
  public static Optional<Exposure> accessByOthers(Path path) throws IOException {
    return usesAcls(path)
        ? Acls.accessByOthers(path)
        : exposure(path, "...------", Files.isDirectory(path) ? "700" : "600");
  }

  /** Returns empty if other users cannot change it. */
  public static Optional<Exposure> writingByOthers(Path path) throws IOException {
    return usesAcls(path) ? Acls.writingByOthers(path) : exposure(path, "....-..-.", "go-w");
  }

  private static Optional<Exposure> exposure(Path path, String allowed, String wanted)
      throws IOException {
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    return mode.matches(allowed)
        ? Optional.empty()
        : Optional.of(new Exposure("mode " + mode, "run chmod " + wanted + " on it"));
  }
}
