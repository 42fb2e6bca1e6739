package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.RingAccess;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.http.HttpApi;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signs batches with the real client, through the API, on a ring of real nodes in one process. */
@Tag("slow")
class BatchRangesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final TestRing RING = TestRing.of(2, 3);
  private static final int ENTRIES = 40;
  private static final AtomicInteger RANGES = new AtomicInteger();

  private static ActorTestKit kit;
  private static RingAccess access;
  private static volatile boolean knowsRanges;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    kit = LostNodeTest.kit(folder);
    NodeFiles files = NodeFiles.write(RING, folder);
    TestProbe<RingOfActors.Event> events = kit.createTestProbe();
    var plan =
        new RingOfActors.Plan(
            files,
            files.newLogs("logs"),
            List::of,
            LargeRingTest.unhurried(),
            Optional.empty(),
            Set.of());
    ActorRef<RingOfActors.Message> ring = kit.spawn(RingOfActors.create(plan, events.ref()));
    events.expectMessageClass(RingOfActors.Ready.class, TIMEOUT);
    Path keystore = folder.resolve("tls.p12");
    Path passphrase = folder.resolve("passphrase");
    DurableFiles.create(keystore, RING.keystore(TestRing.REQUESTER, "passphrase".toCharArray()));
    DurableFiles.create(passphrase, "passphrase".getBytes(StandardCharsets.UTF_8));
    access =
        new RingAccess(
            folder,
            TestRing.REQUESTER,
            Map.of(TestRing.COORDINATOR, "127.0.0.1:" + serve(ring)),
            RING.ring(),
            new RecordFiles(folder.resolve("ring.jws")),
            TlsKeys.read(keystore, passphrase),
            RING.identity(TestRing.REQUESTER));
  }

  /** Starts the API, and returns its port. */
  private static int serve(ActorRef<RingOfActors.Message> ring) throws Exception {
    ActorRef<CoordinatorCommand> coordinator =
        kit.spawn(
            Behaviors.receiveMessage(
                command -> {
                  ring.tell(new RingOfActors.Tell(command));
                  return Behaviors.same();
                }));
    HttpSetup setup =
        new HttpSetup(
            TestRing.COORDINATOR,
            RING.ring(),
            "127.0.0.1",
            0,
            BatchRangesTest::engine,
            Clock.systemUTC(),
            HttpSetup.Limits.defaults(),
            next -> {},
            false);
    HttpApi.Answers api = HttpApi.serving(kit.system(), coordinator, setup);
    HttpApi.Answers counting =
        request -> {
          if (!request.getUri().path().endsWith("/range")) {
            return api.to(request);
          }
          RANGES.incrementAndGet();
          // Release 0.2.0 takes the word for the id of a request.
          return api.to(knowsRanges ? request : request.withUri("/v1/requests/other"));
        };
    return HttpApi.bind(kit.system(), () -> counting, setup)
        .toCompletableFuture()
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .localAddress()
        .getPort();
  }

  private static SSLEngine engine() {
    SSLEngine engine = RING.tls(TestRing.COORDINATOR).createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return engine;
  }

  @AfterAll
  static void end() {
    kit.shutdownTestKit();
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 1"})
  void everyEntryIsSigned(boolean known, int rangeCalls) throws Exception {
    knowsRanges = known;
    RANGES.set(0);
    List<ToBeSigned> items = IntStream.range(0, ENTRIES).mapToObj(BatchRangesTest::item).toList();
    SignedRequest batch = Batches.request(access, TestRing.MAIN, items, SigningOptions.DEFAULT);

    Batches.Result result = Batches.run(access, batch, items, TIMEOUT, seen -> {});

    var key = access.keySet(TestRing.MAIN).publicKey();
    for (int slot = 0; slot < ENTRIES; slot++) {
      assertThat(items.get(slot).isSignedBy(key, result.uses().get(slot).orElseThrow().signature()))
          .as("entry %d", slot)
          .isTrue();
    }
    assertThat(RANGES).hasValue(rangeCalls);
  }

  /** Returns an entry. The fourth is too long for a range. */
  private static ToBeSigned item(int slot) {
    byte[] content = ("Page " + slot).repeat(slot == 3 ? 2000 : 1).getBytes(StandardCharsets.UTF_8);
    return ToBeSigned.of(
        "page-" + slot, "document", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content);
  }
}
