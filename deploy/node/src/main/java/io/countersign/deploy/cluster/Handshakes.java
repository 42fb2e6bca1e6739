package io.countersign.deploy.cluster;

import akka.remote.artery.EnvelopeBuffer;
import akka.remote.artery.HeaderBuilder;
import akka.remote.artery.compress.NoInboundCompressions$;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Recognises the handshake frames of Artery, Akka's transport, by which {@link LinkWatch} detects
 * dead connections. Frames must be well-formed. Used by one thread at a time.
 */
final class Handshakes {
  private final HeaderBuilder header = HeaderBuilder.in(NoInboundCompressions$.MODULE$);

  enum Kind {
    REQUEST,
    ANSWER,
    OTHER
  }

  Kind kindOf(byte[] frame) {
    header.resetMessageFields();
    new EnvelopeBuffer(ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN)).parseHeader(header);
    if (header.serializer() != FrameFilter.ARTERY) {
      return Kind.OTHER;
    }
    return switch (String.valueOf(header.manifest(header.uid()))) {
      case "d" -> Kind.REQUEST;
      case "e" -> Kind.ANSWER;
      default -> Kind.OTHER;
    };
  }

  /** Returns the incarnation that sent the last frame. */
  long sender() {
    return header.uid();
  }
}
