package io.countersign.deploy.local.internal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;

/**
 * Classifies a path by whether the service user could redirect it. Root opens a path on that user's
 * behalf only if the caller alone controls it.
 */
public enum PathControl {
  /** The path exists, and the service user can replace no part of it. */
  CALLER,
  /** The path does not exist. The service user may be able to create it at any moment. */
  MISSING,
  /** The path leads through an entry that the service user owns. */
  USER,
  /**
   * The path leads through someone else's directory in which the service user can replace entries.
   */
  SHARED;

  private static final int STICKY = 0x200;
  private static final int MAX_LINKS = 40;

  /**
   * Classifies a path. Walks down from the root, link by link, so that the user cannot change a
   * part that was already checked.
   */
  public static PathControl of(Path path, String user) throws IOException {
    Path descriptors = Path.of("/proc/" + ProcessHandle.current().pid(), "fd");
    List<Path> rest = names(path.toAbsolutePath());
    Path at = Path.of("/");
    int links = 0;
    while (!rest.isEmpty()) {
      Path next = at.resolve(rest.remove(0)).normalize();
      if (!Files.exists(next, LinkOption.NOFOLLOW_LINKS)) {
        return MISSING;
      }
      if (at.equals(descriptors) && rest.isEmpty()) {
        return CALLER;
      }
      PosixFileAttributes entry = attributes(next);
      if (entry.owner().getName().equals(user)
          && (!entry.isRegularFile() || isOpen(attributes(at), user))) {
        return USER;
      }
      if (isOpen(entry, user) && ((int) Files.getAttribute(next, "unix:mode") & STICKY) == 0) {
        return SHARED;
      }
      if (!entry.isSymbolicLink()) {
        at = next;
      } else if (++links > MAX_LINKS) {
        throw new FileSystemException(path.toString(), null, "too many symbolic links");
      } else {
        rest.addAll(0, names(at.resolve(Files.readSymbolicLink(next))));
        at = Path.of("/");
      }
    }
    return CALLER;
  }

  /** Returns true if the user can make the path lead elsewhere. */
  public boolean isRedirectable() {
    return this == USER || this == SHARED;
  }

  private static boolean isOpen(PosixFileAttributes entry, String user) {
    return entry.isDirectory()
        && (entry.permissions().contains(PosixFilePermission.OTHERS_WRITE)
            || (entry.permissions().contains(PosixFilePermission.GROUP_WRITE)
                && entry.group().getName().equals(user)));
  }

  private static PosixFileAttributes attributes(Path path) throws IOException {
    return Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
  }

  private static List<Path> names(Path path) {
    List<Path> names = new ArrayList<>();
    path.forEach(names::add);
    return names;
  }
}
