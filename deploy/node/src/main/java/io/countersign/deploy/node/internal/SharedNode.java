package io.countersign.deploy.node.internal;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.protocol.internal.io.ChannelScope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.IntSupplier;
import org.slf4j.LoggerFactory;

/**
 * One run of a node in a process that it shares with others. Every thread that the node starts
 * belongs to it, and writes to its log.
 */
public final class SharedNode {
  private static final ThreadLocal<SharedNode> CURRENT = new InheritableThreadLocal<>();

  /** As for a process with an uncaught exception. */
  private static final int EXIT_UNCAUGHT = 1;

  private final Appender<ILoggingEvent> log;
  private final CompletableFuture<Void> turn;
  private final CompletableFuture<Void> listening = new CompletableFuture<>();
  private final CompletableFuture<Void> stop = new CompletableFuture<>();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();

  /**
   * @param run the directory of the node's log
   * @param turn completes when the node may start its actor system
   */
  public SharedNode(Path run, CompletableFuture<Void> turn) {
    this.log = LogRouter.open(run);
    this.turn = turn;
  }

  /** Returns the calling thread's node. The common pool works for all nodes, so it has none. */
  public static Optional<SharedNode> current() {
    return ForkJoinPool.commonPool().equals(ForkJoinTask.getPool())
        ? Optional.empty()
        : Optional.ofNullable(CURRENT.get());
  }

  /** Runs the node's main method, which returns its exit code, on a new thread. */
  public void start(String name, IntSupplier main) {
    Thread thread = new Thread(() -> end(run(main)), "node-" + name);
    thread.setContextClassLoader(SharedNode.class.getClassLoader());
    thread.setUncaughtExceptionHandler((failed, fault) -> {
      LoggerFactory.getLogger(SharedNode.class).error("this node failed", fault);
      end(EXIT_UNCAUGHT);
    });
    thread.start();
  }

  @SuppressWarnings("try") // The scope is only held.
  private int run(IntSupplier main) {
    CURRENT.set(this);
    try (ChannelScope scope = ChannelScope.open()) {
      return main.getAsInt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void end(int code) {
    log.stop();
    listening.complete(null);
    exit.complete(code);
  }

  /** Returns Akka settings with which the node stops at once, without leaving its cluster. */
  public Config settings() {
    return ConfigFactory.parseString(
        """
        # A stopping system would print a warning for each of its connections.
        akka.stdout-loglevel = OFF
        akka.jvm-shutdown-hooks = off
        akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        """);
  }

  /** Waits until the node may start its actor system. */
  public void awaitTurn() {
    turn.join();
  }

  /** Reports that the node has started, and how to stop it. */
  public void started(Runnable stopping) {
    listening.complete(null);
    var _ = stop.thenRun(stopping);
  }

  /** Completes when the node has started, or failed to. */
  public CompletableFuture<Void> onStart() {
    return listening;
  }

  /** Asks the node to stop. */
  public void stop() {
    stop.complete(null);
  }

  /** Completes with the exit code, once the node's locks and ports are free. */
  public CompletableFuture<Integer> onExit() {
    return exit;
  }

  Appender<ILoggingEvent> log() {
    return log;
  }
}
