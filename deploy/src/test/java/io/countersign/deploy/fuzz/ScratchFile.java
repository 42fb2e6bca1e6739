package io.countersign.deploy.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;

/** Temporary files for product code that reads only from files. */
public final class ScratchFile {
  private static final Path FOLDER = folder();
  private static final Path INPUT = make("input");

  private ScratchFile() {}

  private static Path folder() {
    try {
      Path memory = Path.of(System.getProperty("countersign.scratch", "/dev/shm"));
      Path made =
          Files.isWritable(memory)
              ? Files.createTempDirectory(memory, "countersign-fuzz")
              : Files.createTempDirectory("countersign-fuzz");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(made)));
      return made;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a directory with its content, if it exists. */
  public static void remove(Path folder) {
    if (Files.notExists(folder)) {
      return;
    }
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the path of a directory that does not exist yet. */
  public static Path folder(String name) {
    return FOLDER.resolve(name);
  }

  /** Creates a file that only its owner can read. */
  static Path make(String name) {
    try {
      Path file = FOLDER.resolve(name);
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a file with this content, until the next call. */
  public static Path holding(byte[] content) throws IOException {
    return write(INPUT, content);
  }

  static Path write(Path file, byte[] octets) throws IOException {
    return Files.write(file, octets);
  }
}
