package io.countersign.deploy.console.internal;

import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.agent.internal.console.ConsoleHistory;
import io.countersign.agent.internal.console.KeyStoreService;
import io.countersign.agent.internal.console.StoreAnswer;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.web.internal.CallRate;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.sealed.SealedException;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The console of an approvers' node: its key store, and the web server in front of it. */
public final class NodeConsole implements AutoCloseable {
  /** A node's heap is small, so larger CRLs and evidence need {@link LocalConsole}. */
  private static final int MAX_BYTES = 4 * 1024 * 1024;

  private static final int RECORD_CHARS = 1024 * 1024;

  private static final Pattern CA_PATH =
      Pattern.compile("/v1/keys/[a-z0-9-]{1,32}/[a-z]{1,20}(\\?[\\w.*%&=,-]{0,1900})?");

  /** Keeps one address from filling the memory of sealed calls. */
  private static final int STORE_CALLS_PER_SECOND = 40;

  private final String node;
  private final NodeKeys keys;
  private final NodeRelays relays;
  private final KeyStoreService store;
  private final CallRate storeRate;
  private final ConsoleListener listener;
  private volatile Optional<WebCertificate> issued = Optional.empty();
  private volatile Optional<Instant> certificateEnd = Optional.empty();

  /**
   * Starts listening, if it can.
   *
   * @param history already filled from the log
   * @throws IOException if its folder cannot be created
   */
  public NodeConsole(
      NodeConfig config,
      NodeConfig.Console console,
      NodeKeys keys,
      NodeLog log,
      ConsoleHistory history,
      Clock clock)
      throws IOException {
    Ring ring = keys.ring();
    this.node = config.node();
    this.keys = keys;
    this.relays = new NodeRelays(ring, keys.tls(), console.api(), clock);
    this.storeRate = new CallRate(STORE_CALLS_PER_SECOND, clock);
    Files.createDirectories(console.folder(), FileAccess.privateDirectory(console.folder()));
    this.store =
        new KeyStoreService(
            new KeyStoreService.Parts(
                node,
                ring,
                keys.agreement(),
                new ConsoleFolder(console.folder()),
                log,
                history,
                clock,
                console.url().toString(),
                new StoreHost()));
    List<WebRoute> routes = routes(clock);
    this.listener =
        new ConsoleListener(
            node,
            console,
            () ->
                WebServer.https(
                    new InetSocketAddress(console.listen().host(), console.listen().port()),
                    console.url(),
                    certificate(config, console, clock),
                    routes,
                    clock));
    listener.listen();
  }

  private WebCertificate certificate(NodeConfig config, NodeConfig.Console console, Clock clock)
      throws IOException {
    if (console.tls().isPresent()) {
      NodeConfig.PemFiles files = console.tls().get();
      WebCertificate read = WebCertificate.of(files.certificate(), files.key(), clock);
      issued = Optional.of(read);
      return read;
    }
    return WebCertificate.generated(
        console.folder(), console.url().getHost(), config.tls().passphraseFile(), clock);
  }

  private List<WebRoute> routes(Clock clock) {
    var backend =
        new ConsoleRoutes.Backend(
            call -> Reply.json(hello()), this::store, relays::host, relays::desk);
    var verified = new VerifiedRecords(keys.ring().genesis(), this::records);
    var authorities =
        new CaCalls(verified, this::requireListed, (path, call) -> caDatabase(path), clock);
    List<WebRoute> routes =
        new ArrayList<>(ConsoleRoutes.of(backend, new Rendering(verified, MAX_BYTES), authorities));
    routes.add(authorities.lookups());
    routes.add(
        WebRoute.post(
            ConsoleRoutes.RECORDS,
            ConsoleRoutes.SMALL_BYTES,
            call -> {
              long from = ConsoleRoutes.From.of(call.body().read()).from();
              return Reply.json(new ConsoleRoutes.Records(records(Math.max(0, from), call)));
            }));
    return routes;
  }

  private Hello hello() {
    Ring ring = keys.ring();
    return new Hello(
        ring.genesis().hex(),
        ring.name(),
        node,
        ring.party(node).orElseThrow().agreement().hex(),
        store.hasPasskeys(),
        false,
        relays.coordinators().stream().map(ClientConfig.Coordinator::name).toList());
  }

  private Reply store(WebRoute.Call call) throws InterruptedException {
    if (!storeRate.admits(call.caller())) {
      throw Refusal.tooManyCalls();
    }
    byte[] sealed = call.body().read();
    try {
      return Reply.ok(Reply.BYTES, store.serve(sealed, call.caller().getHostAddress()));
    } catch (SealedException e) {
      int status = e.check().equals(SealedException.BUSY) ? 503 : 400;
      throw new Refusal(status, e.check(), String.valueOf(e.getMessage()));
    }
  }

  private byte[] caDatabase(String path) throws InterruptedException {
    if (!CA_PATH.matcher(path).matches()) {
      throw new Refusal(400, "call", "this is no search of a CA database, or it is too long");
    }
    return relays.overview("/v1/overview" + path.substring("/v1".length()));
  }

  private void requireSignedIn(WebRoute.Call caller) {
    if (!caller.header().apply(ConsoleRoutes.SESSION).map(store::isSignedIn).orElse(false)) {
      throw new Refusal(401, "session", "your session has ended: sign in again");
    }
  }

  private void requireListed(WebRoute.Call caller) {
    if (!caller.header().apply(ConsoleRoutes.SESSION).map(store::maySeeRing).orElse(false)) {
      requireSignedIn(caller);
      throw new Refusal(
          403,
          "record",
          "you can see certificates once the ring's record lists you: ask an administrator to add you");
    }
  }

  private List<String> records(long from, WebRoute.Call caller) {
    requireSignedIn(caller);
    List<String> texts = new ArrayList<>();
    long chars = 0;
    for (long next = from; next <= keys.ring().sequence() && chars < RECORD_CHARS; next++) {
      String text = record(next);
      texts.add(text);
      chars += text.length();
    }
    return texts;
  }

  private String record(long sequence) {
    try {
      return keys.records()
          .text(sequence)
          .orElseThrow(() -> new NoSuchFileException(keys.records().file(sequence).toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class StoreHost implements KeyStoreService.Host {
    @Override
    public String record(long sequence) {
      return NodeConsole.this.record(sequence);
    }

    @Override
    public StoreAnswer overview(String target) {
      try {
        return new StoreAnswer(200, Reply.JSON, Octets.of(relays.overview(target)));
      } catch (Refusal e) {
        return answerOf(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return answerOf(Refusal.stopping());
      }
    }

    private static StoreAnswer answerOf(Refusal refusal) {
      Reply reply = refusal.reply();
      return new StoreAnswer(reply.status(), reply.type(), reply.body());
    }
  }

  /**
   * Erases the keys that the record no longer lists, and tries again to listen if that has failed.
   * Call it every few seconds.
   */
  public void sweep() {
    store.sweep();
    listener.listen();
    certificateEnd = issued.map(WebCertificate::notAfter);
  }

  /**
   * Returns the end of the operator's certificate, as of the last sweep. A generated one renews
   * itself.
   */
  public Optional<Instant> certificateEnd() {
    return certificateEnd;
  }

  @Override
  public void close() {
    listener.close();
  }
}
