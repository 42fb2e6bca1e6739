package io.countersign.service.internal.keys;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.service.internal.storage.Storage;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the loaded keys of a {@link KeyServer} up to date in the background: drops the expired
 * ones, and loads the versions that other servers have stored. Thread-safe.
 */
final class KeyRefresh {
  private static final Logger LOG = LoggerFactory.getLogger(KeyServer.class);

  private final Storage storage;
  private final Histories histories;
  private final KeyCache cache;
  private final Engines engines;
  private final Map<String, Label> prefetched = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("service-keys"));
  private String lastProblem = "";

  KeyRefresh(Storage storage, Histories histories, KeyCache cache, Engines engines) {
    this.storage = storage;
    this.histories = histories;
    this.cache = cache;
    this.engines = engines;
  }

  /** Refreshes at this interval, or never if it is zero. */
  void start(Duration interval) {
    if (!interval.isZero()) {
      long millis = interval.toMillis();
      var _ =
          timer.scheduleWithFixedDelay(this::refreshOrLog, millis, millis, TimeUnit.MILLISECONDS);
    }
  }

  void prefetch(Collection<Label> labels) {
    prefetched.clear();
    for (Label label : labels) {
      if (!label.cache().isZero()) {
        prefetched.put(label.name(), label);
        fetch(label.name());
      }
    }
  }

  void refresh() {
    cache.expire();
    if (storage.shared()) {
      histories.changed().forEach(this::fetch);
    }
  }

  private void fetch(String name) {
    try {
      History history = histories.read(name);
      Label label = prefetched.get(name);
      if (label != null) {
        Stream.concat(history.serving(label).stream(), history.pending().stream())
            .forEach(version -> engines.preload(new Engines.Demand(label, version, "")));
      }
    } catch (KeyException e) {
      warn(e);
    }
  }

  private void refreshOrLog() {
    try {
      refresh();
    } catch (RuntimeException e) {
      warn(e);
    }
  }

  /** Logs a problem, unless it is the same as the last one. */
  private synchronized void warn(RuntimeException problem) {
    String text = String.valueOf(problem.getMessage());
    if (!text.equals(lastProblem) && !timer.isShutdown()) {
      LOG.warn("cannot fetch keys: {}", text);
    }
    lastProblem = text;
  }

  boolean isStopped() {
    return timer.isShutdown();
  }

  void stop() {
    timer.shutdown();
  }
}
