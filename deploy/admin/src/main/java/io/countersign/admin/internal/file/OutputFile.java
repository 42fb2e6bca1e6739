package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.StagedFile;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The destination of a command's result: a file, a pipe, a device or standard output.
 *
 * <p>A file is replaced atomically, at the end of any symbolic links, and never if it is one of the
 * command's inputs. Anything else is a stream: it is written once and never read.
 */
public final class OutputFile {
  /** The name that stands for standard output. */
  public static final String STANDARD_OUTPUT = "-";

  /** Longer than any signature or token. */
  private static final int SHORT_CONTENT = 4096;

  private static final int PIECE = 64 * 1024;

  /** Policy for a file that exists with other content. */
  public enum Existing {
    /** Refuse; the command has no {@code --force}. */
    KEEP,
    /** Refuse, and suggest {@code --force}. */
    KEEP_UNLESS_FORCED,
    REPLACE;

    public static Existing forced(boolean force) {
      return force ? REPLACE : KEEP_UNLESS_FORCED;
    }
  }

  private enum Kind {
    FILE,
    STREAM,
    STANDARD_OUTPUT
  }

  private final String name;
  private final Path path;
  private final Kind kind;
  private final Existing existing;

  private OutputFile(String name, Path path, Kind kind, Existing existing) {
    this.name = name;
    this.path = path;
    this.kind = kind;
    this.existing = existing;
  }

  /**
   * Checks a destination without changing it. Call this before anybody is asked to approve.
   *
   * @param name as the user gave it
   * @param inputs the files that the command reads
   * @throws AdminException if it is an input or a folder, or cannot be written
   */
  public static OutputFile of(String name, Existing existing, Collection<Path> inputs) {
    try {
      OutputFile output = resolve(name, existing);
      output.requireNoneOf(inputs);
      if (output.kind == Kind.FILE) {
        output.requireWritableFolder();
      }
      return output;
    } catch (IOException e) {
      throw unwritable(name, reason(e));
    }
  }

  /**
   * A name that the command derived and the user never typed, such as {@code FILE.sig}. A link of
   * that name may have come with an unpacked archive, and may lead to a key.
   *
   * @throws AdminException if it is a symbolic link
   */
  public static String derived(String name) {
    if (Files.isSymbolicLink(Path.of(name))) {
      throw new AdminException(Reason.LOCAL, name + " is a symbolic link: remove it");
    }
    return name;
  }

  /** Returns true if the name ends with a separator, of which Windows has two. */
  public static boolean namesDirectory(String name) {
    return name.endsWith("/") || name.endsWith(File.separator);
  }

  private static OutputFile resolve(String name, Existing existing) throws IOException {
    if (name.equals(STANDARD_OUTPUT)) {
      return new OutputFile(name, Streams.STANDARD_OUTPUT, Kind.STANDARD_OUTPUT, existing);
    }
    Path given = Path.of(name);
    // The kernel follows the links first, so that its rules for links in shared folders apply.
    Optional<BasicFileAttributes> found = attributes(given);
    if (namesDirectory(name) || found.filter(BasicFileAttributes::isDirectory).isPresent()) {
      throw new AdminException(Reason.LOCAL, name + " is a directory: name a file");
    }
    Path target = Streams.followLinks(given);
    if (Streams.isDescriptor(target)) {
      if (target.endsWith("1")) {
        return new OutputFile(name, target, Kind.STANDARD_OUTPUT, existing);
      }
      if (!Streams.isOpenForWriting(target)) {
        throw unwritable(name, "that file descriptor is not open for writing");
      }
      return new OutputFile(name, target, Kind.STREAM, existing);
    }
    boolean stream = found.filter(BasicFileAttributes::isOther).isPresent();
    if (stream && !Files.isWritable(target)) {
      throw new AccessDeniedException(name);
    }
    return new OutputFile(name, target, stream ? Kind.STREAM : Kind.FILE, existing);
  }

  private static Optional<BasicFileAttributes> attributes(Path path) throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private void requireNoneOf(Collection<Path> inputs) throws IOException {
    if (!Files.isRegularFile(path)) {
      return;
    }
    for (Path input : inputs) {
      if (Files.exists(input) && Files.isSameFile(path, input)) {
        throw new AdminException(
            Reason.LOCAL,
            (isStandardOutput() ? "standard output" : name)
                + " is the same file as the input "
                + input
                + ", which is never overwritten: name another output");
      }
    }
  }

  private void requireWritableFolder() {
    if (!Files.isDirectory(folder())) {
      throw new AdminException(
          Reason.LOCAL,
          "cannot write %s: the directory %s does not exist%s. Create it, or name another output"
              .formatted(name, folder(), Streams.workingFolderHint()));
    }
    try {
      Files.delete(temporary());
    } catch (IOException e) {
      throw unwritable(name, "no file can be created in " + folder() + " (" + reason(e) + ")");
    }
  }

  /** Returns false for a pipe, a device and standard output. */
  public boolean isFile() {
    return kind == Kind.FILE;
  }

  /** Returns true if an existing file is replaced, whatever it holds. */
  public boolean isForced() {
    return existing == Existing.REPLACE;
  }

  /** Returns this destination with permission to replace whatever it holds. */
  public OutputFile forced() {
    return new OutputFile(name, path, kind, Existing.REPLACE);
  }

  public boolean isStandardOutput() {
    return kind == Kind.STANDARD_OUTPUT;
  }

  /** Returns true if what is written may be shown on a terminal. */
  public boolean mayBeTerminal() {
    return !isFile() && Streams.mayBeTerminal(path);
  }

  /** Returns true if both names lead to one file, which need not exist yet. */
  public boolean isSameAs(OutputFile other) throws IOException {
    return isFile()
        && other.isFile()
        && path.getFileName().equals(other.path.getFileName())
        && Files.isSameFile(folder(), other.folder());
  }

  /**
   * Refuses standard output if {@code --format json} needs it.
   *
   * @return this
   */
  public OutputFile apartFromJson(boolean json) {
    if (json && isStandardOutput()) {
      throw new AdminException(
          Reason.LOCAL,
          "--format json and the result both need standard output: use --output FILE");
    }
    return this;
  }

  /** Returns the first few KiB of an existing file that is not empty. */
  public Optional<Octets> content() {
    return content(SHORT_CONTENT);
  }

  /** As {@link #content()}, with up to so many bytes. */
  public Optional<Octets> content(int most) {
    if (!isFile()) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(most);
      return bytes.length == 0 ? Optional.empty() : Optional.of(Octets.of(bytes));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw unwritable(name, "it exists and cannot be read (" + reason(e) + ")");
    }
  }

  /**
   * Checks early that writing will not be refused because of an existing file.
   *
   * @param equivalent accepts short content that the result may replace, such as another valid
   *     signature of the same document
   */
  public void requireReplaceable(Predicate<Octets> equivalent) {
    if (existing != Existing.REPLACE && content().filter(equivalent.negate()).isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          name
              + " exists with different content and was not changed; "
              + (existing == Existing.KEEP
                  ? "move it away, or name another output"
                  : "move it away, or use --force"));
    }
  }

  /** Writes a result that everybody may read. */
  public void write(Octets result) throws InterruptedException {
    write(result, content -> false);
  }

  /**
   * Writes a result that everybody may read.
   *
   * @param equivalent as for {@link #requireReplaceable}
   */
  public void write(Octets result, Predicate<Octets> equivalent) throws InterruptedException {
    write(result, equivalent, /* secret= */ false);
  }

  /** Fills a temporary file with a result. */
  @FunctionalInterface
  public interface Producer {
    void writeTo(Path file) throws IOException;
  }

  /** Writes a public result of any size. Nothing appears unless the producer succeeds. */
  public void writeStaged(Producer producer) throws IOException, InterruptedException {
    writeStaged(producer, Optional.empty());
  }

  /** As {@link #writeStaged(Producer)}, for a copy that is executable if its original is. */
  public void writeStaged(Producer producer, Optional<Path> original)
      throws IOException, InterruptedException {
    writeStaged(producer, original, /* secret= */ false);
  }

  /** As {@link #writeStaged(Producer)}, for a result that only its owner may read. */
  public void writeStagedPrivately(Producer producer) throws IOException, InterruptedException {
    writeStaged(producer, Optional.empty(), /* secret= */ true);
  }

  private void writeStaged(Producer producer, Optional<Path> original, boolean secret)
      throws IOException, InterruptedException {
    if (isFile()) {
      try (StagedFile staged = StagedFile.beside(path)) {
        staged.path().toFile().deleteOnExit(); // A signal does not close it.
        producer.writeTo(staged.path());
        staged.executableLike(original);
        if (secret) {
          if (!isForced() && Files.exists(path) && Files.mismatch(path, staged.path()) < 0) {
            return;
          }
          staged.keepPrivate();
        }
        requireReplaceable(content -> false);
        staged.replace();
      }
      return;
    }
    Path temporary = FileAccess.temporaryFile(stagingFolder());
    try {
      producer.writeTo(temporary);
      stream(temporary);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private void stream(Path result) throws InterruptedException {
    try (InputStream in = Files.newInputStream(result)) {
      if (isStandardOutput()) {
        for (byte[] piece = in.readNBytes(PIECE); piece.length > 0; piece = in.readNBytes(PIECE)) {
          Streams.writeToStandardOutput(piece);
        }
      } else {
        try (OutputStream out = Streams.open(path, Streams.READER_WAIT)) {
          in.transferTo(out);
        }
      }
    } catch (IOException e) {
      throw unwritable(name, reason(e));
    }
  }

  /** Writes a result that only its owner may read. */
  public void writePrivately(Octets result) throws InterruptedException {
    write(result, content -> false, /* secret= */ true);
  }

  private void write(Octets result, Predicate<Octets> equivalent, boolean secret)
      throws InterruptedException {
    try {
      if (isStandardOutput()) {
        Streams.writeToStandardOutput(result.toByteArray());
      } else if (kind == Kind.STREAM) {
        Streams.write(path, result.toByteArray(), Streams.READER_WAIT);
      } else if (existing == Existing.REPLACE
          || !content(result.length() + 1).equals(Optional.of(result))) {
        requireReplaceable(equivalent);
        replace(result, secret);
      }
    } catch (IOException e) {
      throw unwritable(name, reason(e));
    }
  }

  private void replace(Octets result, boolean secret) throws IOException {
    Path temporary = temporary();
    try {
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        DurableFiles.writeAndSync(channel, result.toByteArray());
      }
      if (!secret) {
        FileAccess.publish(temporary);
      }
      Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Returns the directory in which a result is put together. */
  public Path stagingFolder() {
    return isFile() ? folder() : Path.of(System.getProperty("java.io.tmpdir"));
  }

  private Path folder() {
    return path.toAbsolutePath().resolveSibling("");
  }

  private Path temporary() throws IOException {
    return FileAccess.temporaryFile(folder());
  }

  private static AdminException unwritable(String name, String reason) {
    return new AdminException(
        Reason.LOCAL, "cannot write " + name + ": " + reason + ". Name another output");
  }

  /** Returns the cause without the file's name, which may be that of a temporary file. */
  private static String reason(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof FileSystemException e) {
      return e.getReason() == null ? "the file system refuses it" : e.getReason();
    }
    return Causes.of(failure);
  }

  /** Returns the name as the user gave it. */
  @Override
  public String toString() {
    return name;
  }
}
