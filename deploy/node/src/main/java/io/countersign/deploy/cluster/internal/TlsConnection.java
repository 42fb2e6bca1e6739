package io.countersign.deploy.cluster.internal;

import akka.actor.ActorCell;
import akka.actor.ActorContext;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.stream.StreamTcpException;
import akka.stream.impl.FanIn;
import java.util.Optional;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A handle on the actor that runs one TLS connection of Akka Streams.
 *
 * <p>Artery owns its listening socket and offers no way to count or close connections. Its only
 * hook is the factory of the {@code SSLEngine}, which the connection's actor calls from its
 * constructor, so the handle is taken there. This relies on internals of Akka 2.8.5; {@code
 * ClusterPortIT} fails if they change.
 */
public final class TlsConnection {
  /** The actor's input from the network. */
  private static final int TRANSPORT_INPUT = 0;

  private final ActorCell actor;

  private TlsConnection(ActorCell actor) {
    this.actor = actor;
  }

  /** Returns the connection whose engine is being created on this thread; empty outside Akka. */
  public static Optional<TlsConnection> current() {
    for (ActorContext context : CollectionConverters.asJava(ActorCell.contextStack().get())) {
      if (context instanceof ActorCell cell) {
        return Optional.of(new TlsConnection(cell));
      }
    }
    return Optional.empty();
  }

  /** Returns the actor system that serves the connection. */
  public ActorSystem system() {
    return ((ActorContext) actor).system();
  }

  public boolean isClosed() {
    return actor.isTerminated();
  }

  /** Fails the connection as a network error would, which resets its socket. */
  public void abort(String reason) {
    ((ActorContext) actor)
        .self()
        .tell(
            new FanIn.OnError(TRANSPORT_INPUT, new StreamTcpException(reason)),
            ActorRef.noSender());
  }
}
