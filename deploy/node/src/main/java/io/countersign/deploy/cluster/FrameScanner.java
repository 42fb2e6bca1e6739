package io.countersign.deploy.cluster;

import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;

/**
 * Follows the lengths in a stream of Artery's TCP transport: four octets {@code AKKA}, one octet
 * stream id, then frames of a little-endian 32-bit length and as many octets. Akka 2.8.5 gathers a
 * frame of any announced length in memory; this stops a peer that announces too much. It shows each
 * frame to an inspector before Akka has its last byte. Used by one thread at a time.
 */
final class FrameScanner {
  /** Bytes at the start of a frame that the inspector sees. */
  static final int RETAINED = 256 * 1024;

  private static final int PREAMBLE = 5;
  private static final int LENGTH_OCTETS = 4;

  private final int maximum;
  private final ObjIntConsumer<byte[]> inspector;
  private int toSkip = PREAMBLE;
  private byte[] retained = new byte[0];

  /** Length of the frame that is being read; 0 in the preamble. */
  private int frameLength;

  private int lengthRead;
  private long length;

  /**
   * @param maximum longest frame, in octets
   * @param inspector is given the start of each complete frame, and its length
   */
  FrameScanner(int maximum, ObjIntConsumer<byte[]> inspector) {
    this.inspector = inspector;
    this.maximum = maximum;
  }

  /**
   * Scans octets {@code from..to-1} of a buffer; neither position nor limit matter or change.
   *
   * @return -1 if all is well, else the announced length that is too long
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
      if (lengthRead == LENGTH_OCTETS) {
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
