package io.countersign.protocol.internal.io;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;

/**
 * Makes unconnected sockets whose read timeout also ends a write that makes no progress. Java's own
 * wait until TCP gives up: about 15 minutes on a dead connection, and for ever if the peer is
 * frozen. The PostgreSQL driver creates this factory by its name.
 */
public final class TimedSockets extends SocketFactory {
  /** The shortest write timeout. Callers poll with read timeouts that no write could meet. */
  private static final int LEAST_MILLIS = 3000;

  private static final int PIECE = 64 * 1024;

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return new TimedOutput(this, super.getOutputStream());
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw untimed();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw untimed();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw untimed();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw untimed();
  }

  private static SocketException untimed() {
    return new SocketException("this call has no timeout: create the socket, and then connect it");
  }

  private static final class TimedOutput extends FilterOutputStream {
    private final Socket socket;

    TimedOutput(Socket socket, OutputStream out) {
      super(out);
      this.socket = socket;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; done += PIECE) {
        writePiece(bytes, offset + done, Math.min(PIECE, length - done));
      }
    }

    private void writePiece(byte[] bytes, int offset, int length) throws IOException {
      CompletableFuture<Boolean> written = new CompletableFuture<>();
      int millis = socket.getSoTimeout();
      if (millis > 0) {
        var _ =
            written
                .orTimeout(Math.max(LEAST_MILLIS, millis), TimeUnit.MILLISECONDS)
                .exceptionally(late -> abort());
      }
      try {
        out.write(bytes, offset, length);
      } catch (IOException e) {
        throw written.isDone() ? new SocketTimeoutException("Write timed out") : e;
      } finally {
        written.complete(true);
      }
    }

    /** Resets the connection, so that the kernel does not deliver the rest later. */
    private boolean abort() {
      try (socket) {
        socket.setSoLinger(true, 0);
        return true;
      } catch (IOException alreadyClosed) {
        return false;
      }
    }
  }
}
