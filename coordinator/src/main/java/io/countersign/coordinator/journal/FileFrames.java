package io.countersign.coordinator.journal;

import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.io.Reader;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Implements {@link JournalFrames} for a {@link JournalFile}, so that the replication can read and
 * append the file's encoded writes.
 */
record FileFrames(JournalStore store, EventIndex index, JournalWriter writer, DamageWatch watch)
    implements JournalFrames {
  @Override
  public void check(byte[] frame, EventFilter filter) throws IOException {
    if (frame.length > JournalLimits.FRAME_BYTES) {
      throw new IOException("a frame of " + frame.length + " bytes");
    }
    if (!(FramePayload.decode(frame) instanceof FramePayload.Write write)) {
      throw new IOException("a deletion of events, which no coordinator makes");
    }
    for (StoredEvent event : write.events()) {
      if (!event.eventManifest().isEmpty()
          || !filter.accepts(
              write.persistenceId(), event.serializerId(), event.serializerManifest())) {
        throw new IOException(
            "an event of the unknown kind '%s'"
                .formatted(Name.printable(event.serializerManifest())));
      }
    }
  }

  @Override
  public boolean appendNew(List<byte[]> frames) throws IOException {
    List<EncodedFrame> continuing = new ArrayList<>();
    Map<String, Long> highest = new HashMap<>();
    for (byte[] octets : frames) {
      EncodedFrame frame = EncodedFrame.read(octets);
      if (frame.payload() instanceof FramePayload.Write write
          && write.firstSequenceNr()
              == highest.computeIfAbsent(write.persistenceId(), index::highestSequenceNr) + 1) {
        highest.put(write.persistenceId(), write.lastSequenceNr());
        continuing.add(frame);
      }
    }
    if (!continuing.isEmpty()) {
      JournalWriter.await(writer.submit(continuing));
    }
    return continuing.size() == frames.size();
  }

  @Override
  public boolean leavesGap(byte[] frame) throws IOException {
    if (!(FramePayload.decode(frame) instanceof FramePayload.Write write)) {
      return false;
    }
    // An id without events may have moved to an archive.
    long highest = index.highestSequenceNr(write.persistenceId());
    return highest > 0 && write.firstSequenceNr() > highest + 1;
  }

  @Override
  public void onDamage(Consumer<String> listener) {
    watch.listen(listener);
  }

  @Override
  public byte[] nextFrame(String persistenceId, int serializerId, String manifest, byte[] event)
      throws IOException {
    long number = index.highestSequenceNr(persistenceId) + 1;
    return frame(persistenceId, number, serializerId, manifest, event);
  }

  @Override
  public byte[] frame(
      String persistenceId, long number, int serializerId, String manifest, byte[] event)
      throws IOException {
    StoredEvent stored = new StoredEvent(0, serializerId, manifest, "", "", event);
    return FramePayload.encode(new FramePayload.Write(persistenceId, number, List.of(stored)));
  }

  @Override
  public long length() {
    return writer.length();
  }

  @Override
  public boolean isEmpty() {
    return index.size() == 0;
  }

  @Override
  public Reader read() throws IOException {
    long end = writer.length();
    SeekableByteChannel in = store.read();
    return new Reader() {
      private long at = Frame.FILE_HEADER_OCTETS;

      @Override
      public Optional<byte[]> next() throws IOException {
        return watch.during(this::read);
      }

      private Optional<byte[]> read() throws IOException {
        if (at == Frame.FILE_HEADER_OCTETS
            && !Arrays.equals(
                JournalScan.read(in, 0, Frame.FILE_HEADER_OCTETS), Frame.fileHeader())) {
          throw new JournalDamaged(store.name(), 0, "it has no valid journal header");
        }
        if (at >= end) {
          return Optional.empty();
        }
        byte[] frame = JournalScan.reread(in, at, store.name()).octets();
        at += Frame.HEADER_OCTETS + frame.length;
        return Optional.of(frame);
      }

      @Override
      public void close() throws IOException {
        in.close();
      }
    };
  }

  @Override
  public void replaceWith(Path directory) throws IOException {
    try (JournalStore.Successor to =
        store.successor().orElseThrow(() -> new IOException(store.name() + " is no file"))) {
      JournalCompaction replacement = new JournalCompaction(store, to, Set.of());
      replacement.copyInstead(directory.resolve(FileJournalStore.NAME), writer.length());
      JournalWriter.await(writer.submit(replacement));
    }
  }
}
