package io.countersign.deploy.link;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.TLSClosing;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import io.countersign.deploy.cluster.internal.ConnectionLimits;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.RingTls;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Subject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The device's end of the link. It accepts only its message server's certificate. Replies go to the
 * connection that last delivered a frame, so a stale connection cannot block a restarted message
 * server, and an unauthenticated one displaces nothing. Thread-safe.
 */
public final class LinkServer implements Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(LinkServer.class);

  /** The maximum number of queued replies. Further ones are dropped, and their requests retried. */
  private static final int ANSWERS_WAITING = 512;

  private static final int BACKLOG = 100;

  private final RingTls tls;
  private final Endpoint listen;
  private final ConnectionLimits limits = new ConnectionLimits(ConnectionLimits.HANDSHAKE_TIMEOUT);
  private Optional<BoundedSourceQueue<ByteString>> connection = Optional.empty();

  /**
   * @param tls must accept only the device's message server
   */
  public LinkServer(RingTls tls, Endpoint listen) {
    this.tls = tls;
    this.listen = listen;
  }

  /**
   * Starts listening.
   *
   * @param party receives incoming envelopes
   * @return the binding; fails if the address cannot be bound
   */
  public CompletionStage<Tcp.ServerBinding> bind(
      ActorSystem<?> system, ActorRef<SealedEnvelope> party) {
    return Tcp.get(system)
        .bindWithTls(
            listen.host(),
            listen.port(),
            () -> limits.admit(tls.server()),
            BACKLOG,
            List.of(),
            Optional.of(LinkStreams.IDLE_TIMEOUT),
            session -> tls.verify(session).map(wrong -> (Throwable) wrong),
            TLSClosing.eagerClose())
        .to(Sink.foreach(incoming -> serve(system, incoming, party)))
        .run(system);
  }

  private void serve(
      ActorSystem<?> system, Tcp.IncomingConnection incoming, ActorRef<SealedEnvelope> party) {
    CompletableFuture<BoundedSourceQueue<ByteString>> own = new CompletableFuture<>();
    Pair<BoundedSourceQueue<ByteString>, CompletionStage<Done>> streams =
        incoming
            .flow()
            .joinMat(
                LinkStreams.frames(
                    content -> received(own, content, party), Source.queue(ANSWERS_WAITING)),
                Keep.right())
            .run(system);
    own.complete(streams.first());
    streams
        .second()
        .whenComplete((done, failure) -> {
          // Debug level for other connections, so that strangers cannot flood the log.
          LOG.atLevel(ended(streams.first()) ? Level.INFO : Level.DEBUG)
              .log(
                  "a connection from {} ended{}",
                  incoming.remoteAddress(),
                  failure == null ? "" : ": " + failure.getMessage());
        });
  }

  /** Handles a frame. Receiving one proves that the peer has authenticated. */
  private void received(
      CompletableFuture<BoundedSourceQueue<ByteString>> own,
      byte[] content,
      ActorRef<SealedEnvelope> party) {
    CompletableFuture<Void> _ = own.thenAccept(this::heard);
    if (content.length > 0) {
      party.tell(LinkCodec.toDevice(content));
    }
  }

  private synchronized void heard(BoundedSourceQueue<ByteString> queue) {
    connection = Optional.of(queue);
  }

  /** Forgets a connection; true if it was the message server's. */
  private synchronized boolean ended(BoundedSourceQueue<ByteString> queue) {
    boolean current = connection.filter(present -> present.equals(queue)).isPresent();
    if (current) {
      connection = Optional.empty();
    }
    return current;
  }

  private synchronized Optional<BoundedSourceQueue<ByteString>> connection() {
    return connection;
  }

  @Override
  public void send(String to, SealedEnvelope message) {
    send(to, message, Subject.NONE);
  }

  @Override
  public void send(String to, SealedEnvelope message, Subject about) {
    connection()
        .ifPresent(queue -> {
          QueueOfferResult offered =
              queue.offer(LinkCodec.frame(new LinkCodec.FromDevice(to, about, message)));
          if (!offered.isEnqueued()) {
            LOG.warn(
                "dropped a reply to {}: {} replies are already queued for the message server",
                to,
                ANSWERS_WAITING);
          }
        });
  }
}
