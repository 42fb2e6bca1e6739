package io.countersign.coordinator.journal;

import java.io.IOException;
import java.util.Collection;

/**
 * A frame payload with its encoded bytes, checked against the size limit. Callers must not modify
 * the bytes.
 */
final class EncodedFrame {
  private final FramePayload payload;
  private final byte[] octets;

  private EncodedFrame(FramePayload payload, byte[] octets) {
    this.payload = payload;
    this.octets = octets;
  }

  /**
   * Encodes a payload.
   *
   * @throws JournalMisused if it is longer than {@link JournalLimits#FRAME_BYTES}
   */
  static EncodedFrame of(FramePayload payload) throws JournalMisused {
    return new EncodedFrame(payload, FramePayload.encode(payload));
  }

  /**
   * Decodes a payload whose checksum has been verified.
   *
   * @throws IOException if it is not of format 1
   */
  static EncodedFrame read(byte[] octets) throws IOException {
    return new EncodedFrame(FramePayload.decode(octets), octets);
  }

  FramePayload payload() {
    return payload;
  }

  byte[] octets() {
    return octets;
  }

  /** Returns the frames' total size in the file. */
  static long length(Collection<EncodedFrame> frames) {
    return frames.stream().mapToLong(f -> (long) f.octets.length + Frame.HEADER_OCTETS).sum();
  }
}
