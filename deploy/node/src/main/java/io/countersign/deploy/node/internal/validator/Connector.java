package io.countersign.deploy.node.internal.validator;

import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.deploy.tls.UnjudgedTls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.io.Closer;

/** Opens a challenge's connections, each to the very address that the guard has allowed. */
record Connector(AddressGuard guard, DnsLookup dns, Deadline end) {
  private static final int MAX_ADDRESSES = 3;
  private static final int CONNECT_MILLIS = 3000;

  /** What is said and read on one connection. */
  interface Exchange<T> {
    T over(Socket socket) throws IOException, HttpException;
  }

  /** Returns the result from the first of a host's addresses at which the exchange completes. */
  <T> T exchange(String host, int port, Exchange<T> exchange) {
    String cause = "it has no address in the networks of " + ValidatorFile.NAME;
    for (InetAddress address :
        dns.addresses(host).stream().filter(guard::allows).limit(MAX_ADDRESSES).toList()) {
      CompletableFuture<Boolean> over = new CompletableFuture<>();
      try (Socket socket = new Socket(Proxy.NO_PROXY)) {
        // A timeout for each read would let a server send one byte at a time.
        var _ =
            over.completeOnTimeout(false, end.remaining().toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> Closer.closeQuietly(socket));
        socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
        return exchange.over(socket);
      } catch (IOException | HttpException | IllegalArgumentException e) {
        if (e instanceof ConnectException) {
          cause = "the connection is refused";
        } else if (e instanceof SSLException && !over.isDone()) {
          cause = "TLS 1.2 or 1.3 could not be negotiated for this challenge";
        } else {
          cause = "no valid answer came in time";
        }
      } finally {
        over.complete(true);
      }
    }
    throw AcmeException.of(
        "connection", "cannot validate at %s, port %d: %s".formatted(host, port, cause));
  }

  /**
   * Completes a TLS handshake. The host has no certificate yet, so none is checked.
   *
   * @param protocols those offered by ALPN
   */
  static SSLSocket handshake(Socket socket, Optional<String> serverName, String... protocols)
      throws IOException {
    // With a literal address as the peer, the JDK neither looks up nor sends a name of its own.
    SSLSocket tls =
        (SSLSocket)
            UnjudgedTls.client()
                .getSocketFactory()
                .createSocket(
                    socket, socket.getInetAddress().getHostAddress(), socket.getPort(), true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    serverName.ifPresent(name -> parameters.setServerNames(List.of(new SNIHostName(name))));
    parameters.setApplicationProtocols(protocols);
    tls.setSSLParameters(parameters);
    tls.startHandshake();
    return tls;
  }
}
