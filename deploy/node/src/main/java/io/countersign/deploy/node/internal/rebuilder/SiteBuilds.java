package io.countersign.deploy.node.internal.rebuilder;

import io.countersign.agent.internal.Builds;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Compares requests with the site's own builds on a worker thread, so that the rebuilders' actors
 * never block. A rebuilder polls, and gets each result once.
 */
public final class SiteBuilds implements Builds {
  static final int MAX_OPEN = 32;

  /** A result that nobody has asked for in this time may be out of date. */
  static final Duration FORGET = Duration.ofSeconds(30);

  private static final Builds.Finding COMPARING =
      new Builds.Finding(Builds.State.COMPARING, "it compares the request with its site's build");

  private record Asker(String agent, Octets request) {}

  private record Look(CompletableFuture<Builds.Finding> result, Instant asked) {}

  private final Map<Asker, Look> open = new HashMap<>();
  private final BuildFolder folder;
  private final Executor worker;

  /**
   * @param worker runs one task at a time
   */
  SiteBuilds(Path node, BuildIndexes indexes, Executor worker) {
    this.folder = new BuildFolder(node, indexes);
    this.worker = worker;
  }

  /** Uses the settings in a node's directory, and a thread that ends when it is idle. */
  public static SiteBuilds of(Path node) {
    return new SiteBuilds(
        node,
        BuildIndexes.installed(),
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            DaemonThreads.factory("rebuilder")));
  }

  @Override
  public synchronized Builds.Finding look(Builds.Question question) {
    open.values()
        .removeIf(look ->
            look.result().isDone()
                && Duration.between(look.asked(), question.now()).abs().compareTo(FORGET) > 0);
    Asker asker = new Asker(question.agent(), question.request());
    Look earlier = open.remove(asker);
    if (earlier != null && earlier.result().isDone()) {
      return earlier.result().join();
    }
    if (earlier != null) {
      open.put(asker, new Look(earlier.result(), question.now()));
    } else if (open.values().stream().filter(look -> !look.result().isDone()).count() < MAX_OPEN) {
      open.put(
          asker,
          new Look(
              CompletableFuture.supplyAsync(() -> folder.compare(question), worker),
              question.now()));
    }
    return COMPARING;
  }
}
