package io.countersign.client.internal.pkcs11;

import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import jdk.net.ExtendedSocketOptions;

/** A Unix socket of mode 0600 in a directory of mode 0700 that belongs to this process's user. */
final class PrivateSocket implements AutoCloseable {
  /** The longest path that Java can bind on every Unix. */
  private static final int MAX_PATH_BYTES = 102;

  /** Tools that wait for a place do so in the queue of the socket. */
  private static final int BACKLOG = 1024;

  private static final int FILE_TYPE = 0xf000;
  private static final int SOCKET_TYPE = 0xc000;

  private final Path path;
  private final boolean ownsDirectory;
  private final ServerSocketChannel channel;
  private final UserPrincipal user;

  private PrivateSocket(
      Path path, boolean ownsDirectory, ServerSocketChannel channel, UserPrincipal user) {
    this.path = path;
    this.ownsDirectory = ownsDirectory;
    this.channel = channel;
    this.user = user;
  }

  /** Listens at the path. A missing directory is created, and deleted again on closing. */
  static PrivateSocket listen(Path given) throws IOException {
    Path path = given.toAbsolutePath().normalize();
    if (path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
      throw new IOException(
          "%s is too long for a socket: choose a path of at most %d bytes"
              .formatted(path, MAX_PATH_BYTES));
    }
    Path directory = path.resolveSibling("");
    boolean created = !Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
    if (created) {
      Files.createDirectory(directory, FileAccess.privateDirectory(directory));
    }
    UserPrincipal user = requirePrivate(directory);
    removeIfStale(path);
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.bind(UnixDomainSocketAddress.of(path), BACKLOG);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    return new PrivateSocket(path, created, channel, user);
  }

  /** Checks that only this process's user can enter the directory, and returns that user. */
  private static UserPrincipal requirePrivate(Path directory) throws IOException {
    String mode =
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS));
    if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) && mode.equals("rwx------")) {
      // Java tells a process its user only as the owner of a file that it creates.
      Path probe = Files.createTempFile(directory, ".owner", "");
      UserPrincipal user = Files.getOwner(probe);
      Files.delete(probe);
      if (user.equals(Files.getOwner(directory))) {
        return user;
      }
    }
    throw new IOException(
        directory
            + " is not a directory of yours with mode 700: put the socket in one, or in a directory"
            + " that does not exist yet");
  }

  /** Removes the socket of a server that was killed. Any other file stays. */
  private static void removeIfStale(Path path) throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    if ((mode & FILE_TYPE) != SOCKET_TYPE) {
      throw new IOException(path + " exists and is not a socket: choose another path");
    }
    try {
      SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
    } catch (ConnectException nobodyListens) {
      Files.delete(path);
      return;
    }
    throw new IOException(
        "a server listens on " + path + " already: stop it, or choose another path");
  }

  Path path() {
    return path;
  }

  UserPrincipal user() {
    return user;
  }

  SocketChannel accept() throws IOException {
    return channel.accept();
  }

  /** Returns the user of the process at the other end, as the kernel reports it. */
  static UserPrincipal peerOf(SocketChannel connection) throws IOException {
    return connection.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
  }

  @Override
  public synchronized void close() throws IOException {
    if (channel.isOpen()) {
      channel.close();
      Files.deleteIfExists(path);
      if (ownsDirectory) {
        try {
          Files.deleteIfExists(path.resolveSibling(""));
        } catch (DirectoryNotEmptyException e) {
          // The user has put a file there, so it stays.
        }
      }
    }
  }
}
