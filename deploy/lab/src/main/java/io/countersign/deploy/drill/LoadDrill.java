package io.countersign.deploy.drill;

import io.countersign.client.internal.PendingRequests;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Submits thousands of requests while nobody approves, then has them all approved at once, and
 * checks for lost requests and the coordinator's memory use. The approvers are the local ring's
 * approvers' nodes, which are killed first and restarted later. Not thread-safe.
 */
public final class LoadDrill {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Duration VALIDITY = Duration.ofHours(6);
  private static final Duration BUSY = Duration.ofMinutes(2);
  private static final long PAUSE_MILLIS = 500;

  private final RingFolder folder;
  private final NodeKeys keys;
  private final ApiClient api;
  private final PendingRequests requests;
  private final Consumer<String> progress;

  private record Accepted(String id, Octets digest) {}

  /** Creates the drill; {@code progress} receives progress messages. */
  public LoadDrill(
      RingFolder folder, ClientConfig config, NodeKeys keys, Consumer<String> progress) {
    this.folder = folder;
    this.keys = keys;
    this.api = new ApiClient(config, keys, Clock.systemUTC());
    this.requests =
        new PendingRequests(
            config.folder().resolve("requests"),
            keys.ring(),
            config.requester(),
            keys.identity(),
            Clock.systemUTC());
    this.progress = progress;
  }

  /**
   * Runs the drill.
   *
   * @param coordinator the active coordinator, which must run on this machine
   * @param timeout for signing all requests
   * @throws IOException if a client failed
   */
  public LoadReport run(
      int count, int clients, Ring.KeySet key, String coordinator, Duration timeout)
      throws IOException, InterruptedException {
    JavaMemory memory = new JavaMemory(process(coordinator));
    List<NodeProcess> people =
        keys.ring().inForce(Role.AGENTS).stream()
            .map(party -> new NodeProcess(folder.node(party.name())))
            .toList();
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      for (NodeProcess one : people) {
        one.hold();
        var _ = one.kill();
      }
      LoadReport.Memory before = memory.collected();
      long begun = System.nanoTime();
      Collection<Accepted> accepted = submit(threads, count, clients, key);
      double submitted = secondsSince(begun);
      progress.accept("%d accepted in %.0f s".formatted(accepted.size(), submitted));
      LoadReport.Memory waiting = memory.collected();
      progress.accept("while they wait: " + waiting);
      begun = System.nanoTime();
      for (NodeProcess one : people) {
        one.release();
      }
      Duration slowest = awaitNoneOpen(timeout);
      double signed = secondsSince(begun);
      List<String> lost = new ArrayList<>();
      List<String> wrong = new ArrayList<>();
      judge(threads, accepted, key, lost, wrong);
      return new LoadReport(
          accepted.size(),
          clients,
          submitted,
          signed,
          slowest.toMillis() / 1e3,
          lost,
          wrong,
          before,
          waiting,
          memory.collected(),
          memory.peakMebibytes());
    } finally {
      threads.shutdownNow();
      for (NodeProcess one : people) {
        one.release();
      }
    }
  }

  private ProcessHandle process(String node) throws IOException {
    return new NodeProcess(folder.node(node))
        .alive()
        .orElseThrow(() -> new IOException(node + " does not run on this machine"));
  }

  private Collection<Accepted> submit(
      ExecutorService threads, int count, int clients, Ring.KeySet key)
      throws IOException, InterruptedException {
    Queue<Accepted> accepted = new ConcurrentLinkedQueue<>();
    AtomicInteger next = new AtomicInteger();
    List<Callable<Boolean>> work = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      work.add(() -> {
        for (int n = next.getAndIncrement(); n < count; n = next.getAndIncrement()) {
          accepted.add(submit(n, key));
        }
        return true;
      });
    }
    await(threads, work);
    return accepted;
  }

  private Accepted submit(int number, Ring.KeySet key) throws IOException, InterruptedException {
    byte[] content = ("load " + number).getBytes(StandardCharsets.US_ASCII);
    Document document =
        Document.read(new ByteArrayInputStream(content), List.of(ALGORITHM.hashAlgorithm()));
    SignedRequest request =
        requests.create(
            RequestSpecs.of(document, "load-" + number, key, ALGORITHM, "parallel", VALIDITY));
    long end = System.nanoTime() + BUSY.toNanos();
    while (true) {
      try {
        RequestView view = api.submit(request.jws().text(), Octets.of(content));
        return new Accepted(view.id(), document.digest(ALGORITHM));
      } catch (ApiException e) {
        if (!e.transientFailure() || System.nanoTime() > end) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  /** Waits until no request is open, and returns the slowest status response time meanwhile. */
  private Duration awaitNoneOpen(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    int told = Integer.MAX_VALUE;
    long slowest = 0;
    while (System.nanoTime() < end) {
      long asked = System.nanoTime();
      StatusView status = api.status();
      slowest = Math.max(slowest, System.nanoTime() - asked);
      if (status.open() == 0) {
        break;
      }
      if (status.open() < told * 3L / 4) {
        told = status.open();
        progress.accept(told + " are open");
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return Duration.ofNanos(slowest);
  }

  private void judge(
      ExecutorService threads,
      Collection<Accepted> accepted,
      Ring.KeySet key,
      List<String> lost,
      List<String> wrong)
      throws IOException, InterruptedException {
    List<Callable<Boolean>> work = new ArrayList<>();
    for (Accepted one : accepted) {
      work.add(() -> {
        try {
          boolean good =
              SignatureVerifier.verify(
                  key.modulus(),
                  key.publicExponent(),
                  ALGORITHM,
                  one.digest(),
                  api.signature(one.id()));
          return good || add(wrong, one.id());
        } catch (ApiException e) {
          if (e.transientFailure()) {
            throw e;
          }
          return add(lost, one.id());
        }
      });
    }
    await(threads, work);
  }

  private static boolean add(List<String> ids, String id) {
    synchronized (ids) {
      return ids.add(id);
    }
  }

  private static void await(ExecutorService threads, List<Callable<Boolean>> work)
      throws IOException, InterruptedException {
    for (Future<Boolean> one : threads.invokeAll(work)) {
      try {
        var _ = one.get();
      } catch (ExecutionException e) {
        throw new IOException("a client failed: " + e.getCause(), e);
      }
    }
  }

  private static double secondsSince(long begun) {
    return (System.nanoTime() - begun) / 1e9;
  }
}
