package io.countersign.deploy;

import io.countersign.agent.CardException;
import io.countersign.deploy.local.internal.NodeRunner;
import io.countersign.deploy.node.internal.NodeArguments;
import io.countersign.deploy.node.internal.ThisProcess;
import io.countersign.deploy.node.internal.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The entry point of the {@code countersign} command, and of every node process but a device's. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    ThisProcess.prepare();
    // Picocli would search every jar for Groovy.
    System.setProperty("picocli.disable.closures", "true");
    Thread preload = Preload.startFor(List.of(arguments));
    int exit = run(arguments);
    ThisProcess.endHttpClients();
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
      ThisProcess.exitOnFailure(CardException.class::isInstance);
      return NodeRunner.run(Path.of(node.get().conf()), node.get().parent());
    }
    try {
      Tools tools = Tools.open();
      // The client library finds services of the tools through it.
      Thread.currentThread().setContextClassLoader(tools.loader());
      return tools.commands().run(arguments);
    } catch (IOException e) {
      return ThisProcess.report(e, failure -> false);
    }
  }
}
