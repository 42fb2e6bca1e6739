package io.countersign.deploy.chaos;

import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** Stalls a coordinator's disk while it stores decisions on a request that many callers poll. */
final class SlowDisk implements FaultInjector {
  static final String KIND = "slow-disk";

  private static final int CALLERS = 500;
  private static final long CONNECT_GAP_MILLIS = 15;
  private static final Duration HOLD = Duration.ofSeconds(8);
  private static final long HEAD_START_MILLIS = 500;

  private final ChaosRing ring;
  private final Client client;
  private final ApiClient callers;

  /** Creates the fault; {@code client} makes the requests that are polled. */
  SlowDisk(ChaosRing ring, Client client) {
    this.ring = ring;
    this.client = client;
    this.callers = ring.newApi();
  }

  @Override
  public ActiveFault begin(String node, Random random) throws IOException, InterruptedException {
    Optional<Client.Open> accepted = client.ask();
    if (accepted.isEmpty()) {
      return SyncFaults.stall(ring.folder().node(node));
    }
    Client.Open open = accepted.get();
    // Open the connections first, with overlapping polls. So many handshakes would outlast the
    // stall.
    poll(open, HOLD, CONNECT_GAP_MILLIS);
    ActiveFault stall = SyncFaults.stall(ring.folder().node(node));
    long record = client.seekDecisions(open);
    TimeUnit.MILLISECONDS.sleep(HEAD_START_MILLIS);
    return new ActiveFault(
        stall.victims(),
        stall.detail() + "; polls of one request: " + poll(open, Duration.ZERO, 0),
        () -> {
          stall.undo().run();
          client.await(open, record);
        });
  }

  /** Has each caller poll once, and counts the outcomes. */
  private Map<String, Integer> poll(Client.Open open, Duration wait, long gapMillis)
      throws InterruptedException {
    Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      Thread caller = new Thread(() -> outcomes.merge(show(open, wait), 1, Integer::sum), "poll");
      caller.start();
      threads.add(caller);
      TimeUnit.MILLISECONDS.sleep(gapMillis);
    }
    for (Thread caller : threads) {
      caller.join();
    }
    return outcomes;
  }

  private String show(Client.Open open, Duration wait) {
    try {
      callers.show(open.request().id().hex(), wait);
      return "answered";
    } catch (ApiException e) {
      return e.code();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
