package io.countersign.client.internal;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * A temporary file that becomes a public file in one step, once it is complete. Closing it removes
 * what was not published.
 */
public final class StagedFile implements AutoCloseable {
  private final Path target;
  private final Path temporary;
  private boolean secret;
  private final Set<PosixFilePermission> execute = EnumSet.noneOf(PosixFilePermission.class);

  private StagedFile(Path target, Path temporary) {
    this.target = target;
    this.temporary = temporary;
  }

  public static StagedFile beside(Path target) throws IOException {
    Path folder = target.toAbsolutePath().resolveSibling("");
    return new StagedFile(target, FileAccess.temporaryFile(folder));
  }

  /** Returns the file to write to. */
  public Path path() {
    return temporary;
  }

  /** Leaves the published file readable only by its owner. */
  public void keepPrivate() {
    secret = true;
  }

  /** Gives the published file the execute permissions of the file that it is a copy of, if any. */
  public void executableLike(Optional<Path> original) throws IOException {
    if (original.isPresent() && hasModes(original.get())) {
      execute.addAll(Files.getPosixFilePermissions(original.get()));
      execute.retainAll(PosixFilePermissions.fromString("--x--x--x"));
    }
  }

  private static boolean hasModes(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Publishes the file, and fails if the target exists. */
  public void create() throws IOException {
    finish();
    Files.move(temporary, target);
    DurableFiles.syncParent(target.toAbsolutePath());
  }

  /** Publishes the file in place of any that exists. */
  public void replace() throws IOException {
    finish();
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncParent(target.toAbsolutePath());
  }

  private void finish() throws IOException {
    try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    if (!secret) {
      FileAccess.publish(temporary);
    }
    if (!execute.isEmpty() && hasModes(temporary)) {
      Set<PosixFilePermission> mode = EnumSet.copyOf(execute);
      mode.addAll(Files.getPosixFilePermissions(temporary));
      Files.setPosixFilePermissions(temporary, mode);
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(temporary);
  }
}
