package io.countersign.deploy.cluster;

import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;

/**
 * Tracks frame boundaries in Artery's TCP stream: the four bytes {@code AKKA}, a one-byte stream
 * id, then frames with a little-endian 32-bit length prefix. Akka 2.8.5 buffers a frame of any
 * announced length, so this class detects oversized ones. It passes each frame to an inspector
 * before Akka receives its last byte. Used by one thread at a time.
 */
final class FrameScanner {
  /** Bytes at the start of a frame that the inspector sees. */
  static final int RETAINED = 256 * 1024;

  private static final int PREAMBLE = 5;
  private static final int LENGTH_BYTES = 4;

  private final int maximum;
  private final ObjIntConsumer<byte[]> inspector;
  private int toSkip = PREAMBLE;
  private byte[] retained = new byte[0];

  /** Length of the frame that is being read; 0 in the preamble. */
  private int frameLength;

  private int lengthRead;
  private long length;

  /**
   * @param maximum the maximum frame length in bytes
   * @param inspector receives the start of each complete frame, and its length
   */
  FrameScanner(int maximum, ObjIntConsumer<byte[]> inspector) {
    this.inspector = inspector;
    this.maximum = maximum;
  }

  /**
   * Scans bytes {@code from..to-1} of a buffer, ignoring and preserving its position and limit.
   *
   * @return the announced length of an oversized frame, or -1 if there is none
   */
  long scan(ByteBuffer buffer, int from, int to) {
    int at = from;
    while (at < to) {
      if (toSkip > 0) {
        int step = Math.min(toSkip, to - at);
        int read = frameLength - toSkip;
        if (frameLength > 0 && read < retained.length) {
          buffer
              .duplicate()
              .clear()
              .get(at, retained, read, Math.min(step, retained.length - read));
        }
        toSkip -= step;
        at += step;
        if (frameLength > 0 && toSkip == 0) {
          inspector.accept(retained, frameLength);
        }
        continue;
      }
      length |= (buffer.get(at) & 0xffL) << (8 * lengthRead);
      lengthRead++;
      at++;
      if (lengthRead == LENGTH_BYTES) {
        if (length > maximum) {
          return length;
        }
        toSkip = (int) length;
        frameLength = toSkip;
        retained = new byte[Math.min(frameLength, RETAINED)];
        length = 0;
        lengthRead = 0;
      }
    }
    return -1;
  }
}
