package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.Versions;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The ring's records after number 0, as files of a party: {@code records/000001.jws} and so on
 * beside the file of record number 0 (I3). Each is signed by the swa key and names the one before
 * it, so that the folder needs no trust; whoever has no door of his own is given records by putting
 * the files there. Thread: safe for concurrent use.
 */
public final class RecordFolder implements RecordTaker.Keeper {
  private static final String READER = "reader-version";

  private final RecordFiles files;

  private RecordFolder(Path first) {
    this.files = new RecordFiles(first);
  }

  /** The folder beside a record number 0; it need not be there. */
  public static RecordFolder beside(Path recordFile) {
    return new RecordFolder(recordFile.toAbsolutePath());
  }

  public Path path() {
    return files.directory();
  }

  /** The file of a record. */
  public Path file(long sequence) {
    return files.file(sequence);
  }

  /**
   * Notes in the folder which version of records this build reads. A node that takes its records
   * from here and reports to no coordinator has no other way to announce that.
   */
  public void announceReaderVersion() throws IOException {
    if (!readerVersion().equals(OptionalInt.of(Versions.RECORDS))) {
      files.write(path().resolve(READER), Integer.toString(Versions.RECORDS));
    }
  }

  /** The version that the folder's node has announced; empty if it has not. */
  public OptionalInt readerVersion() throws IOException {
    try (InputStream in = Files.newInputStream(path().resolve(READER))) {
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
    return files.apply(ring, sink::before);
  }

  @Override
  public Optional<String> text(long sequence) throws IOException {
    return files.text(sequence);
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
      other.files.keep(sequence, text.get());
      text = text(++sequence);
    }
  }

  /**
   * @throws FileSystemException if there is another record of that number
   */
  @Override
  public void keep(Ring.Next next) throws IOException {
    files.keep(next.sequence(), next.text());
  }
}
