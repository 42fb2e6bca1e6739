package io.countersign.deploy.guard;

import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Up to where a heartbeat source may have counted, in a file beside its log. Counters are the time;
 * a source that begins anew after its clock was ahead would else count what its devices have heard,
 * be refused until that time comes, and have them erase themselves. Thread: one; a disk that hangs
 * or is full holds no beat up.
 */
final class Counters {
  private static final Logger LOG = LoggerFactory.getLogger(Counters.class);
  private static final String NAME = "counters";

  /** Written once in so long. */
  private static final long AHEAD = Duration.ofMinutes(1).toMillis();

  private final Path file;
  private volatile long reserved;
  private volatile boolean unwritable;
  private boolean begun;
  private @Nullable Thread writing;

  private Counters(Path file, long reserved) {
    this.file = file;
    this.reserved = reserved;
  }

  static Counters beside(Path log) throws IOException {
    Path file = log.toAbsolutePath().resolveSibling(NAME);
    try {
      return new Counters(file, Long.parseLong(Files.readString(file).strip()));
    } catch (NoSuchFileException e) {
      return new Counters(file, 0);
    } catch (NumberFormatException e) {
      throw new IOException(file + " is no number: remove it, if this source's clock is right", e);
    }
  }

  /** An earlier life has counted no further. */
  long reserved() {
    return reserved;
  }

  /**
   * Sees to it that the next life begins above this: before the first beat, then half a minute
   * ahead on a thread of its own.
   */
  void reserve(long counter) {
    if (counter + AHEAD / 2 <= reserved || (writing != null && writing.isAlive())) {
      return;
    }
    if (!begun) {
      begun = true;
      write(counter + AHEAD);
      return;
    }
    Thread next = new Thread(() -> write(counter + AHEAD), "counters");
    next.setDaemon(true);
    next.start();
    writing = next;
  }

  private void write(long most) {
    try {
      DurableFiles.replace(file, (most + "\n").getBytes(StandardCharsets.UTF_8));
      reserved = most;
      unwritable = false;
    } catch (IOException e) {
      if (!unwritable) {
        LOG.warn("{} cannot be written: {}", file, e.toString());
      }
      unwritable = true;
    }
  }
}
