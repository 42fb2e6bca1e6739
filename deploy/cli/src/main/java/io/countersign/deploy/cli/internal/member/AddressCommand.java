package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.member.NodeMove;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node address}: moves a node. */
@Writes({DefaultOutput.WELCOME, DefaultOutput.CONNECTION})
@Command(
    name = "address",
    description = {
      "Give a node or a whole site another address.",
      "Other nodes use the new address at once. The node restarts, and listens there. If the host"
          + " changes, its API or guard port moves with it, and you copy its directory to that"
          + " host.",
      "Example: countersign node address par paris.example.org",
      "Example: countersign node address amber host9.example.org:7100",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddressCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The node or site.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "HOST:PORT",
      description =
          "Its new address. Without a port, all nodes of the site move; a site of two hosts takes HOST,HOST.")
  private String address = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "The welcome file, for machines that do not get the record from a coordinator (default:"
              + " NAME.welcome).")
  private String output = "";

  @Option(
      names = "--force",
      description =
          "Move the only coordinator although nodes are down, or its new name does not resolve here.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {

    try (RingUpdater updater = change.open(options)) {
      return options.report(
          new NodeMove(name, address, force)
              .apply(
                  updater,
                  options.home(),
                  (party, inputs) -> JoinOptions.output(output, party, inputs, options)));
    }
  }
}
