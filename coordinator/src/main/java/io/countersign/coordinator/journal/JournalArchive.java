package io.countersign.coordinator.journal;

import io.countersign.coordinator.journal.internal.EventLookup;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Access to an archived or copied journal file. Each read scans the whole file. */
public final class JournalArchive {
  /** The name of an archive that was written atomically. Other files were once appended to. */
  private static final Pattern WRITTEN_WHOLE =
      Pattern.compile("archive-.*Z-[0-9a-f]{16}\\.journal");

  private JournalArchive() {}

  /** Callback that receives events in the order in which they were written. */
  @FunctionalInterface
  public interface Reader {
    void event(String manifest, byte[] octets);
  }

  /**
   * Reads the events of one persistence id, ignoring an interrupted write at the end of a journal.
   *
   * @throws JournalDamaged if any other frame is not as it was written
   * @throws IOException if the file is no journal or cannot be read
   */
  public static void read(Path file, String persistenceId, Reader reader) throws IOException {
    scan(
        file,
        write -> {
          if (write.persistenceId().equals(persistenceId)) {
            write.events().forEach(e -> reader.event(e.serializerManifest(), e.octets()));
          }
        });
  }

  /**
   * Returns the persistence ids in a file that begin with a prefix.
   *
   * @throws IOException as {@link #read}
   */
  public static SortedSet<String> persistenceIds(Path file, String prefix) throws IOException {
    SortedSet<String> ids = new TreeSet<>();
    scan(
        file,
        write -> {
          if (write.persistenceId().startsWith(prefix)) {
            ids.add(write.persistenceId());
          }
        });
    return ids;
  }

  /** Returns a reader of a file. Its type is internal. */
  public static EventSource source(Path file) {
    return new ArchiveEvents(file);
  }

  /**
   * Creates or replaces an archive, atomically and durably. The lookup's type is internal.
   *
   * @param serializer the Akka identifier of the events' serializer
   * @throws IOException also if an id has no events, or the disk is nearly full
   */
  public static void write(Path file, List<String> ids, EventLookup from, int serializer)
      throws IOException {
    ArchiveWriter.write(file, ids, from, serializer);
  }

  /** Is told of the progress of a check, and may end it by throwing. */
  @FunctionalInterface
  public interface Progress {
    void afterReading(long bytes) throws IOException;
  }

  /**
   * Reads a whole file.
   *
   * @throws IOException as {@link #read}
   */
  public static void verify(Path file, Progress progress) throws IOException {
    scan(file, write -> {}, progress);
  }

  /** Returns the offset at which the file's whole frames end. */
  static long length(Path file) throws IOException {
    return scan(file, write -> {});
  }

  private static long scan(Path file, Consumer<FramePayload.Write> writes) throws IOException {
    return scan(file, writes, bytes -> {});
  }

  private static long scan(Path file, Consumer<FramePayload.Write> writes, Progress progress)
      throws IOException {
    try (SeekableByteChannel in = Files.newByteChannel(file)) {
      Optional<Integer> version = Frame.version(JournalScan.read(in, 0, Frame.FILE_HEADER_OCTETS));
      if (version.isEmpty()) {
        throw new IOException(file + " is no journal of requests");
      }
      if (version.get() != JournalLimits.VERSION) {
        throw new IOException(
            file + ": " + Versions.unreadable(version.get(), JournalLimits.VERSION));
      }
      long at = Frame.FILE_HEADER_OCTETS;
      long previous = 0;
      long size = in.size();
      while (at < size) {
        EncodedFrame frame;
        try {
          frame = JournalScan.reread(in, at, file.toString());
        } catch (JournalDamaged e) {
          if (WRITTEN_WHOLE.matcher(String.valueOf(file.getFileName())).matches()
              || !isInterruptedWrite(in, previous, at, size)) {
            throw new JournalDamaged(
                file.toString(),
                at,
                "a frame is cut short or its checksum is wrong",
                "Unless the file is still being copied, keep it elsewhere and restore a copy;"
                    + " without one, truncate it to that length, which loses the later requests");
          }
          return at;
        }
        if (frame.payload() instanceof FramePayload.Write write) {
          writes.accept(write);
        }
        progress.afterReading(frame.octets().length);
        previous = at;
        at += Frame.HEADER_OCTETS + frame.octets().length;
      }
      return at;
    }
  }

  /**
   * @param previous the offset of the last good frame, or 0 if there is none
   */
  private static boolean isInterruptedWrite(
      SeekableByteChannel in, long previous, long bad, long size) throws IOException {
    if (size - bad > JournalLimits.BATCH_BYTES) {
      return false;
    }
    long batch =
        Frame.header(JournalScan.read(in, previous, Frame.HEADER_OCTETS), 0)
            .map(last -> last.left() == 0 ? last.batch() + 1 : last.batch())
            .orElse(1L);
    byte[] tail = JournalScan.read(in, bad, Math.toIntExact(size - bad));
    return new TornTail(tail, bad, batch).isUnfinishedWrite(0);
  }
}
