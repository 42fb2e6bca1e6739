package io.countersign.deploy.local.internal;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Temporary copies of root's files, which one other user can read. They are in memory where {@code
 * /run} is, and in a directory of root's, so that the user cannot redirect a write.
 */
public final class LentFiles implements Closeable {
  private static final Path RUN = Path.of("/run");

  private final String user;
  private final Map<Path, String> originals = new LinkedHashMap<>();

  public LentFiles(String user) {
    this.user = user;
  }

  /** Returns a copy of a file or pipe, or its own path if root must not open it for the user. */
  public Path copy(Path file) throws IOException {
    PathControl control = PathControl.of(file, user);
    if (control == PathControl.MISSING) {
      throw new NoSuchFileException(file.toString());
    }
    if (control.isRedirectable()) {
      return file.toAbsolutePath();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return write(in, file.toString());
    }
  }

  /**
   * Returns a file with this content.
   *
   * @param name stands for it in messages
   */
  public Path write(InputStream content, String name) throws IOException {
    Path folder =
        Files.createTempDirectory(
            Files.isWritable(RUN) ? RUN : Path.of(System.getProperty("java.io.tmpdir")),
            "countersign-");
    // The units have that user too, but can neither list the folder nor see the command line.
    Path copy = folder.resolve(UUID.randomUUID().toString());
    originals.put(copy, name);
    folder.toFile().deleteOnExit();
    copy.toFile().deleteOnExit();
    Files.copy(content, copy);
    Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("r--------"));
    Files.setOwner(
        copy, FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(user));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    return copy;
  }

  /** Returns a message that names the originals in place of the copies. */
  public String withOriginals(String line) {
    String text = line;
    for (Map.Entry<Path, String> one : originals.entrySet()) {
      text = text.replace(one.getKey().toString(), one.getValue());
    }
    return text;
  }

  @Override
  public void close() throws IOException {
    for (Path copy : originals.keySet()) {
      Files.deleteIfExists(copy);
      Files.deleteIfExists(copy.resolveSibling(""));
    }
  }
}
