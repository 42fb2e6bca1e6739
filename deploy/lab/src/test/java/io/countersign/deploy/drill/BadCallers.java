package io.countersign.deploy.drill;

import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningOperation;
import io.countersign.deploy.bench.Distribution;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A load program for the acceptance script. Opens thousands of idle connections to a running ring's
 * {@code /v1}, plus some with trickling bodies, and measures the effect on an honest client.
 *
 * <p>Arguments: the ring's directory, the number of idle connections, and the number of documents
 * to sign before and during the load. Exits with 1 if one is not signed, or if signing takes more
 * than twice as long plus 100 ms.
 */
public final class BadCallers {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final int TRICKLING = 32;
  private static final int WARM_UP = 30;
  private static final double SLACK_MILLIS = 100;

  private final ClientConfig config;
  private final NodeKeys keys;
  private final ApiClient api;

  private BadCallers(ClientConfig config, NodeKeys keys) {
    this.config = config;
    this.keys = keys;
    this.api = new ApiClient(config, keys, Clock.systemUTC());
  }

  public static void main(String[] arguments) throws Exception {
    ClientConfig config =
        NodeConfigReader.readClient(new RingFolder(Path.of(arguments[0])).clientConfig());
    try (NodeKeys keys = NodeKeys.open(config.sources(), Clock.systemUTC())) {
      boolean good =
          new BadCallers(config, keys)
              .run(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
      System.exit(good ? 0 : 1);
    }
  }

  private boolean run(int silent, int documents) throws Exception {
    var _ = sign("warm", WARM_UP);
    Distribution before = sign("before", documents);
    List<AutoCloseable> bad = new ArrayList<>();
    try {
      long begun = System.nanoTime();
      Endpoint there = config.coordinators().get(0).api();
      for (int i = 0; i < silent; i++) {
        bad.add(SocketChannel.open(new InetSocketAddress(there.host(), there.port())));
      }
      bad.add(trickle(there));
      System.out.printf(
          Locale.ROOT,
          "   %d connections that say nothing and %d whose bodies trickle, opened in %.1f s%n",
          silent,
          TRICKLING,
          (System.nanoTime() - begun) / 1e9);
      Distribution meanwhile = sign("meanwhile", documents);
      System.out.printf("   an honest client's signatures before: %s%n", before);
      System.out.printf("   meanwhile: %s%n", meanwhile);
      return meanwhile.p99Millis() <= 2 * before.p99Millis() + SLACK_MILLIS;
    } finally {
      for (AutoCloseable one : bad) {
        one.close();
      }
    }
  }

  /** Opens requester connections that each send one byte of a 100-byte body. */
  private AutoCloseable trickle(Endpoint there) {
    RingTls tls =
        new RingTls(
            keys.tls(),
            keys.ring(),
            PeerPolicy.apiOf(config.coordinators().get(0).name()),
            Clock.systemUTC());
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(tls.context())
            .sslParameters(tls.parameters())
            .build();
    SubmissionPublisher<ByteBuffer> bodies = new SubmissionPublisher<>();
    for (int i = 0; i < TRICKLING; i++) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("https://" + there + "/v1/requests"))
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.fromPublisher(bodies, 100))
              .build();
      var _ = client.sendAsync(request, HttpResponse.BodyHandlers.discarding());
    }
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (bodies.getNumberOfSubscribers() < TRICKLING) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("only " + bodies.getNumberOfSubscribers() + " trickle");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    var _ = bodies.submit(ByteBuffer.wrap(new byte[] {'{'}));
    return bodies;
  }

  private Distribution sign(String name, int documents) throws IOException, InterruptedException {
    List<Long> times = new ArrayList<>();
    for (int i = 0; i < documents; i++) {
      byte[] content = (name + " " + i).getBytes(StandardCharsets.US_ASCII);
      Document document =
          Document.read(new ByteArrayInputStream(content), List.of(ALGORITHM.hashAlgorithm()));
      PendingRequests requests =
          new PendingRequests(
              config.folder().resolve("requests"),
              keys.ring(),
              config.requester(),
              keys.identity(),
              Clock.systemUTC());
      PendingRequests.Spec spec =
          RequestSpecs.of(
              document, name + i, keys.ring().key("main").orElseThrow(), ALGORITHM, "parallel");
      long begun = System.nanoTime();
      Reply outcome =
          SigningOperation.of(api.submitter(requests, Clock.systemUTC()), spec)
              .ask(Duration.ofSeconds(60), seen -> {});
      if (!outcome.isDone()) {
        throw new IOException(name + " " + i + " was not signed: " + outcome.answer().status());
      }
      times.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
      requests.forget(spec);
    }
    return Distribution.of(times);
  }
}
