package io.countersign.deploy.link;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Opening;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Subject;

/** Gives tests in other packages access to the link's frame codec. */
public final class LinkFrames {
  private LinkFrames() {}

  /** Encodes a frame from the device. */
  public static byte[] fromDevice(String to, Octets request, SealedEnvelope message) {
    return LinkCodec.content(
        LinkCodec.frame(new LinkCodec.FromDevice(to, new Subject(request, 1), message)));
  }

  /**
   * Decodes a frame from or to the device, and parses its envelope's header.
   *
   * @throws io.countersign.protocol.wire.WireException if it is malformed
   */
  public static void read(byte[] content, boolean fromDevice) {
    SealedEnvelope envelope =
        fromDevice ? LinkCodec.fromDevice(content).message() : LinkCodec.toDevice(content);
    Opening.claimedIn(envelope);
  }
}
