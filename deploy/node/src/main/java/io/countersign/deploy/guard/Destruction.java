package io.countersign.deploy.guard;

import io.countersign.device.GuardSetup;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Securely deletes an erased device's encrypted shares, share passphrase and key agreement key.
 * Each file is overwritten with random bytes, synced and deleted, and then its directory is synced.
 * For a symbolic link, the target is destroyed first. A failure on one file does not stop the
 * others; a file that cannot be overwritten is still deleted, and reported.
 *
 * <p>A copy-on-write disk may keep old blocks. Where that matters, encrypt the disk and make its
 * key one of these files. Idempotent; not thread-safe.
 */
public final class Destruction implements GuardSetup.Destruction {
  private static final int CHUNK = 64 * 1024;
  private static final Set<PosixFilePermission> OWNERS =
      PosixFilePermissions.fromString("rw-------");

  private final Path note;
  private final Path shares;
  private final List<Path> files;
  private final Listing listing;
  private final SecureRandom random = new SecureRandom();
  private final Set<String> onlyRemoved = new LinkedHashSet<>();

  /** Lists a directory. */
  @FunctionalInterface
  interface Listing {
    Stream<Path> of(Path folder) throws IOException;
  }

  /**
   * @param note the marker file for an erased device; written first so that an interrupted erasure
   *     is detected, and again at the end if the first write failed
   * @param shares a directory whose files are all destroyed
   * @param files other files, destroyed before the shares
   */
  @SuppressWarnings("StreamResourceLeak") // The caller of the listing closes it.
  public Destruction(Path note, Path shares, List<Path> files) {
    this(note, shares, files, Files::list);
  }

  Destruction(Path note, Path shares, List<Path> files, Listing listing) {
    this.note = note;
    this.shares = shares;
    this.files = List.copyOf(files);
    this.listing = listing;
  }

  /** Securely deletes a directory tree, without following symbolic links. Idempotent. */
  public static void ofTree(Path folder) throws IOException {
    if (Files.notExists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    SecureRandom random = new SecureRandom();
    List<Path> deepestFirst;
    try (Stream<Path> all = Files.walk(folder)) {
      deepestFirst = all.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : deepestFirst) {
      overwriteIfThere(file, random);
      removeIfThere(file);
    }
  }

  @Override
  public List<String> run() throws IOException {
    IOException notNoted = attempted(note, this::writeMarker);
    IOException failed = null;
    for (Path file : files) {
      failed = joined(failed, destroyed(file));
    }
    List<Path> inside = new ArrayList<>();
    failed = joined(failed, attempted(shares, folder -> list(folder, inside)));
    for (Path file : inside) {
      failed = joined(failed, destroyed(file));
    }
    if (notNoted != null || !onlyRemoved.isEmpty()) {
      failed = joined(failed, attempted(note, this::writeMarker));
    }
    if (failed != null) {
      throw failed;
    }
    return List.copyOf(onlyRemoved);
  }

  /** Collects the directory's files, keeping those found before any read error. */
  private void list(Path folder, List<Path> inside) throws IOException {
    if (Files.notExists(folder)) {
      return;
    }
    try (Stream<Path> all = listing.of(folder)) {
      all.filter(file -> !Files.isDirectory(file)).forEach(inside::add);
    } catch (UncheckedIOException e) {
      throw new IOException("cannot list the whole directory: " + Causes.of(e), e);
    }
  }

  private @Nullable IOException destroyed(Path file) {
    if (!Files.isSymbolicLink(file)) {
      return destroyedItself(file);
    }
    IOException failed = attempted(file, this::destroyTarget);
    return failed == null ? attempted(file, Destruction::removeIfThere) : failed;
  }

  private void destroyTarget(Path link) throws IOException {
    Path target;
    try {
      target = link.toRealPath();
    } catch (NoSuchFileException e) {
      return; // A dangling link.
    }
    IOException failed = destroyedItself(target);
    if (failed != null) {
      throw failed;
    }
  }

  private @Nullable IOException destroyedItself(Path file) {
    IOException notOverwritten = attempted(file, one -> overwriteIfThere(one, random));
    IOException notRemoved = attempted(file, Destruction::removeIfThere);
    if (notOverwritten != null && Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
      onlyRemoved.add(Causes.of(notOverwritten));
      return notRemoved;
    }
    return joined(notOverwritten, notRemoved);
  }

  /** An operation on one file. */
  @FunctionalInterface
  private interface Act {
    void on(Path file) throws IOException;
  }

  private static @Nullable IOException attempted(Path file, Act act) {
    try {
      act.on(file);
      return null;
    } catch (IOException e) {
      return new IOException(file + ": " + Causes.of(e), e);
    }
  }

  private static @Nullable IOException joined(
      @Nullable IOException first, @Nullable IOException next) {
    if (first == null || next == null) {
      return first == null ? next : first;
    }
    first.addSuppressed(next);
    return first;
  }

  private void writeMarker(Path file) throws IOException {
    StringBuilder text =
        new StringBuilder("erased by the guard of this device; its log says why\n");
    onlyRemoved.forEach(
        one -> text.append("removed without being overwritten: ").append(one).append('\n'));
    Files.writeString(
        file, text, StandardOpenOption.CREATE, StandardOpenOption.SYNC, StandardOpenOption.WRITE);
  }

  private static void overwriteIfThere(Path file, SecureRandom random) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    PosixFileAttributeView modes = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (modes != null) {
      modes.setPermissions(OWNERS); // The secret file may be read-only.
    }
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      long left = channel.size();
      byte[] noise = new byte[(int) Math.min(left, CHUNK)];
      while (left > 0) {
        random.nextBytes(noise);
        left -= channel.write(ByteBuffer.wrap(noise, 0, (int) Math.min(left, CHUNK)));
      }
      channel.force(true);
    }
  }

  private static void removeIfThere(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      DurableFiles.syncParent(file);
    }
  }
}
