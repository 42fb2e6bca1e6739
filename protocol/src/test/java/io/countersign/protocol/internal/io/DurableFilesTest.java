package io.countersign.protocol.internal.io;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the content, permissions and leftovers of files written by {@link DurableFiles}. */
class DurableFilesTest {
  @Test
  void createsAPrivateFileOnlyOnce(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("key");
    DurableFiles.create(file, new byte[] {1, 2});
    assertThrows(FileAlreadyExistsException.class, () -> DurableFiles.create(file, new byte[1]));
    assertArrayEquals(new byte[] {1, 2}, Files.readAllBytes(file));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void replacesWithoutFollowingALeftoverLink(@TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("key"), new byte[] {1, 2, 3});
    Path other = Files.write(directory.resolve("other"), new byte[] {9});
    Path leftover = Files.createSymbolicLink(directory.resolve("key.new"), other);
    DurableFiles.replace(file, new byte[] {4});
    assertArrayEquals(new byte[] {4}, Files.readAllBytes(file));
    assertArrayEquals(new byte[] {9}, Files.readAllBytes(other));
    assertFalse(Files.exists(leftover));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void reportsADirectoryThatCannotBeSynced(@TempDir Path directory) {
    assertThrows(
        NoSuchFileException.class, () -> DurableFiles.syncParent(directory.resolve("missing/key")));
  }
}
