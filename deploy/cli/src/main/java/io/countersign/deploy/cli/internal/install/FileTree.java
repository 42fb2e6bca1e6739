package io.countersign.deploy.cli.internal.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.IOUtils;

/**
 * Writes a package's entries into a new directory. It makes only regular files and directories, so
 * no entry can redirect a later one.
 */
final class FileTree {
  private static final int SETUID_OR_SETGID = 06000;
  private static final int MAX_NAME_BYTES = 1024;
  private static final int MAX_PART_BYTES = 255;

  private final Path root;
  private final Unpacker.Limits limits;
  private final List<Path> written = new ArrayList<>();
  private final byte[] buffer = new byte[64 * 1024];
  private int entries;
  private int files;
  private long bytes;

  FileTree(Path root, Unpacker.Limits limits) throws IOException {
    this.root = root;
    this.limits = limits;
    written.add(createDirectory(root));
  }

  /** Creates a directory of mode 0755, whatever the umask is. */
  static Path createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory);
    return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  static CommandFailure refused(String cause) {
    return new CommandFailure(
        ExitCode.REFUSED,
        "the package is refused: " + cause + ". Ask its publisher for a corrected one");
  }

  static CommandFailure refused(String entry, String cause) {
    return refused("its entry '" + Name.printable(entry) + "' " + cause);
  }

  void directory(String name) throws IOException {
    Path path = resolve(name);
    if (Files.isDirectory(path)) {
      // Archives may list a directory after its files, or again; both count.
      count();
    } else {
      directories(path, name);
    }
  }

  /** Writes a file. Only its owner may write to it, whatever the mode says. */
  void file(String name, int mode, long size, InputStream content) throws IOException {
    Path path = resolve(name);
    if ((mode & SETUID_OR_SETGID) != 0) {
      throw refused(name, "has the setuid or setgid bit");
    }
    if (size < 0 || size > limits.bytes() - bytes) {
      throw refused("it unpacks to more than the limit of " + limits.bytes() + " bytes");
    }
    if (Files.exists(path)) {
      throw refused(name, "appears twice");
    }
    directories(path.resolveSibling(""), name);
    count();
    try (FileChannel out =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long copied = IOUtils.copyLarge(content, Channels.newOutputStream(out), 0, size, buffer);
      if (copied != size || content.read() >= 0) {
        throw refused(name, "does not have the size that it declares");
      }
      Files.setAttribute(path, "unix:mode", (mode & 0755) | 0400);
    }
    bytes += size;
    files++;
    written.add(path);
  }

  /** Syncs everything, only now so that a refusal is quick, and returns the number of files. */
  int finish() throws IOException {
    if (files == 0) {
      throw refused("it holds no file");
    }
    for (Path path : written) {
      try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
    return files;
  }

  private void directories(Path path, String entry) throws IOException {
    if (Files.isDirectory(path)) {
      return;
    }
    if (Files.exists(path)) {
      throw refused(entry, "uses a file's name for a directory");
    }
    directories(path.resolveSibling(""), entry);
    count();
    written.add(createDirectory(path));
  }

  private void count() {
    requireRoomFor(++entries);
  }

  void requireRoomFor(long allEntries) {
    if (allEntries > limits.entries()) {
      throw refused("it has more than the limit of " + limits.entries() + " entries");
    }
  }

  private Path resolve(String name) {
    if (name.startsWith("/") || name.matches("(?s)[A-Za-z]:[/\\\\].*")) {
      throw refused(name, "has an absolute name");
    }
    if (name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      throw refused(name, "has a name of more than " + MAX_NAME_BYTES + " bytes");
    }
    if (name.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
      throw refused(name, "has a backslash or a control character in its name");
    }
    Path path = root;
    for (String part : name.split("/", -1)) {
      if (part.equals("..")) {
        throw refused(name, "has '..' in its name");
      }
      if (part.getBytes(UTF_8).length > MAX_PART_BYTES) {
        throw refused(name, "has a name with a part of more than " + MAX_PART_BYTES + " bytes");
      }
      try {
        path = part.equals(".") ? path : path.resolve(part);
      } catch (InvalidPathException e) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "this locale cannot write the name '" + Name.printable(name) + "': set LC_ALL=C.UTF-8");
      }
    }
    return path;
  }
}
