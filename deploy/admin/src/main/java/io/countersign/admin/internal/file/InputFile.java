package io.countersign.admin.internal.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A document as a regular file, for formats that read it more than once. A pipe or standard input
 * is copied into a private directory, which closing removes.
 */
public final class InputFile implements AutoCloseable {
  private Path path;
  private final boolean copied;

  private InputFile(Path path, boolean copied) {
    this.path = path;
    this.copied = copied;
  }

  public static InputFile of(DocumentSource source) throws IOException {
    Path path = source.path();
    if (!path.equals(Streams.STANDARD_INPUT)
        && !Streams.isDescriptor(path)
        && Files.isRegularFile(path)) {
      return new InputFile(path, false);
    }
    try (InputStream in = source.open()) {
      InputFile copy =
          new InputFile(Files.createTempDirectory("countersign-").resolve(source.name()), true);
      try {
        Files.copy(in, copy.path);
      } catch (IOException e) {
        copy.close();
        throw e;
      }
      return copy;
    }
  }

  /** Changes the name that approvers see, if this is a copy. */
  public void renameCopy(String name) throws IOException {
    if (copied) {
      path = Files.move(path, path.resolveSibling(name));
    }
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    if (copied) {
      Files.deleteIfExists(path);
      Files.deleteIfExists(path.resolveSibling(""));
    }
  }
}
