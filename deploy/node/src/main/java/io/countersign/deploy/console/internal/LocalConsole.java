package io.countersign.deploy.console.internal;

import io.countersign.deploy.config.internal.Origin;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * The console on one's own machine. The page and the rendering come from this installation, and the
 * node only carries sealed calls and supplies records and certificates.
 *
 * <p>It takes the ring's fingerprint from the node once. The page refuses any but its own.
 */
public final class LocalConsole implements AutoCloseable {
  /** Two CRLs of the largest size that {@link Json} reads. */
  private static final int MAX_BYTES = 16 * 1024 * 1024;

  private static final Pattern NAMES = Pattern.compile("[a-z0-9-]+(/[a-z0-9-]+)*");

  private final Upstream node;
  private final Hello hello;
  private final WebServer server;

  /**
   * Asks the node for its ring, and starts listening.
   *
   * @param tls decides which certificate of the node is trusted
   * @param port 0 for any free one
   * @throws Refusal if the node cannot be reached or serves no console
   * @throws IOException if the port cannot be bound
   */
  public LocalConsole(URI url, SSLContext tls, int port, Clock clock)
      throws IOException, InterruptedException {
    node = new Upstream("the console at " + url, url.getHost() + ":" + Origin.port(url), tls);
    hello =
        Json.readIgnoringUnknown("hello", node.get(ConsoleRoutes.HELLO), Hello.class).onLoopback();
    if (!hello.ring().matches("[0-9a-f]{64}")) {
      throw Posted.malformed("the node's ring", "a SHA-256 in hex");
    }
    var backend =
        new ConsoleRoutes.Backend(
            call -> Reply.json(hello),
            call -> node.relay(ConsoleRoutes.STORE, Reply.BYTES, call),
            call -> node.relay(ConsoleRoutes.HOST + names(call), Reply.BYTES, call),
            call -> node.relay(ConsoleRoutes.DESK + names(call), Reply.JSON, call));
    var records = new VerifiedRecords(Octets.ofHex(hello.ring()), this::records);
    server =
        WebServer.loopback(
            port,
            ConsoleRoutes.of(
                backend,
                new Rendering(records, MAX_BYTES),
                // The node admits each read of the database.
                new CaCalls(records, call -> {}, this::caDatabase, clock)),
            clock);
  }

  /** Returns the address to open, without a slash at its end. */
  public URI url() {
    return server.origin();
  }

  /** Returns the SHA-256 of the ring's record 0, in hex. */
  public String ring() {
    return hello.ring();
  }

  private static String names(WebRoute.Call call) {
    if (!NAMES.matcher(call.rest()).matches()) {
      throw Refusal.notFound("this server has no such route");
    }
    return call.rest();
  }

  private List<String> records(long from, WebRoute.Call caller) throws InterruptedException {
    byte[] answer = post(ConsoleRoutes.RECORDS, new ConsoleRoutes.From(from), caller);
    return Json.readIgnoringUnknown("records", answer, ConsoleRoutes.Records.class).records();
  }

  private byte[] caDatabase(String path, WebRoute.Call caller) throws InterruptedException {
    return post(ConsoleRoutes.CA_DATABASE, new ConsoleRoutes.Lookup(path), caller);
  }

  /** Calls the node in the caller's session. */
  private byte[] post(String path, Object body, WebRoute.Call caller) throws InterruptedException {
    String session =
        caller
            .header()
            .apply(ConsoleRoutes.SESSION)
            .filter(one -> one.matches("[!-~]+"))
            .orElse("-");
    return node.post(
        path, Json.write(body), "Content-Type", Reply.JSON, ConsoleRoutes.SESSION, session);
  }

  @Override
  public void close() {
    server.close();
  }
}
