package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.hosts.SiteExclusion;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FindingText;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign member shut-out}: makes this machine refuse a stolen site. */
@Command(
    name = "shut-out",
    description = {
      "Make this machine's nodes and requesters refuse a stolen site.",
      "Run it at every other site, and on each administrator's machine. It restarts the nodes, and"
          + " needs no coordinator or approval. It lasts until a record replaces the site's nodes."
          + " See docs/operate/theft.md#a-sites-host-is-stolen.",
      "Example: sudo countersign member shut-out par",
      "Exit codes: 0 done; 1 usage or local error."
    },
    mixinStandardHelpOptions = true)
public final class ShutOutCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Parameters(paramLabel = "SITE", description = "The name of the stolen site's device.")
  private String site = "";

  @Option(names = "--undo", description = "Admit the site again.")
  private boolean undo;

  @Override
  public Integer call() throws IOException {
    options.defaultToOnlyRing();
    SiteExclusion.Result result = new SiteExclusion(options.parties(), site).apply(undo);
    if (options.json()) {
      Console.json(result);
      return ExitCode.DONE.code();
    }
    Console.print(
        "%s: %s (by %s)"
            .formatted(
                undo ? "admitted again" : "shut out",
                String.join(", ", result.nodes()),
                String.join(", ", result.parties())));
    if (!result.next().isEmpty()) {
      Console.say("Take those of these steps that are left, in this order:");
      FindingText.steps(result.next()).forEach(Console::say);
    }
    return ExitCode.DONE.code();
  }
}
