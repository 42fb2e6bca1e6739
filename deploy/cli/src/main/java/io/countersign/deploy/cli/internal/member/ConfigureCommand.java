package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.approving.builds.RebuilderSetup;
import io.countersign.admin.internal.hosts.NodeEditor;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node configure}: changes an installed node's own settings. */
@Writes(DefaultOutput.REBUILDER)
@Command(
    name = "configure",
    description = {
      "Change a node's cards, services, database or operators.",
      "It changes node.conf. A local ring's supervisor then restarts the node; restart any other"
          + " node yourself.",
      "Example: countersign node configure agents-2 --card bot.card --pin-file bot.pin",
      "Exit codes: 0 done; 1 usage or local error."
    },
    mixinStandardHelpOptions = true)
public final class ConfigureCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private NodeOptions settings = new NodeOptions();

  @Parameters(paramLabel = "NAME", description = "A node on this machine.")
  private String name = "";

  @Option(
      names = "--card",
      paramLabel = "FILE",
      description =
          "For an approvers' node: the card file of a machine that the ring registers at this node. It"
              + " is copied into the node's directory.")
  private @Nullable Path card;

  @Option(
      names = "--pin-file",
      paramLabel = "FILE",
      description = "File whose first line is the card's PIN.")
  private @Nullable Path pin;

  @Option(
      names = "--builds",
      paramLabel = "DIR",
      description =
          "For an approvers' node: where this site's builder leaves its files. At a site, this also makes machines' cards, and writes SITE.rebuilder for 'key rebuilders'.")
  private @Nullable Path builds;

  @Option(
      names = "--published",
      paramLabel = "URL",
      description =
          "With --builds: the URL or directory at which a build is published. The site then need not build the packages that an index leaves unchanged.")
  private Optional<String> published = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (builds == null && published.isPresent()) {
      throw new CommandFailure(ExitCode.LOCAL, "--published goes with --builds: give both");
    }
    if (builds != null) {
      new RebuilderSetup(options.parties(), name)
          .apply(builds, published)
          .ifPresent(
              offer -> Console.say("Send the public file " + offer + " to an administrator."));
      if (card == null && Stream.of(Role.values()).noneMatch(settings.settings()::isFor)) {
        return report("looks for builds in " + builds);
      }
    }
    boolean supervised =
        new NodeEditor(options.parties(), name).configure(settings.settings(), card, pin);
    return report(supervised ? "is configured, and restarts" : "is configured: restart it");
  }

  private int report(String result) throws IOException {
    if (options.json()) {
      Console.json(Map.of("node", name, "result", result));
    } else {
      Console.say(name + ": " + result);
    }
    return ExitCode.DONE.code();
  }
}
