package io.countersign.deploy.local;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.local.internal.ProcessExit;
import io.countersign.deploy.local.internal.SharedProcess;
import io.countersign.deploy.node.NodeExit;
import io.countersign.deploy.node.internal.SharedNode;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the node processes of a ring running. It starts missing nodes, adopts those of an earlier
 * supervisor, and restarts dead ones with exponential backoff. It leaves alone nodes that were
 * stopped on purpose, or whose exit code shows that a restart would not help.
 *
 * <p>All state is confined to its own thread, to which the public methods delegate.
 */
public final class Supervisor implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /**
   * Delay between starts: most of a start's CPU time, divided among the cores. Many JVMs that start
   * at once on few cores make each other's connections time out.
   */
  private static final Duration START_GAP =
      Duration.ofMillis(1600).dividedBy(Runtime.getRuntime().availableProcessors());

  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(20);
  private static final Duration STEADY = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private final RingFolder ring;
  private final NodeCommand command;
  private final Consumer<String> events;
  private final Map<String, Watched> nodes = new LinkedHashMap<>();
  private final RecordCopier copier;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("supervisor"));
  private final AtomicBoolean closed = new AtomicBoolean();
  private boolean stopping;
  private String lastCopyError = "";
  private long nextStartNanos = System.nanoTime();
  private @Nullable ScheduledFuture<?> polling;

  /** A supervised node and its restart state. */
  private static final class Watched {
    private final NodeProcess node;
    private final Duration gap;
    private Optional<ProcessHandle> process = Optional.empty();
    private Optional<SharedNode> shared = Optional.empty();
    private Duration pause = FIRST_PAUSE;
    private long startedNanos;
    private long notBeforeNanos;

    private Watched(NodeProcess node, Duration gap) {
      this.gap = gap;
      this.node = node;
      this.notBeforeNanos = System.nanoTime();
    }
  }

  /**
   * @param events receives a message for each node event, on the supervisor's thread
   */
  public Supervisor(RingFolder ring, NodeCommand command, Consumer<String> events) {
    this.command = command;
    this.events = events;
    this.ring = ring;
    this.copier = new RecordCopier(ring);
    watchNewNodes();
  }

  /** Starts to watch the nodes that were installed since the last call. */
  private void watchNewNodes() {
    List<String> names = new ArrayList<>(ring.nodeNames());
    names.removeAll(nodes.keySet());
    if (!names.isEmpty()) {
      copier.reset();
    }
    names.sort(Comparator.comparingInt(name -> startOrder(ring.node(name))));
    for (String name : names) {
      // A heartbeat source has no connections.
      boolean isHeartbeatSource = ring.node(name).role().equals(Optional.of(Role.HEARTBEAT));
      nodes.put(
          name,
          new Watched(
              new NodeProcess(ring.node(name)), isHeartbeatSource ? Duration.ZERO : START_GAP));
    }
  }

  /**
   * Returns the start order: coordinators, which the others join, then heartbeat sources, which
   * devices wait for, then the rest.
   */
  private static int startOrder(RingFolder.NodeFolder node) {
    Optional<Role> role = node.role();
    return role.equals(Optional.of(Role.COORDINATOR))
        ? 0
        : role.equals(Optional.of(Role.HEARTBEAT)) ? 1 : 2;
  }

  /** Starts the nodes that are not running, and supervises them from then on. */
  public void start() {
    polling =
        thread.scheduleWithFixedDelay(
            this::poll, 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the names of the running nodes. */
  public List<String> running() {
    return ask(() ->
        nodes.values().stream()
            .filter(watched ->
                watched.shared.isPresent()
                    || watched.process.filter(ProcessHandle::isAlive).isPresent())
            .map(watched -> watched.node.name())
            .toList());
  }

  /** Stops every node with SIGTERM and, after a few seconds, SIGKILL. */
  @Override
  public void close() {
    close(TIMEOUT);
  }

  /** Kills every node at once, for a ring that is being discarded. */
  public void kill() {
    close(Duration.ZERO);
  }

  private void close(Duration timeout) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    ask(() -> {
      stopping = true;
      if (polling != null) {
        polling.cancel(false);
      }
      stopAll(timeout);
      return true;
    });
    thread.shutdown();
  }

  private void poll() {
    if (stopping) {
      return;
    }
    try {
      watchNewNodes();
    } catch (UncheckedIOException e) {
      events.accept("cannot look for new nodes: " + Causes.of(e));
    }
    for (Watched watched : nodes.values()) {
      try {
        poll(watched);
      } catch (IOException e) {
        events.accept(watched.node.name() + ": " + Causes.of(e));
        backOff(watched);
      }
    }
    try {
      copier.poll();
    } catch (IOException | ConfigException e) {
      if (!String.valueOf(e.getMessage()).equals(lastCopyError)) {
        lastCopyError = String.valueOf(e.getMessage());
        events.accept("configuration records could not be copied to all nodes: " + lastCopyError);
      }
    }
  }

  private void poll(Watched watched) throws IOException {
    if (watched.shared.isPresent()) {
      if (watched.node.mark().isStopRequested()) {
        watched.shared.get().stop();
      }
      return;
    }
    if (!Files.isDirectory(ring.node(watched.node.name()).path())) {
      return; // Starting it would create the directory again.
    }
    if (watched.node.held()) {
      watched.pause = FIRST_PAUSE;
      return;
    }
    boolean runs = watched.process.filter(ProcessHandle::isAlive).isPresent();
    if (runs || watched.node.givenUp() || System.nanoTime() < watched.notBeforeNanos) {
      return;
    }
    Optional<ProcessHandle> left = watched.node.ownProcess();
    if (left.isPresent()) {
      adopt(watched, left.get());
    } else if (command instanceof SharedProcess host
        && host.accepts(ring.node(watched.node.name()))
        && watched.node.recover().isEmpty()) {
      startInside(watched, host);
    } else if (System.nanoTime() >= nextStartNanos) {
      Optional<ProcessHandle> lost = watched.node.recover();
      if (lost.isPresent()) {
        adopt(watched, lost.get());
        return;
      }
      nextStartNanos = System.nanoTime() + watched.gap.toNanos();
      spawn(watched);
      ScheduledFuture<?> _ =
          thread.schedule(() -> poll(), watched.gap.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void adopt(Watched watched, ProcessHandle process) {
    watched.process = Optional.of(process);
    watched.startedNanos = System.nanoTime();
    events.accept(watched.node.name() + ": runs already (pid " + process.pid() + ")");
    CompletableFuture<Void> _ =
        ProcessExit.of(process).thenAcceptAsync(ended -> onEnd(watched, Optional.empty()), thread);
  }

  private void spawn(Watched watched) throws IOException {
    Process process = watched.node.start(command);
    watched.process = Optional.of(process.toHandle());
    watched.startedNanos = System.nanoTime();
    events.accept(watched.node.name() + ": started (pid " + process.pid() + ")");
    CompletableFuture<Void> _ =
        process
            .onExit()
            .thenAcceptAsync(ended -> onEnd(watched, Optional.of(ended.exitValue())), thread);
  }

  private void startInside(Watched watched, SharedProcess host) throws IOException {
    watched.node.mark().set();
    SharedNode node = host.startInside(ring.node(watched.node.name()));
    if (watched.node.held()) {
      node.stop(); // A concurrent `node kill` may have missed the mark.
    }
    watched.shared = Optional.of(node);
    watched.startedNanos = System.nanoTime();
    events.accept(watched.node.name() + ": started in this process");
    CompletableFuture<Void> _ =
        node.onExit()
            .thenAcceptAsync(
                code ->
                    onEnd(
                        watched,
                        watched.node.mark().isStopRequested()
                            ? Optional.empty()
                            : Optional.of(code)),
                thread);
  }

  private void onEnd(Watched watched, Optional<Integer> code) {
    watched.process = Optional.empty();
    watched.shared = Optional.empty();
    try {
      watched.node.mark().clear();
      watched.node.ended();
    } catch (IOException e) {
      events.accept(watched.node.name() + ": " + Causes.of(e));
    }
    if (stopping) {
      return;
    }
    if (watched.node.held()) {
      events.accept(watched.node.name() + ": is held down");
      return;
    }
    String ended = code.map(c -> "ended with exit code " + c).orElse("ended");
    if (code.isPresent() && !NodeExit.restartable(code.get())) {
      giveUp(watched, code.get(), ended);
      events.accept(
          watched.node.name()
              + ": "
              + ended
              + ", which a restart does not fix; see its run/node.log, then run countersign node"
              + " start "
              + watched.node.name());
      return;
    }
    backOff(watched);
    events.accept(
        watched.node.name()
            + ": "
            + ended
            + ", starts again in "
            + watched.pause.toMillis()
            + " ms");
  }

  private void giveUp(Watched watched, int code, String why) {
    try {
      watched.node.giveUp(code, why);
    } catch (IOException e) {
      events.accept(watched.node.name() + ": " + Causes.of(e));
    }
  }

  /** Schedules the next start and doubles the backoff, or resets it after a steady run. */
  private void backOff(Watched watched) {
    boolean steady = System.nanoTime() - watched.startedNanos > STEADY.toNanos();
    Duration doubled = watched.pause.multipliedBy(2);
    Duration next = doubled.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : doubled;
    watched.notBeforeNanos = System.nanoTime() + watched.pause.toNanos();
    watched.pause = steady ? FIRST_PAUSE : next;
  }

  private void stopAll(Duration timeout) {
    List<ProcessHandle> running = new ArrayList<>();
    for (Watched watched : nodes.values()) {
      try {
        watched.process.or(() -> aliveOf(watched)).ifPresent(running::add);
      } catch (UncheckedIOException e) {
        events.accept(watched.node.name() + ": " + Causes.of(e));
      }
    }
    running.forEach(ProcessHandle::destroy);
    CompletableFuture<Void> inside = stopInside();
    CompletableFuture<Void> gone = allGone(running);
    try {
      gone.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | InterruptedException | ExecutionException e) {
      running.forEach(ProcessHandle::destroyForcibly);
      allGone(running).join();
    }
    inside.join();
    for (Watched watched : nodes.values()) {
      try {
        watched.node.ended();
      } catch (IOException e) {
        events.accept(watched.node.name() + ": " + Causes.of(e));
      }
    }
  }

  /** Stops the nodes in this process. One that takes too long ends with the process. */
  private CompletableFuture<Void> stopInside() {
    List<SharedNode> inside =
        nodes.values().stream().flatMap(watched -> watched.shared.stream()).toList();
    inside.forEach(SharedNode::stop);
    return CompletableFuture.allOf(
            inside.stream().map(SharedNode::onExit).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static CompletableFuture<Void> allGone(List<ProcessHandle> processes) {
    return CompletableFuture.allOf(
        processes.stream().map(ProcessExit::of).toArray(CompletableFuture<?>[]::new));
  }

  private static Optional<ProcessHandle> aliveOf(Watched watched) {
    try {
      return watched.node.ownProcess();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <T> T ask(java.util.concurrent.Callable<T> question) {
    try {
      return thread.submit(question).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
