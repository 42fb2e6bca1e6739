package io.countersign.agent.internal.factor;

import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;

/**
 * Slows down the guessing of a short secret. After five failures a subject waits 30 seconds, and
 * twice as long after each further failure, but never more than an hour. A day without a try
 * forgets the failures.
 *
 * <p>The state is a file of fixed size, so it survives a restart and invented subjects cannot make
 * it grow or push others out. Methods throw {@link UncheckedIOException} if the disk fails.
 */
public final class Throttle {
  private static final int FREE_TRIES = 5;
  private static final long FIRST_WAIT_SECONDS = 30;
  private static final long LONGEST_WAIT_SECONDS = Duration.ofHours(1).toSeconds();
  private static final long MEMORY_SECONDS = Duration.ofDays(1).toSeconds();
  private static final int MAX_COUNTED = 32;
  private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

  private final Path file;

  public Throttle(Path file) {
    this.file = file;
  }

  /**
   * Asks for one try, and counts it as failed until {@link #succeeded} is called.
   *
   * @param subject a keyed hash, so that nobody can tell which subjects share one of the 65,536
   *     slots
   * @return zero if the try may go ahead; otherwise the seconds to wait, and nothing is counted
   */
  public long admit(byte[] subject, Instant now) {
    try (FileChannel channel = open()) {
      ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
      channel.read(slot, offset(subject));
      long elapsed = now.getEpochSecond() - slot.getLong(0);
      int failures = elapsed > MEMORY_SECONDS ? 0 : Math.min(slot.getInt(Long.BYTES), MAX_COUNTED);
      // A clock that was set back grants one try, so that it cannot prolong the wait.
      if (elapsed >= 0 && elapsed < waitAfter(failures)) {
        return waitAfter(failures) - elapsed;
      }
      slot.putLong(0, now.getEpochSecond()).putInt(Long.BYTES, failures + 1);
      DurableFiles.writeAndSync(channel.position(offset(subject)), slot.array());
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Forgets a subject's failures. */
  public void succeeded(byte[] subject) {
    try (FileChannel channel = open()) {
      DurableFiles.writeAndSync(channel.position(offset(subject)), new byte[SLOT_BYTES]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long waitAfter(int failures) {
    return failures < FREE_TRIES
        ? 0
        : Math.min(LONGEST_WAIT_SECONDS, FIRST_WAIT_SECONDS << (failures - FREE_TRIES));
  }

  private static long offset(byte[] subject) {
    return (long) SLOT_BYTES * Short.toUnsignedInt(ByteBuffer.wrap(subject).getShort());
  }

  private FileChannel open() throws IOException {
    if (!Files.exists(file)) {
      DurableFiles.replace(file, new byte[0]);
    }
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }
}
