package io.countersign.deploy.link;

import akka.util.ByteString;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.Subject;
import io.countersign.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The link's wire format. Each frame has a four-byte big-endian length prefix, and an empty frame
 * is a keep-alive. A frame to the device is one envelope, as {@link SealedEnvelopeSerializer}
 * writes it. A frame from the device contains:
 *
 * <ol>
 *   <li>the recipient's name in ASCII, with a one-byte length prefix;
 *   <li>the request id (0 or 32 bytes), with a one-byte length prefix;
 *   <li>the attempt number in four bytes;
 *   <li>the envelope.
 * </ol>
 */
final class LinkCodec {
  /** The size of a frame's length prefix. */
  static final int LENGTH_BYTES = Integer.BYTES;

  private static final int NAME_MAX = 32;

  /** The maximum size of the header before the envelope. */
  private static final int HEAD_MAX =
      1 + NAME_MAX + 1 + ServerProtocol.Pass.REQUEST_OCTETS + Integer.BYTES;

  /** The maximum frame size, including length prefix and header. */
  static final int FRAME_MAX = LENGTH_BYTES + HEAD_MAX + SealedEnvelope.MAX_OCTETS + 1024;

  /** The empty keep-alive frame. */
  static final ByteString KEEP_ALIVE = ByteString.fromArray(new byte[LENGTH_BYTES]);

  /** A message from the device, with its recipient and the attempt that it concerns. */
  record FromDevice(String to, Subject about, SealedEnvelope message) {}

  private LinkCodec() {}

  static ByteString frame(SealedEnvelope message) {
    byte[] envelope = new SealedEnvelopeSerializer().toBinary(message);
    return ByteString.fromArray(
        ByteBuffer.allocate(LENGTH_BYTES + envelope.length)
            .putInt(envelope.length)
            .put(envelope)
            .array());
  }

  static ByteString frame(FromDevice reply) {
    byte[] envelope = new SealedEnvelopeSerializer().toBinary(reply.message());
    byte[] name = reply.to().getBytes(StandardCharsets.US_ASCII);
    byte[] request = reply.about().request().toByteArray();
    int length = 1 + name.length + 1 + request.length + Integer.BYTES + envelope.length;
    return ByteString.fromArray(
        ByteBuffer.allocate(LENGTH_BYTES + length)
            .putInt(length)
            .put((byte) name.length)
            .put(name)
            .put((byte) request.length)
            .put(request)
            .putInt(reply.about().attempt())
            .put(envelope)
            .array());
  }

  /** Returns a frame without its length prefix. */
  static byte[] content(ByteString frame) {
    return frame.drop(LENGTH_BYTES).toArray();
  }

  /**
   * @throws WireException {@code envelope:form} or {@code envelope:size}
   */
  static SealedEnvelope toDevice(byte[] content) {
    return SealedEnvelopeSerializer.read(content);
  }

  /**
   * @throws WireException {@code link:form}, {@code envelope:form} or {@code envelope:size}
   */
  static FromDevice fromDevice(byte[] content) {
    ByteBuffer in = ByteBuffer.wrap(content);
    String to = new String(lengthPrefixed(in, NAME_MAX), StandardCharsets.US_ASCII);
    if (!Name.isValid(to)) {
      throw new WireException("link:form", "'" + Name.printable(to) + "' is not a valid name");
    }
    byte[] request = lengthPrefixed(in, ServerProtocol.Pass.REQUEST_OCTETS);
    if (request.length != 0 && request.length != ServerProtocol.Pass.REQUEST_OCTETS
        || in.remaining() < Integer.BYTES) {
      throw new WireException("link:form", "request id of " + request.length + " bytes");
    }
    int attempt = in.getInt();
    byte[] envelope = Arrays.copyOfRange(content, in.position(), content.length);
    return new FromDevice(
        to, new Subject(Octets.of(request), attempt), SealedEnvelopeSerializer.read(envelope));
  }

  private static byte[] lengthPrefixed(ByteBuffer in, int most) {
    int length = in.hasRemaining() ? in.get() & 0xff : -1;
    if (length < 0 || length > most || length > in.remaining()) {
      throw new WireException(
          "link:form", length + " bytes announced, " + in.remaining() + " remain, at most " + most);
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
