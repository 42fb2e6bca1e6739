package io.countersign.web.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The first protocol handler of each new connection. It holds back the first bytes until the {@link
 * ConnectionThrottle} gives the connection a turn, and then hands over to TLS and HTTP. So a
 * connection that is silent or waits costs no TLS engine and no parser.
 *
 * <p>It keeps reading while it waits, to notice a client that gives up. Otherwise a queue of
 * abandoned connections would use up the turns of their own retries.
 */
final class AdmissionGate extends AbstractConnection implements Connection.UpgradeFrom {
  /** Room for a {@link ProxyHeader} and the start of what follows it. */
  private static final int HELD_BYTES = 8192;

  private final Scheduler scheduler;
  private final MeteredSocket socket;
  private final Supplier<Connection> next;
  private final ByteBuffer held = BufferUtil.allocate(HELD_BYTES);
  private @Nullable CompletableFuture<Boolean> turn;

  /**
   * Creates the handler of one connection.
   *
   * @param next creates the protocol that takes over
   */
  AdmissionGate(MeteredSocket socket, Connector connector, Supplier<Connection> next) {
    super(socket, connector.getExecutor());
    this.scheduler = connector.getScheduler();
    this.socket = socket;
    this.next = next;
  }

  @Override
  public ByteBuffer onUpgradeFrom() {
    return held;
  }

  @Override
  public void onOpen() {
    super.onOpen();
    onFillable();
  }

  @Override
  public void onFillable() {
    try {
      if (socket.fill(held) < 0) {
        close();
      } else if (socket.identifyFrom(held) && held.hasRemaining()) {
        enterOrWait();
      } else {
        fillInterested();
      }
    } catch (IOException | RuntimeException e) {
      getEndPoint().close(e);
    }
  }

  /**
   * Hands the connection to the next protocol if its turn has come, and otherwise checks again
   * later.
   */
  private void enterOrWait() {
    if (turn == null) {
      turn = socket.firstTurn(held.remaining());
    }
    if (turn.isDone()) {
      socket.entered();
      getEndPoint().upgrade(next.get());
    } else {
      scheduler.schedule(() -> getExecutor().execute(this::onFillable), FairConnector.TICK);
    }
  }
}
