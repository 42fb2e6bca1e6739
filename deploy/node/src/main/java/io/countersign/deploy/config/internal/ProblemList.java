package io.countersign.deploy.config.internal;

import io.countersign.protocol.internal.text.AddressSecrets;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects all configuration problems before startup, so that an operator can fix them in one pass.
 * Each check of a file adds a problem if it fails, in which {@code what} describes the file. Not
 * thread-safe.
 */
public final class ProblemList {
  private static final Set<PosixFilePermission> OTHERS =
      EnumSet.of(
          PosixFilePermission.GROUP_READ,
          PosixFilePermission.GROUP_WRITE,
          PosixFilePermission.GROUP_EXECUTE,
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.OTHERS_WRITE,
          PosixFilePermission.OTHERS_EXECUTE);

  private static final Set<PosixFilePermission> WRITE =
      EnumSet.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  private final List<String> found = new ArrayList<>();

  /** Directories of secrets already checked, so that each is reported only once. */
  private final Set<Path> folders = new HashSet<>();

  private int permissionProblems;
  private int clockProblems;

  /** Adds a problem, worded as its cause and remedy. */
  public void add(String problem) {
    found.add(AddressSecrets.hide(problem));
  }

  public int count() {
    return found.size();
  }

  public boolean isEmpty() {
    return found.isEmpty();
  }

  public List<String> all() {
    return List.copyOf(found);
  }

  /** Returns true if all problems concern file permissions. */
  public boolean permissionsOnly() {
    return permissionProblems == found.size();
  }

  /** Returns true if a wrong clock would explain all problems. */
  public boolean timeOnly() {
    return clockProblems == found.size();
  }

  /** Returns a message that lists problems under a heading. */
  public static String message(String heading, List<String> problems) {
    return heading + ":\n  - " + String.join("\n  - ", problems);
  }

  /** Checks for a readable file, and returns true if it is one. */
  public boolean readable(String what, Path file) {
    if (!Files.exists(file) && !Files.notExists(file)) {
      addPermissionProblem(
          what
              + " "
              + file
              + " is not accessible: its parent directories must be open to the user who runs the"
              + " node");
      return false;
    }
    if (!Files.exists(file)) {
      add(what + " " + file + " is missing: put it back from the backup or the ceremony's output");
      return false;
    }
    if (!Files.isRegularFile(file)) {
      add(what + " " + file + " is not a file: name the file itself");
      return false;
    }
    if (!Files.isReadable(file)) {
      addPermissionProblem(
          what + " " + file + " cannot be read: give it to the user who runs the node (chown)");
      return false;
    }
    return true;
  }

  /** Checks for a readable file that only its owner can change, because its content is trusted. */
  public boolean trusted(String what, Path file) {
    return readable(what, file) && hasNone(WRITE, what, file, "go-w");
  }

  /**
   * Checks for a readable file that is private to its owner, in a private directory. Anyone who
   * could write to the directory could replace the file.
   */
  public boolean secret(String what, Path file) {
    Path folder = file.toAbsolutePath().normalize().resolveSibling("");
    return readable(what, file)
        && isPrivate(what, file, "600")
        && (!folders.add(folder) || isPrivate("directory of the " + what, folder, "700"));
  }

  /**
   * Checks that the file is not a symbolic link, because the guard must be able to destroy the
   * secret itself.
   */
  public void notLink(String what, Path file) {
    if (Files.isSymbolicLink(file)) {
      add(
          what
              + " "
              + file
              + " is a link, and the guard must be able to destroy it: put the file itself there");
    }
  }

  /** Checks for a directory that is private to its owner. */
  public boolean privateFolder(String what, Path folder) {
    if (!Files.isDirectory(folder)) {
      add(what + " " + folder + " is missing: put it back, or create it with mode 0700");
      return false;
    }
    if (!Files.isReadable(folder)) {
      addPermissionProblem(
          what + " " + folder + " cannot be read: give it to the user who runs the node");
      return false;
    }
    return isPrivate(what, folder, "700");
  }

  /**
   * Checks for a private, writable directory. Never creates it: a node that has lost its state must
   * not start afresh.
   */
  public boolean writableFolder(String what, Path folder) {
    if (!Files.isDirectory(folder)) {
      add(what + " " + folder + " is missing: put it back with all that was in it");
      return false;
    }
    if (!Files.isWritable(folder)) {
      addPermissionProblem(
          what
              + " "
              + folder
              + " cannot be written: give it to the user who runs the node (chown)");
      return false;
    }
    return isPrivate(what, folder, "700");
  }

  private boolean isPrivate(String what, Path path, String mode) {
    return hasNone(OTHERS, what, path, mode);
  }

  private boolean hasNone(Set<PosixFilePermission> unwanted, String what, Path path, String mode) {
    try {
      if (Files.getFileAttributeView(path, PosixFileAttributeView.class) == null) {
        return true; // A file system without POSIX modes relies on its own access control.
      }
      Set<PosixFilePermission> given = Files.getPosixFilePermissions(path);
      if (given.stream().anyMatch(unwanted::contains)) {
        addPermissionProblem(
            what
                + " "
                + path
                + " is open to others ("
                + PosixFilePermissions.toString(given)
                + "): run chmod "
                + mode);
        return false;
      }
      return true;
    } catch (IOException e) {
      addPermissionProblem(what + " " + path + ": its mode cannot be read (" + Causes.of(e) + ")");
      return false;
    }
  }

  /** Adds a problem that correcting this machine's clock would solve. */
  public void addClockProblem(String problem) {
    clockProblems++;
    add(problem);
  }

  private void addPermissionProblem(String problem) {
    permissionProblems++;
    add(problem);
  }
}
