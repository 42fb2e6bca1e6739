package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.local.internal.NodeRunner;
import java.nio.file.Path;
import java.util.List;

/**
 * Fast-path parser for {@code node run --conf FILE [--parent PID]}, the command line with which
 * supervisors start nodes. It spares a program that embeds the command line from loading picocli.
 */
public final class NodeLine {
  private static final List<String> RUN = List.of("node", "run", "--conf");
  private static final String PARENT = "--parent";

  private NodeLine() {}

  /** Returns true if the arguments have exactly this form. */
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
    // Akka's threads would keep a process alive whose node failed to start.
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, fault) -> System.exit(FailureHandler.end(fault)));
    return NodeRunner.run(
        Path.of(arguments[3]), arguments.length > 4 ? Long.parseLong(arguments[5]) : 0);
  }
}
