package io.countersign.deploy;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.NodeLine;
import java.util.Locale;

/** The {@code countersign} command. */
public final class Main {
  private static final String COMMON_POOL = "java.util.concurrent.ForkJoinPool.common.parallelism";

  private Main() {}

  public static void main(String[] arguments) {
    // Otherwise the user's locale would choose the digits, letter case and calendar of what is
    // stored and printed, in libraries too.
    Locale.setDefault(Locale.ROOT);
    useCommonPool();
    int exit = NodeLine.is(arguments) ? NodeLine.run(arguments) : CountersignCommand.run(arguments);
    System.exit(exit);
  }

  /**
   * On one or two cores Java gives its common pool one thread, and then {@code CompletableFuture}
   * starts a new thread for each of its steps instead: a tenth of what a signature cost a
   * coordinator. It reads the setting once, before anything of ours runs.
   */
  private static void useCommonPool() {
    if (System.getProperty(COMMON_POOL) == null && Runtime.getRuntime().availableProcessors() < 3) {
      System.setProperty(COMMON_POOL, "2");
    }
  }
}
