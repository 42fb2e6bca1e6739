package io.countersign.deploy.link;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Framing;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Framing and keep-alives for both ends of a link. */
final class LinkStreams {
  /** The idle time after which a keep-alive is sent. */
  static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(2);

  /** The idle time after which the connection is considered dead. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(8);

  private LinkStreams() {}

  /**
   * Returns the flow that handles one connection. It starts with a keep-alive, because each end
   * knows that the other has authenticated only once it receives a frame.
   *
   * @param received called with each frame's content, even if empty
   * @param sent the frames to send
   * @return a flow that materializes the value of {@code sent} and the connection's completion
   */
  static <Q> Flow<ByteString, ByteString, Pair<Q, CompletionStage<Done>>> frames(
      Consumer<byte[]> received, Source<ByteString, Q> sent) {
    Source<ByteString, Q> out =
        Source.single(LinkCodec.KEEP_ALIVE)
            .concatMat(sent, Keep.right())
            .keepAlive(KEEP_ALIVE_INTERVAL, () -> LinkCodec.KEEP_ALIVE);
    Sink<ByteString, CompletionStage<Done>> in =
        unframed().map(LinkCodec::content).toMat(Sink.foreach(received::accept), Keep.right());
    return Flow.fromSinkAndSourceCoupledMat(in, out, (ended, queue) -> Pair.create(queue, ended));
  }

  private static Flow<ByteString, ByteString, NotUsed> unframed() {
    return Flow.of(ByteString.class)
        .via(
            Framing.lengthField(
                LinkCodec.LENGTH_BYTES, 0, LinkCodec.FRAME_MAX, ByteOrder.BIG_ENDIAN));
  }
}
