package io.countersign.deploy.ring;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.client.internal.RingAccess;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.coordinator.internal.history.ChangeTitles;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.web.internal.Request;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;

/** A ring of real nodes in one process, with its API and a requester's access to it. */
final class ServedRing implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  final TestRing made;
  final RecordTaker.Keeper records;
  final RingAccess access;
  final int port;
  final AtomicInteger connections = new AtomicInteger();
  final ActorTestKit kit;

  private static final class Kept implements RecordTaker.Keeper {
    private final Map<Long, String> texts = new ConcurrentHashMap<>();

    Kept(String first, List<String> later) {
      texts.put(0L, first);
      later.forEach(text -> texts.put((long) texts.size(), text));
    }

    @Override
    public void keep(Ring.Next next) {
      texts.put(next.sequence(), next.text());
    }

    @Override
    public Optional<String> text(long sequence) {
      return Optional.ofNullable(texts.get(sequence));
    }
  }

  /**
   * @param between puts the test's own handling before the API
   */
  ServedRing(Path folder, UnaryOperator<ApiServer.Handler> between) throws Exception {
    this(folder, TestRing.of(2, 3), List.of(), between);
  }

  /** Starts a ring that has already taken the records {@code later}. */
  ServedRing(
      Path folder, TestRing made, List<String> later, UnaryOperator<ApiServer.Handler> between)
      throws Exception {
    this.made = made;
    records = new Kept(made.text(), later);
    kit = LostNodeTest.kit(folder);
    NodeFiles files = NodeFiles.write(made, folder);
    TestProbe<RingOfActors.Event> events = kit.createTestProbe();
    var plan =
        new RingOfActors.Plan(
            files,
            files.newLogs("logs"),
            List::of,
            LargeRingIT.unhurried(),
            Optional.empty(),
            Set.of());
    ActorRef<RingOfActors.Message> ring = kit.spawn(RingOfActors.create(plan, events.ref()));
    events.expectMessageClass(RingOfActors.Ready.class, TIMEOUT);
    RequestHistory.get(kit.system())
        .follow(
            new RequestHistory.Sources(
                folder.resolve("journal"),
                SyncedJournal.get(kit.system()).file().source(),
                /* shared= */ false,
                ChangeTitles.NONE));
    Path keystore = folder.resolve("tls.p12");
    Path passphrase = folder.resolve("passphrase");
    DurableFiles.create(keystore, made.keystore(TestRing.REQUESTER, "passphrase".toCharArray()));
    DurableFiles.create(passphrase, "passphrase".getBytes(StandardCharsets.UTF_8));
    port = serve(ring, between);
    access =
        new RingAccess(
            folder,
            TestRing.REQUESTER,
            Map.of(TestRing.COORDINATOR, "127.0.0.1:" + port),
            made.freshRing(),
            new RecordFiles(folder.resolve("ring.jws")),
            TlsKeys.read(keystore, passphrase),
            made.identity(TestRing.REQUESTER));
  }

  /** Starts the API, and returns its port. */
  private int serve(ActorRef<RingOfActors.Message> ring, UnaryOperator<ApiServer.Handler> between)
      throws Exception {
    ActorRef<CoordinatorCommand> coordinator =
        kit.spawn(
            Behaviors.receiveMessage(command -> {
              ring.tell(new RingOfActors.Tell(command));
              return Behaviors.same();
            }));
    HttpSetup setup =
        new HttpSetup(
            TestRing.COORDINATOR,
            made.ring(),
            "127.0.0.1",
            0,
            this::engine,
            Clock.systemUTC(),
            HttpSetup.Limits.defaults(),
            records,
            false);
    ApiServer.Handler api =
        between.apply(ApiServer.serving(kit.system(), coordinator, setup, Optional.empty()));
    return ApiServer.listen(kit.system(), api, setup, Set.of()).address().getPort();
  }

  /** Returns the same request for another path and query. */
  static Request redirected(Request request, String target) {
    return Request.of(request.method(), target, request.headers(), request.body(), request.peer());
  }

  private SSLEngine engine() {
    connections.incrementAndGet();
    SSLEngine engine = made.tls(TestRing.COORDINATOR).createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return engine;
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
