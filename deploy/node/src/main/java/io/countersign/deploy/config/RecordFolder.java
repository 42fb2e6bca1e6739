package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.LocalizedNames;
import io.countersign.protocol.evidence.internal.Versions;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The ring's records after number 0, as files of a party: {@code records/000001.jws} and so on
 * beside the file of record number 0 (I3). Each is signed by the swa key and names the one before
 * it, so that the folder needs no trust; whoever has no door of his own is given records by putting
 * the files there. Thread: safe for concurrent use.
 */
public final class RecordFolder implements RecordTaker.Keeper {
  private static final String NAME = "records";
  private static final String READER = "reader-version";
  private static final Set<PosixFilePermission> OWNER_FOLDER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> OWNER_FILE =
      PosixFilePermissions.fromString("rw-------");

  private final Path first;
  private final Path folder;

  private RecordFolder(Path first) {
    this.first = first;
    this.folder = first.resolveSibling(NAME);
  }

  /** The folder beside a record number 0; it need not be there. */
  public static RecordFolder beside(Path recordFile) {
    return new RecordFolder(recordFile.toAbsolutePath());
  }

  public Path path() {
    return folder;
  }

  /** The file of a record. */
  public Path file(long sequence) {
    return sequence == 0
        ? first
        : LocalizedNames.resolve(folder, "", String.format(Locale.ROOT, "%06d", sequence), ".jws");
  }

  /**
   * Notes in the folder which version of records this build reads. A node that takes its records
   * from here and reports to no coordinator has no other way to announce that.
   */
  public void announceReaderVersion() throws IOException {
    if (!readerVersion().equals(OptionalInt.of(Versions.RECORDS))) {
      Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(OWNER_FOLDER));
      Path fresh = fresh(folder.resolve(READER));
      write(fresh, (Versions.RECORDS + "\n").getBytes(StandardCharsets.US_ASCII));
      Files.move(fresh, folder.resolve(READER), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** The version that the folder's node has announced; empty if it has not. */
  public OptionalInt readerVersion() throws IOException {
    try (InputStream in = Files.newInputStream(folder.resolve(READER))) {
      String text = new String(in.readNBytes(16), StandardCharsets.US_ASCII).strip();
      return text.matches("[1-9][0-9]?")
          ? OptionalInt.of(Integer.parseInt(text))
          : OptionalInt.empty();
    } catch (NoSuchFileException none) {
      return OptionalInt.empty();
    }
  }

  /** Is told of a record before it comes into force. */
  @FunctionalInterface
  public interface Sink {
    /**
     * @throws IOException if it must not come into force
     */
    void before(Ring.Next next) throws IOException;
  }

  /** As {@link #obey(Ring, Sink)} where nobody has to be told. */
  public int obey(Ring ring) throws IOException {
    return obey(ring, next -> {});
  }

  /**
   * Puts in force whatever comes after the record in force.
   *
   * @return how many records that were
   * @throws EvidenceException naming the file, if one is not the next record
   * @throws IOException naming the file
   */
  public int obey(Ring ring, Sink sink) throws IOException {
    int taken = 0;
    Optional<String> next = text(ring.sequence() + 1);
    while (next.isPresent()) {
      try {
        Ring.Next read = ring.next(next.get());
        sink.before(read);
        ring.take(read);
      } catch (EvidenceException e) {
        throw new EvidenceException(e.check(), file(ring.sequence() + 1) + ": " + e.getMessage());
      }
      taken++;
      next = text(ring.sequence() + 1);
    }
    return taken;
  }

  @Override
  public Optional<String> text(long sequence) throws IOException {
    Path file = file(sequence);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    if (Files.size(file) > Jws.MAX_CHARS) {
      throw new FileSystemException(file.toString(), null, "is too long for a record");
    }
    return Optional.of(TextFile.line(file, Jws.MAX_CHARS));
  }

  /**
   * Gives another folder the records that it lacks.
   *
   * @throws IOException naming the file
   */
  public void copyTo(RecordFolder other) throws IOException {
    long sequence = 1;
    Optional<String> text = text(sequence);
    while (text.isPresent()) {
      other.keep(sequence, text.get());
      text = text(++sequence);
    }
  }

  /**
   * @throws FileSystemException if there is another record of that number
   */
  @Override
  public void keep(Ring.Next next) throws IOException {
    keep(next.sequence(), next.text());
  }

  private synchronized void keep(long sequence, String text) throws IOException {
    Path file = file(sequence);
    Optional<String> kept = text(sequence);
    if (kept.isPresent()) {
      if (!kept.get().equals(text)) {
        throw new FileSystemException(
            file.toString(), null, "is another record of number " + sequence);
      }
      return;
    }
    Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(OWNER_FOLDER));
    Path fresh = fresh(file);
    try {
      write(fresh, (text + "\n").getBytes(StandardCharsets.US_ASCII));
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (NoSuchFileException cleared) {
      if (text(sequence).filter(text::equals).isEmpty()) {
        throw cleared;
      }
    }
    clear(file);
    try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }

  /** A name of its own: other processes may be giving this folder the same file. */
  private Path fresh(Path file) throws IOException {
    return Files.createTempFile(
        folder, file.getFileName() + ".", ".new", PosixFilePermissions.asFileAttribute(OWNER_FILE));
  }

  /** Whoever is about to put the same record there finds it, and what a crash left goes. */
  private void clear(Path file) throws IOException {
    try (DirectoryStream<Path> left =
        Files.newDirectoryStream(folder, file.getFileName() + ".*new")) {
      for (Path one : left) {
        Files.deleteIfExists(one);
      }
    }
  }

  private static void write(Path file, byte[] octets) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer left = ByteBuffer.wrap(octets);
      while (left.hasRemaining()) {
        channel.write(left);
      }
      channel.force(true);
    }
  }
}
