package io.countersign.coordinator.journal;

import io.countersign.coordinator.journal.internal.EventLookup;
import io.countersign.coordinator.journal.internal.EventSource.Event;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.io.FreeSpace;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;

/** Writes an archive: a journal file with the events of some persistence ids. */
final class ArchiveWriter {
  private static final int CHUNK_OCTETS = 1 << 20;

  private final Path file;
  private final FileChannel to;
  private final int serializer;
  private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();
  private long batch;

  private ArchiveWriter(Path file, FileChannel to, int serializer) {
    this.file = file;
    this.to = to;
    this.serializer = serializer;
    unwritten.writeBytes(Frame.fileHeader());
  }

  static void write(Path file, List<String> ids, EventLookup from, int serializer)
      throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(draft);
    try {
      try (FileChannel to =
          FileChannel.open(
              draft,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              FileAccess.privateFile(draft))) {
        ArchiveWriter writer = new ArchiveWriter(draft, to, serializer);
        for (String id : ids) {
          writer.add(id, from.events(id));
        }
        writer.flush();
        to.force(true);
      }
      DurableFiles.move(draft, file);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  private void add(String id, List<Event> events) throws IOException {
    if (events.isEmpty()) {
      throw new IOException(id + " is no longer in the journal");
    }
    long number = 0;
    for (Event event : events) {
      var stored = new StoredEvent(0, serializer, event.manifest(), "", "", event.bytes());
      byte[] payload = FramePayload.encode(new FramePayload.Write(id, ++number, List.of(stored)));
      unwritten.writeBytes(Frame.encode(payload, ++batch, 0));
      if (unwritten.size() >= CHUNK_OCTETS) {
        flush();
      }
    }
  }

  private void flush() throws IOException {
    if (FreeSpace.of(file) < FileJournalStore.RESERVE_BYTES) {
      throw new IOException(
          "an archive would leave less than %d MiB free in %s"
              .formatted(FileJournalStore.RESERVE_BYTES >> 20, file.resolveSibling("")));
    }
    unwritten.writeTo(Channels.newOutputStream(to));
    unwritten.reset();
  }
}
