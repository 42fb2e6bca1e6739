package io.countersign.deploy.drill;

import io.countersign.client.ClientException;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningOperation;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.bench.Distribution;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Kills the coordinators of a running local ring, one at a time at random moments, while clients
 * request signatures. Then resubmits every request and checks that each has exactly one, unchanged
 * signature (I6). Not thread-safe.
 */
public final class CoordinatorDrill {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Duration AGAIN = Duration.ofSeconds(30);
  private static final Duration BACK = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 200;
  private static final int MOST_PAUSE_MILLIS = 3000;
  private static final int SIZE = 64;
  private static final int PAUSE_MILLIS = 400;
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  private final RingFolder folder;
  private final ClientConfig config;
  private final NodeKeys keys;
  private final ApiClient api;
  private final Consumer<String> progress;
  private final Queue<Answered> answers = new ConcurrentLinkedQueue<>();
  private volatile boolean over;

  /** A request and its first response. Times are from {@link System#nanoTime}. */
  private record Answered(
      SignedRequest request, Octets content, Optional<Octets> signature, long asked, long came) {}

  private record Kill(boolean serving, long at) {}

  /** Creates the drill; {@code progress} receives a message for each kill. */
  public CoordinatorDrill(
      RingFolder folder, ClientConfig config, NodeKeys keys, Consumer<String> progress) {
    this.folder = folder;
    this.config = config;
    this.keys = keys;
    this.api = new ApiClient(config, keys, Clock.systemUTC());
    this.progress = progress;
  }

  /**
   * Runs the drill.
   *
   * @param clients the number of concurrent requests
   * @throws IOException if a coordinator did not come back, or a client failed for a reason other
   *     than a lost coordinator
   */
  public CoordinatorLosses run(int kills, int clients, Ring.KeySet key, long seed)
      throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    List<Kill> killed = new ArrayList<>();
    try {
      List<Future<Boolean>> running = new ArrayList<>();
      List<SigningMode> modes =
          Stream.of(SigningMode.values()).filter(mode -> key.sharing(mode).isPresent()).toList();
      for (int i = 0; i < clients; i++) {
        running.add(threads.submit(client(key, modes.get(i % modes.size()).label())));
      }
      Random random = new Random(seed);
      for (int i = 1; i <= kills; i++) {
        killed.add(kill(random, i));
      }
      over = true;
      for (Future<Boolean> one : running) {
        var _ = one.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("a client failed: " + e.getCause(), e);
    } finally {
      over = true;
      threads.shutdownNow();
    }
    return judge(seed, killed);
  }

  private Callable<Boolean> client(Ring.KeySet key, String mode) {
    return () -> {
      SecureRandom random = new SecureRandom();
      while (!over) {
        byte[] content = new byte[SIZE];
        random.nextBytes(content);
        content[0] =
            '.'; // Keeps the content from looking like DER or a JWS, which a document key refuses.
        sign(content, key, mode);
        // Leave CPU for the killed coordinator's restart: this drill tests failover, not overload.
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
      return true;
    };
  }

  private void sign(byte[] content, Ring.KeySet key, String mode)
      throws IOException, InterruptedException {
    Document document =
        Document.read(new ByteArrayInputStream(content), List.of(ALGORITHM.hashAlgorithm()));
    PendingRequests requests =
        new PendingRequests(
            config.folder().resolve("requests"),
            keys.ring(),
            config.requester(),
            keys.identity(),
            Clock.systemUTC());
    PendingRequests.Spec spec = RequestSpecs.of(document, "drill", key, ALGORITHM, mode);
    SignedRequest request = requests.of(spec);
    long asked = System.nanoTime();
    Optional<Octets> signature = Optional.empty();
    try {
      Reply outcome =
          SigningOperation.of(api.submitter(requests, Clock.systemUTC()), spec)
              .ask(WAIT, seen -> {});
      if (outcome.isDone()) {
        signature = Optional.of(outcome.signature());
      }
    } catch (ClientException e) {
      if (!e.transientFailure()) {
        throw e;
      }
      progress.accept("a client gave up: " + e.getMessage());
    }
    answers.add(new Answered(request, Octets.of(content), signature, asked, System.nanoTime()));
    requests.forget(spec);
  }

  private Kill kill(Random random, int number) throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_PAUSE_MILLIS));
    ClientConfig.Coordinator victim =
        config.coordinators().get(random.nextInt(config.coordinators().size()));
    boolean serving = stateOf(victim).filter(String::isEmpty).isPresent();
    long at = System.nanoTime();
    if (!new NodeProcess(folder.node(victim.name())).kill()) {
      throw new IOException(victim.name() + " does not run on this machine");
    }
    progress.accept(
        "%d: %s was killed%s".formatted(number, victim.name(), serving ? " while active" : ""));
    long end = at + BACK.toNanos();
    while (stateOf(victim).filter(who -> who.isEmpty() || isReady(who)).isEmpty()) {
      if (System.nanoTime() > end) {
        throw new IOException(victim.name() + " did not come back: see its run/node.log");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return new Kill(serving, at);
  }

  /** Returns true if a standby's message shows that it could take over. */
  private static boolean isReady(String who) {
    return who.contains(" answers for ") && !who.contains("not yet");
  }

  /**
   * Returns an empty string for the active coordinator, the error message for a standby, and
   * nothing if it does not answer.
   */
  private Optional<String> stateOf(ClientConfig.Coordinator coordinator)
      throws InterruptedException {
    try {
      String there =
          new ApiClient(config.only(coordinator), keys, Clock.systemUTC()).status().coordinator();
      return there.equals(coordinator.name()) ? Optional.of("") : Optional.empty();
    } catch (ApiException e) {
      return e.status() == 0 ? Optional.empty() : Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Resubmits every request and compares the result with the first response. */
  private CoordinatorLosses judge(long seed, List<Kill> kills) throws InterruptedException {
    List<String> unsigned = new ArrayList<>();
    List<String> differing = new ArrayList<>();
    for (Answered answered : answers) {
      String id = answered.request().id().hex();
      RequestView again = api.submit(answered.request().jws().text(), answered.content(), AGAIN);
      if (!again.state().equals(RequestView.SIGNED)) {
        unsigned.add(id);
      } else if (!again.id().equals(id)
          || answered.signature().filter(first -> !first.equals(api(id))).isPresent()) {
        differing.add(id);
      }
    }
    List<Long> latencies =
        answers.stream().map(a -> TimeUnit.NANOSECONDS.toMillis(a.came() - a.asked())).toList();
    return new CoordinatorLosses(
        seed,
        kills.size(),
        (int) kills.stream().filter(Kill::serving).count(),
        (int) answers.stream().filter(a -> a.signature().isPresent()).count(),
        unsigned,
        differing,
        Distribution.of(kills.stream().filter(Kill::serving).map(this::gap).toList()),
        Distribution.of(latencies));
  }

  private Octets api(String id) {
    try {
      return api.signature(id);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private long gap(Kill kill) {
    long next =
        answers.stream()
            .filter(a -> a.signature().isPresent() && a.came() > kill.at())
            .mapToLong(Answered::came)
            .min()
            .orElse(kill.at() + WAIT.toNanos());
    return TimeUnit.NANOSECONDS.toMillis(next - kill.at());
  }
}
