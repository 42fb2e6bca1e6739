package io.countersign.deploy;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.NodeLine;
import io.countersign.deploy.cli.internal.sign.VerifyLine;
import java.util.List;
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
    // Picocli would search every jar for Groovy.
    System.setProperty("picocli.disable.closures", "true");
    Thread preload = Preload.startFor(List.of(arguments));
    int exit = run(arguments);
    endHttpClients();
    try {
      preload.join(); // It may have unpacked a native library that it has yet to delete.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    System.exit(exit);
  }

  private static int run(String[] arguments) {
    if (NodeLine.is(arguments)) {
      return NodeLine.run(arguments);
    }
    return VerifyLine.is(arguments) ? VerifyLine.run(arguments) : CountersignCommand.run(arguments);
  }

  /**
   * Ends the threads of Java's HTTP clients, which cannot be closed before release 21. They wait in
   * native code, and the JVM delays its exit by 300 ms for such a thread.
   */
  private static void endHttpClients() {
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
