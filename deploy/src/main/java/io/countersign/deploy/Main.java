package io.countersign.deploy;

import io.countersign.agent.CardException;
import io.countersign.deploy.local.internal.NodeArguments;
import io.countersign.deploy.local.internal.NodeRunner;
import io.countersign.deploy.local.internal.Tools;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The entry point of the {@code countersign} command, and of every node process. */
public final class Main {
  private static final String COMMON_POOL = "java.util.concurrent.ForkJoinPool.common.parallelism";
  private static final int EXIT_LOCAL = 1;
  private static final int EXIT_INTEGRITY = 6;

  private Main() {}

  public static void main(String[] arguments) {
    // Otherwise the user's locale would choose the digits, letter case and calendar of what is
    // stored and printed, in libraries too.
    Locale.setDefault(Locale.ROOT);
    useCommonPool();
    // Java 17 keeps idle connections for 20 minutes, long after a firewall may have forgotten them.
    System.getProperties().putIfAbsent("jdk.httpclient.keepalive.timeout", "15");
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
    Optional<NodeArguments> node = NodeArguments.parse(arguments);
    if (node.isPresent()) {
      // Akka's threads would keep a process alive whose node failed to start.
      Thread.currentThread()
          .setUncaughtExceptionHandler((thread, fault) -> System.exit(report(fault)));
      return NodeRunner.run(Path.of(node.get().conf()), node.get().parent());
    }
    try {
      Tools tools = Tools.open();
      // The client library finds services of the tools through it.
      Thread.currentThread().setContextClassLoader(tools.loader());
      return tools.commands().run(arguments);
    } catch (IOException e) {
      return report(e);
    }
  }

  /** Prints a failure without the command line, and returns the exit code that it would give. */
  @SuppressWarnings("SystemOut")
  private static int report(Throwable failure) {
    StringWriter text = new StringWriter().append("countersign: ");
    if (failure instanceof IOException || failure instanceof UncheckedIOException) {
      text.append("input or output failed: ").append(Causes.of(failure));
    } else if (failure instanceof EvidenceException
        || failure instanceof CardException
        || failure instanceof IllegalArgumentException) {
      text.append(Causes.of(failure));
    } else {
      failure.printStackTrace(new PrintWriter(text.append("internal error, please report it: ")));
    }
    System.err.println(text.toString().replaceAll("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\n\\t]]", "?"));
    return failure instanceof EvidenceException ? EXIT_INTEGRITY : EXIT_LOCAL;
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
