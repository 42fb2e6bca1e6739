package io.countersign.deploy.cli;

import io.countersign.deploy.node.NodeMain;
import io.countersign.protocol.engine.internal.NativeFolder;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The words with which supervisors start nodes, {@code node run --conf FILE [--parent PID]}, read
 * by hand: to load Picocli for them takes each node a fifth of a second. All others are for {@link
 * CountersignCommand}.
 */
public final class NodeLine {
  private static final int PARENT_GONE = 75;
  private static final List<String> RUN = List.of("node", "run", "--conf");
  private static final String PARENT = "--parent";

  private NodeLine() {}

  /** Whether these are the words. */
  public static boolean is(String... arguments) {
    int words = arguments.length;
    return (words == 4 || words == 6 && arguments[4].equals(PARENT) && isNumber(arguments[5]))
        && List.of(arguments).subList(0, RUN.size()).equals(RUN);
  }

  private static boolean isNumber(String text) {
    return text.matches("[0-9]{1,18}");
  }

  /**
   * Runs the node until it ends.
   *
   * @return the exit code, the same as {@link CountersignCommand#run} gives
   */
  public static int run(String... arguments) {
    // Akka's threads would keep a process alive whose node never began.
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, fault) -> System.exit(Failing.end(fault)));
    return run(Path.of(arguments[3]), arguments.length > 4 ? Long.parseLong(arguments[5]) : 0);
  }

  /**
   * @param parent process with which this one ends, however that did; 0 for none
   */
  static int run(Path conf, long parent) {
    if (parent > 0) {
      CompletableFuture<Void> unused =
          ProcessHandle.of(parent)
              .map(ProcessHandle::onExit)
              .orElse(CompletableFuture.completedFuture(null))
              .thenRun(() -> Runtime.getRuntime().halt(PARENT_GONE));
    }
    NativeFolder.choose(conf.toAbsolutePath().resolveSibling(""));
    return NodeMain.run(conf, Clock.systemUTC());
  }
}
