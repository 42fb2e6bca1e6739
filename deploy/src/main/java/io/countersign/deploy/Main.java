package io.countersign.deploy;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.NodeLine;
import java.util.Locale;

/** The entry point of the {@code countersign} command, and of every node process. */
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
