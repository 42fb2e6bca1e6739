package io.countersign.deploy.bench;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.bench.Orders.Order;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A load generator that submits small documents and records each one's latency, from submission to
 * the verified signature. Not thread-safe.
 */
final class SigningLoad {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofSeconds(5);
  private static final Duration BUSY_PAUSE = Duration.ofMillis(100);

  /** Each needs a connection, and a saturated machine cannot finish hundreds of TLS handshakes. */
  private static final int MOST_OPEN = 64;

  private final ApiClient api;
  private final Orders orders;

  SigningLoad(ApiClient api, Orders orders) {
    this.api = api;
    this.orders = orders;
  }

  /**
   * The result of one load run.
   *
   * @param latency the latencies of the signed requests
   * @param busy the number of requests rejected because the ring had too many open
   * @param seconds the time from the first request to the last signature
   */
  record Measured(Distribution latency, int busy, double seconds) {
    /** Returns signatures per second. */
    double rate() {
      return latency.n() / seconds;
    }
  }

  /**
   * Runs a closed loop: each client submits its next request once the previous one is signed.
   *
   * @throws NotSignedException if a request was not signed
   */
  Measured closed(List<Order> wanted, int clients) throws IOException, InterruptedException {
    return closed(wanted.size(), wanted::get, clients);
  }

  /** Runs a closed loop in which the clients also make the requests, and agents are asked. */
  Measured asking(int count, int clients) throws IOException, InterruptedException {
    return closed(count, _ -> orders.plain(SigningMode.PARALLEL), clients);
  }

  @FunctionalInterface
  private interface OrderSource {
    Order get(int index) throws IOException;
  }

  private Measured closed(int count, OrderSource source, int clients)
      throws IOException, InterruptedException {
    AtomicInteger next = new AtomicInteger();
    AtomicInteger busy = new AtomicInteger();
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      long begun = System.nanoTime();
      List<Future<List<Long>>> all = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        Callable<List<Long>> client =
            () -> {
              List<Long> took = new ArrayList<>();
              for (int at = next.getAndIncrement(); at < count; at = next.getAndIncrement()) {
                took.add(signWithRetry(source.get(at), busy));
              }
              return took;
            };
        all.add(threads.submit(client));
      }
      List<Long> took = new ArrayList<>();
      for (Future<List<Long>> one : all) {
        took.addAll(result(one));
      }
      return new Measured(Distribution.of(took), busy.get(), secondsSince(begun));
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Runs an open loop: requests arrive as a Poisson process, whether or not earlier ones are
   * signed. Latency counts from the time a request was due, also if it waits for a connection.
   *
   * @param perSecond the mean request rate
   * @throws NotSignedException if a request was not signed
   */
  Measured open(List<Order> wanted, double perSecond) throws IOException, InterruptedException {
    Random moments = new Random(1);
    ExecutorService threads = Executors.newFixedThreadPool(MOST_OPEN);
    try {
      List<Future<OptionalLong>> all = new ArrayList<>();
      long begun = System.nanoTime();
      double due = 0;
      for (Order order : wanted) {
        due += -Math.log(1 - moments.nextDouble()) / perSecond * 1e9;
        long at = begun + (long) due;
        TimeUnit.NANOSECONDS.sleep(at - System.nanoTime());
        all.add(threads.submit(() -> signUnlessBusy(order, at)));
      }
      List<Long> took = new ArrayList<>();
      int busy = 0;
      for (Future<OptionalLong> one : all) {
        OptionalLong millis = result(one);
        millis.ifPresent(took::add);
        busy += millis.isPresent() ? 0 : 1;
      }
      return new Measured(Distribution.of(took), busy, secondsSince(begun));
    } finally {
      threads.shutdownNow();
    }
  }

  /** Signs, retrying while the ring is busy, as it can be when all clients start at once. */
  private long signWithRetry(Order order, AtomicInteger busy)
      throws IOException, InterruptedException {
    long since = System.nanoTime();
    while (System.nanoTime() - since < TIMEOUT.toNanos()) {
      OptionalLong millis = signUnlessBusy(order, since);
      if (millis.isPresent()) {
        return millis.getAsLong();
      }
      busy.incrementAndGet();
      TimeUnit.MILLISECONDS.sleep(BUSY_PAUSE.toMillis());
    }
    throw new NotSignedException(
        "the ring keeps rejecting requests as busy: check it with countersign status");
  }

  private OptionalLong signUnlessBusy(Order order, long since)
      throws IOException, InterruptedException {
    try {
      return OptionalLong.of(sign(order, since));
    } catch (ApiException e) {
      if (e.code().equals("busy")) {
        return OptionalLong.empty();
      }
      throw e;
    }
  }

  /** Signs and verifies, and returns the milliseconds elapsed from {@code since}. */
  private long sign(Order order, long since) throws IOException, InterruptedException {
    RequestView view =
        api.submit(order.request().jws().text(), order.content(), order.approvals(), POLL);
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!view.over() && System.nanoTime() < end) {
      view = api.show(view.id(), POLL);
    }
    if (!view.state().equals(RequestView.SIGNED)) {
      throw new NotSignedException(
          "a benchmark request is " + view.state() + ": " + view.missing() + view.reason());
    }
    if (!orders.verifies(order.content(), ApiClient.signature(view))) {
      throw new NotSignedException("the ring returned a signature that does not verify");
    }
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
  }

  static <T> T result(Future<T> one) throws IOException, InterruptedException {
    try {
      return one.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IOException("a client failed: " + e.getCause(), e);
    }
  }

  private static double secondsSince(long begun) {
    return (System.nanoTime() - begun) / 1e9;
  }
}
