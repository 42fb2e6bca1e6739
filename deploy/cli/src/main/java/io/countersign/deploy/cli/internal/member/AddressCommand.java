package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin address}: moves a node. */
@Command(
    name = "address",
    description = {
      "Give a node another address.",
      "Other nodes use the new address at once. The node restarts, and listens there. If the host"
          + " changes, its API or guard port moves with it, and you copy its directory to that"
          + " host.",
      "Example: countersign admin address amber host9.example.org:7100",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddressCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The node.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Its new address.")
  private String address = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "The welcome file, for machines that do not get the record from a coordinator (default:"
              + " NAME.welcome).")
  private String output = "";

  @Option(names = "--force", description = "Change the only coordinator although nodes are down.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Endpoint to = JoinRequest.endpoint(address);
    try (RingUpdater updater = change.open(options)) {
      Ring now = updater.ring();
      if (!PartyChanges.move(now, name, to).changesNothing() && !force) {
        Handover.requireAllReachable(updater, name);
      }
      OutputFile file = Handover.output(output, name, List.of(), options);
      updater.whenSigned(
          () -> {
            Welcome welcome = Welcome.of(updater.session(), updater.folder());
            Handover.write(welcome, file, updater.ring(), "node install").forEach(updater::report);
            new Installer(options.home(), welcome, updater.ring()).updateParties(Map.of());
          });
      return options.report(
          updater.apply(
              ring -> PartyChanges.move(ring, name, to), warnings(now, to), name + " is at " + to));
    }
  }

  private List<String> warnings(Ring ring, Endpoint to) {
    Ring.Party node = ring.party(name).orElseThrow();
    boolean otherHost = !Endpoint.parse(node.address()).host().equals(to.host());
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s is out of service until it runs at %s. If it is down now, or is a heartbeat source or satellite, run 'countersign node install' with the welcome file on its machine."
            .formatted(name, to));
    if (node.role() == Role.COORDINATOR) {
      lines.add(
          "Check the address: without a coordinator, no record can correct it."
              + (otherHost
                  ? " Requesters need the welcome file, and approvers a new connection file."
                  : ""));
    }
    if (otherHost && ring.guard(name).isPresent()) {
      lines.add(
          "Heartbeat sources on other machines need the welcome file, or the device stays disarmed"
              + (ring.guard(name).orElseThrow().heartbeat().erases()
                  ? " and then ERASES its shares."
                  : "."));
    }
    return lines;
  }
}
