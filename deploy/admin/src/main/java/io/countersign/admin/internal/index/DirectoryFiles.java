package io.countersign.admin.internal.index;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** The files below a directory. A symbolic link is followed only if it ends inside. */
record DirectoryFiles(Path root) implements IndexFiles {
  @Override
  public Optional<InputStream> open(String path) throws IOException {
    Optional<Path> file = find(path);
    return file.isEmpty() ? Optional.empty() : Optional.of(Files.newInputStream(file.get()));
  }

  @Override
  public boolean has(String path) throws IOException {
    return find(path).isPresent();
  }

  /**
   * @throws IndexException if the path leaves the root, or is not that of a regular file
   */
  Optional<Path> find(String path) throws IOException {
    Path file;
    try {
      file = root.resolve(IndexPaths.normal(path));
    } catch (InvalidPathException e) {
      throw new IndexException(
          "%s cannot be the name of a file here: use a UTF-8 locale, or ask for another name"
              .formatted(IndexPaths.shown(path)));
    }
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Path real = file.toRealPath();
    if (!real.startsWith(root.toRealPath())) {
      throw new IndexException(
          "a symbolic link leads %s out of the repository's directory: put the file itself there"
              .formatted(IndexPaths.shown(path)));
    }
    if (!Files.isRegularFile(real)) {
      throw new IndexException(
          IndexPaths.shown(path) + " is not a regular file: put the file itself there");
    }
    return Optional.of(file);
  }
}
