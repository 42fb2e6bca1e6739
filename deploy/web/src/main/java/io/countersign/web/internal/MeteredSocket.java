package io.countersign.web.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;

/**
 * One TCP connection of a {@link WebListener}. It charges the bytes that it reads to the {@link
 * ConnectionThrottle}, and reads nothing while it waits for a turn. It also reports its progress to
 * the {@link ConnectionTable}, which chooses the connections to evict.
 */
final class MeteredSocket extends SocketChannelEndPoint {
  /**
   * The most bytes that may come without ending a head or adding to a body. Jetty itself sets no
   * limit on a chunk's extensions or on TLS messages, and would read them for ever.
   */
  static final int MAX_OVERHEAD_BYTES = 256 * 1024;

  private final FairConnector connector;
  private final ConnectionTable.Caller tableEntry;
  private final AtomicLong overhead = new AtomicLong();
  private volatile InetAddress client;
  private volatile ConnectionThrottle.Ticket ticket;
  private volatile CompletableFuture<Boolean> turn = CompletableFuture.completedFuture(true);
  private volatile boolean awaitsProxyHeader;
  private volatile boolean charging;
  private volatile boolean hasAsked;

  MeteredSocket(
      SocketChannel channel,
      ManagedSelector selector,
      SelectionKey key,
      FairConnector connector,
      InetAddress peer,
      boolean fromProxy) {
    super(channel, selector, key, connector.getScheduler());
    this.connector = connector;
    this.client = peer;
    this.awaitsProxyHeader = fromProxy;
    this.ticket = connector.throttle().open(Origin.of(peer, false));
    this.tableEntry = new ConnectionTable.Caller(Origin.of(peer, fromProxy), this::close);
  }

  @Override
  public void onOpen() {
    super.onOpen();
    connector.table().accepted(tableEntry);
  }

  @Override
  public void onClose(Throwable cause) {
    ticket.close();
    connector.table().closed(tableEntry);
    super.onClose(cause);
  }

  /**
   * Returns true once the client is known. A listed proxy must first name it in a header, which is
   * taken from these first bytes. If it could leave that out, its callers could write their own.
   */
  boolean identifyFrom(ByteBuffer first) throws IOException {
    if (awaitsProxyHeader) {
      try {
        Optional<ProxyHeader> header = ProxyHeader.take(first);
        awaitsProxyHeader = header.isEmpty();
        header.ifPresent(read -> identify(read.client().orElse(client)));
      } catch (ProtocolException e) {
        connector.refused(client, e);
        throw e;
      }
    }
    return !awaitsProxyHeader;
  }

  private void identify(InetAddress named) {
    client = named;
    Origin origin = Origin.of(client, /* proxied= */ true);
    ticket = connector.throttle().open(origin);
    connector.table().identified(tableEntry, origin);
  }

  InetAddress client() {
    return client;
  }

  /** Asks for the turn that the first bytes and the handshake need. */
  CompletableFuture<Boolean> firstTurn(int bytes) {
    return connector.awaited(ticket.read(bytes));
  }

  /** Notes that the first turn has come. From now on, each read is charged. */
  void entered() {
    charging = true;
    connector.table().handshakeStarted(tableEntry);
  }

  @Override
  public int fill(ByteBuffer buffer) throws IOException {
    if (!turn.isDone()) {
      return 0;
    }
    int count = super.fill(buffer);
    if (count > 0 && charging) {
      if (overhead.addAndGet(count) > MAX_OVERHEAD_BYTES) {
        throw new IOException("too many bytes that belong to no head or body");
      }
      turn = connector.awaited(ticket.read(count));
    }
    return count;
  }

  @Override
  protected void needsFillInterest() {
    var _ = turn.thenRun(super::needsFillInterest);
  }

  /**
   * Restarts the idle timer, but only once a request has arrived, so that a slow handshake times
   * out.
   */
  @Override
  public void notIdle() {
    if (hasAsked) {
      super.notIdle();
    }
  }

  /** Returns true once a request has arrived. */
  boolean hasAsked() {
    return hasAsked;
  }

  /** Notes that a head has ended or a body has grown. */
  void progressed() {
    overhead.set(0);
  }

  /** Notes that a request has arrived, and asks for the turn that it needs. */
  CompletableFuture<Boolean> requestArrived() {
    hasAsked = true;
    notIdle();
    progressed();
    return connector.awaited(ticket.call());
  }

  /** Frees the connection from taking turns, because its client has shown credentials. */
  void proved() {
    ticket.proved();
  }

  /** Keeps other callers from evicting the connection. */
  void reserveFor(String owner) {
    connector.table().reserve(tableEntry, owner);
  }

  /** Notes that the service is working on a request. */
  void answering() {
    connector.table().requestArrived(tableEntry);
  }

  /**
   * Notes that the reply is ready. The connection of a stranger, who has not authenticated, is the
   * first to be evicted.
   */
  void answered(boolean stranger) {
    if (stranger) {
      connector.table().answeredStranger(tableEntry);
    } else {
      connector.table().answered(tableEntry);
    }
  }
}
