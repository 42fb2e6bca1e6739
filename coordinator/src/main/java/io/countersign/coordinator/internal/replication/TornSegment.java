package io.countersign.coordinator.internal.replication;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Repairs a Raft log whose last write was interrupted. Ratis fills a segment with zeros in advance,
 * so it takes half an entry for a whole one with a wrong checksum, and does not start. Without the
 * zeros it sees that the entry is cut short, and drops it. That entry was never acknowledged.
 */
final class TornSegment {
  /** The start of the name of the segment that Ratis writes to. */
  static final String OPEN = "log_inprogress_";

  private TornSegment() {}

  /**
   * Cuts the zeros off the open segment. Call it only if Ratis does not start, because a whole
   * entry may end in zeros too.
   *
   * @return true if there were any
   */
  static boolean trim(Path logDirectory) throws IOException {
    boolean trimmed = false;
    for (String name : FileTrees.names(logDirectory)) {
      if (name.startsWith(OPEN)) {
        Path segment = logDirectory.resolve(name);
        byte[] bytes = Files.readAllBytes(segment);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
          length--;
        }
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          file.truncate(length).force(true);
        }
        trimmed |= length < bytes.length;
      }
    }
    return trimmed;
  }
}
