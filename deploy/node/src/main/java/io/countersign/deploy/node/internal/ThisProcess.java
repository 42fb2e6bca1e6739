package io.countersign.deploy.node.internal;

import io.countersign.deploy.node.NodeExit;
import io.countersign.protocol.engine.internal.NativeFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.AddressSecrets;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sets up and ends the JVM, for the main classes of the command line and of a signing device. */
public final class ThisProcess {
  private static final int PARENT_GONE = 75;
  private static final String COMMON_POOL = "java.util.concurrent.ForkJoinPool.common.parallelism";
  private static final int EXIT_LOCAL = 1;
  private static final int EXIT_INTEGRITY = 6;

  private ThisProcess() {}

  /** Sets Java's defaults. A main method calls this first. */
  public static void prepare() {
    // Otherwise the user's locale would choose the digits, letter case and calendar of what is
    // stored and printed, in libraries too.
    Locale.setDefault(Locale.ROOT);
    useCommonPool();
    // Java keeps idle connections for 30 seconds, which is as long as many servers do.
    System.getProperties().putIfAbsent("jdk.httpclient.keepalive.timeout", "15");
  }

  /** Makes a failure of this thread end the process, which Akka's threads would keep alive. */
  public static void exitOnFailure(Predicate<Throwable> isExplained) {
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, fault) -> System.exit(report(fault, isExplained)));
  }

  /**
   * Runs a node until it stops, and returns the exit code for its supervisor.
   *
   * @param parent id of a process whose exit halts this one, or 0 for none
   */
  public static int runNode(Path conf, long parent, IntSupplier node) {
    if (parent > 0) {
      CompletableFuture<Void> _ =
          ProcessHandle.of(parent)
              .map(ProcessHandle::onExit)
              .orElse(CompletableFuture.completedFuture(null))
              .thenRun(() -> Runtime.getRuntime().halt(PARENT_GONE));
    }
    NativeFolder.choose(conf.toAbsolutePath().resolveSibling(""));
    // A systemd unit writes only in its subdirectories.
    NativeFolder.choose(conf.toAbsolutePath().resolveSibling("run"));
    int exit = node.getAsInt();
    // After these codes systemd does not restart the node. A new build may be their cause, and only
    // a restart can fall back to the former build.
    boolean preventsRestart =
        Stream.of(NodeExit.CONFIG, NodeExit.INTEGRITY, NodeExit.PERMISSIONS)
            .anyMatch(one -> one.code() == exit);
    return preventsRestart && Files.exists(buildTrial(conf)) ? NodeExit.FAULT.code() : exit;
  }

  /** Returns the marker file that exists from an update until the node has started on it. */
  public static Path buildTrial(Path conf) {
    return conf.toAbsolutePath().resolveSibling("build.trial");
  }

  /**
   * Prints a failure that no command has handled, and returns the exit code for it.
   *
   * @param isExplained selects further failures whose message needs no stack trace
   */
  @SuppressWarnings("SystemOut")
  public static int report(Throwable failure, Predicate<Throwable> isExplained) {
    StringWriter text = new StringWriter().append("countersign: ");
    if (failure instanceof IOException || failure instanceof UncheckedIOException) {
      text.append("input or output failed: ").append(Causes.of(failure));
    } else if (failure instanceof EvidenceException
        || isExplained.test(failure)
        || failure instanceof IllegalArgumentException) {
      text.append(Causes.of(failure));
    } else {
      failure.printStackTrace(new PrintWriter(text.append("internal error, please report it: ")));
    }
    System.err.println(
        AddressSecrets.hide(text.toString()).replaceAll("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\n\\t]]", "?"));
    return failure instanceof EvidenceException ? EXIT_INTEGRITY : EXIT_LOCAL;
  }

  /**
   * Ends the threads of Java's HTTP clients that are still open, such as shared ones. They wait in
   * native code, and the JVM delays its exit by 300 ms for such a thread.
   */
  public static void endHttpClients() {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("HttpClient-")) {
        thread.interrupt();
      }
    }
  }

  /**
   * Gives the common pool two threads on small machines. With the default of one, {@code
   * CompletableFuture} starts a new thread for each step, which costs a coordinator a tenth of its
   * time per signature. Java reads the property once, so this must run first.
   */
  private static void useCommonPool() {
    if (System.getProperty(COMMON_POOL) == null && Runtime.getRuntime().availableProcessors() < 3) {
      System.setProperty(COMMON_POOL, "2");
    }
  }
}
