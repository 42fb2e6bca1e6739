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
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.io.Closer;

/**
 * Fetches the answer to an http-01 challenge. It connects to the very address that the guard has
 * allowed, and its errors never quote a response.
 */
record HttpFetch(AddressGuard guard, DnsLookup dns, Deadline end) {
  private static final int MAX_REDIRECTS = 5;
  private static final int MAX_ADDRESSES = 3;
  private static final int MAX_BODY = 1024;
  private static final int CONNECT_MILLIS = 3000;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final Http1Config LIMITS =
      Http1Config.custom().setMaxLineLength(8192).setMaxHeaderCount(64).build();

  private record Response(int status, String location, String body) {}

  String body(URI first) {
    URI url = first;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      if (!guard.allows(url)) {
        throw AcmeException.of(
            "connection", first + " leads to a name or port that is not permitted");
      }
      Response response = get(url);
      if (response.status() == 200) {
        return response.body();
      }
      if (!REDIRECTS.contains(response.status())) {
        throw AcmeException.of(
            "incorrectResponse", first + " answers with status " + response.status());
      }
      try {
        url = URI.create(url.resolve(response.location()).toASCIIString());
      } catch (IllegalArgumentException e) {
        throw AcmeException.of("connection", first + " redirects to a malformed URL");
      }
    }
    throw AcmeException.of(
        "connection", first + " redirects more than " + MAX_REDIRECTS + " times");
  }

  private Response get(URI url) {
    String cause = "it has no address in the networks of " + ValidatorFile.NAME;
    for (InetAddress address :
        dns.addresses(url.getHost()).stream().filter(guard::allows).limit(MAX_ADDRESSES).toList()) {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      try (Socket socket = new Socket(Proxy.NO_PROXY)) {
        // A timeout for each read would let a server send one byte at a time.
        var unused =
            done.completeOnTimeout(false, end.remaining().toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> Closer.closeQuietly(socket));
        socket.connect(new InetSocketAddress(address, guard.port(url)), CONNECT_MILLIS);
        // The host has no certificate yet, so none is checked.
        return exchange(
            AddressGuard.isTls(url)
                ? UnjudgedTls.client()
                    .getSocketFactory()
                    .createSocket(socket, url.getHost(), guard.port(url), true)
                : socket,
            url);
      } catch (IOException | HttpException | IllegalArgumentException e) {
        cause =
            e instanceof ConnectException
                ? "the connection is refused"
                : "no valid HTTP answer came in time";
      } finally {
        done.complete(true);
      }
    }
    throw AcmeException.of(
        "connection",
        "cannot fetch from %s:%d: %s".formatted(url.getHost(), guard.port(url), cause));
  }

  private static Response exchange(Socket socket, URI url) throws IOException, HttpException {
    try (DefaultBHttpClientConnection connection = new DefaultBHttpClientConnection(LIMITS)) {
      connection.bind(socket);
      ClassicHttpRequest request = new BasicClassicHttpRequest("GET", url);
      request.setHeader("Host", url.getRawAuthority());
      request.setHeader("User-Agent", "countersign-validator");
      request.setHeader("Connection", "close");
      connection.sendRequestHeader(request);
      connection.flush();
      ClassicHttpResponse response = connection.receiveResponseHeader();
      if (response.getCode() != 200) {
        Header location = response.getFirstHeader("Location");
        return new Response(response.getCode(), location == null ? "" : location.getValue(), "");
      }
      connection.receiveResponseEntity(response);
      byte[] body = response.getEntity().getContent().readNBytes(MAX_BODY + 1);
      return new Response(
          200, "", body.length > MAX_BODY ? "" : new String(body, StandardCharsets.US_ASCII));
    }
  }
}
