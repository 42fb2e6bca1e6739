package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin add-node}: adds nodes that hold no shares. */
@Command(
    name = "add-node",
    description = {
      "Add nodes that hold no shares, such as a crypto service.",
      "Their join requests come from 'countersign node new'. Running nodes accept them without a"
          + " restart. The options for a node's own settings apply with --local.",
      "Example: countersign admin add-node beat-4.join",
      "Example: countersign admin add-node beat-4 --local --role heartbeat",
      "Example: countersign admin add-node crypto-1.join --domain payments --key release",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddNodeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Mixin private Handover handover = new Handover();

  @Mixin private NodeSettings settings = new NodeSettings();
  @Mixin private ServiceOptions service = new ServiceOptions();

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "The join requests, or with --local the names.")
  private List<String> files = List.of();

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "With --local: coordinator, agents, heartbeat, satellite or service.")
  private String role = "";

  @Option(
      names = "--device",
      split = ",",
      paramLabel = "DEVICE",
      description =
          "The devices whose guards use a new source or satellite (default: all guarded ones).")
  private List<String> devices = List.of();

  @Option(
      names = "--no-guards",
      description =
          "Change no guard, and give a service none. Use 'admin guard' once the node runs.")
  private boolean noGuards;

  @Option(
      names = "--has-database",
      description =
          "State that the only coordinator, on another machine, already uses the shared database.")
  private boolean hasDatabase;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (handover.isLocal() == role.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--local and --role go together: a join request names its own role");
    }
    try (RingUpdater updater = change.open(options)) {
      Ring now = updater.ring();
      List<JoinRequest> requests =
          handover.isLocal()
              ? localRequests(updater)
              : handover.read(files, now, options.isNonInteractive());
      List<String> guarded =
          noGuards
              ? List.of()
              : !devices.isEmpty()
                  ? devices
                  : now.record().guards().stream()
                      .map(GuardPolicy::device)
                      .filter(device -> !now.revokes(device))
                      .toList();
      if (service.isGiven() && !has(requests, Role.SERVICE)) {
        throw new CommandFailure(
            ExitCode.LOCAL, "--domain, --test, --unwrap-key and --key are only for a service");
      }
      ServiceJoin join = new ServiceJoin(updater, service, requests, !noGuards);
      List<String> warnings = new ArrayList<>(join.warnings());
      if (has(requests, Role.COORDINATOR)) {
        requireDatabase(updater);
        if (Stream.concat(
                    now.inForce(Role.COORDINATOR).stream().map(Ring.Party::name),
                    requests.stream()
                        .filter(request -> request.role() == Role.COORDINATOR)
                        .map(JoinRequest::name))
                .distinct()
                .count()
            == 2) {
          throw new CommandFailure(
              ExitCode.REFUSED,
              "of two coordinators, losing either would stop the ring: add two at once, to have"
                  + " three");
        }
        warnings.add(
            "The ring serves only while more than half of its coordinators run, counting the new"
                + " ones: start them at once.");
      }
      if (has(requests, Role.SATELLITE)
          && guarded.stream()
              .anyMatch(
                  device ->
                      now.guard(device)
                          .filter(
                              guard ->
                                  guard.satellites().isEmpty()
                                      && now.services().domainOf(device).isEmpty())
                          .isPresent())) {
        warnings.add(
            "A device that gets its first satellite signs nothing, and no further record, until"
                + " that satellite answers. To start the satellite first, use --no-guards and then"
                + " 'admin guard --satellites'.");
      }
      handover.prepare(updater, options, requests, files, options.home(), settings);
      join.provideUnwrapKey(handover.isLocal() ? Optional.of(options.home()) : Optional.empty());
      return options.report(
          join.endWith(
              updater.apply(
                  ring -> join.addTo(PartyChanges.addNodes(ring, requests, guarded), ring),
                  warnings,
                  "the ring has "
                      + requests.stream()
                          .map(JoinRequest::name)
                          .collect(Collectors.joining(", ")))));
    }
  }

  private static boolean has(List<JoinRequest> requests, Role role) {
    return requests.stream().anyMatch(request -> request.role() == role);
  }

  private List<JoinRequest> localRequests(RingUpdater updater) throws IOException {
    Role wanted = NewNodeCommand.role(role);
    if (wanted == Role.COORDINATOR) {
      requireDatabase(updater);
    }
    databases(updater, wanted).findFirst().ifPresent(settings::defaultTo);
    settings.check(updater.ring());
    settings.requireComplete(
        wanted, updater.ring().inForce(Role.COORDINATOR).size() + files.size());
    List<JoinRequest> requests = new ArrayList<>();
    for (String name : files) {
      requests.add(Handover.localRequest(updater.ring(), options.home(), name, wanted));
    }
    return requests;
  }

  /** Returns the databases of the local nodes with which a new one would share its state. */
  private Stream<NodeConfig.DatabasePart> databases(RingUpdater updater, Role wanted) {
    if (wanted != Role.SERVICE) {
      return coordinators(updater).stream().flatMap(part -> part.database().stream());
    }
    Optional<Services.Domain> domain = Optional.of(service.domain(updater.ring()));
    return Installer.nodes(updater.folder()).stream()
        .filter(node -> updater.ring().services().domainOf(node.node()).equals(domain))
        .flatMap(
            node ->
                node.part() instanceof NodeConfig.ServicePart part
                    ? part.database().stream()
                    : Stream.empty());
  }

  private static List<NodeConfig.CoordinatorPart> coordinators(RingUpdater updater) {
    return Installer.nodes(updater.folder()).stream()
        .filter(node -> !updater.ring().revokes(node.node()))
        .map(NodeConfig::part)
        .filter(NodeConfig.CoordinatorPart.class::isInstance)
        .map(NodeConfig.CoordinatorPart.class::cast)
        .toList();
  }

  private void requireDatabase(RingUpdater updater) {
    List<Ring.Party> all = updater.ring().inForce(Role.COORDINATOR);
    List<NodeConfig.CoordinatorPart> here = coordinators(updater);
    if (all.size() == 1 && (here.isEmpty() ? !hasDatabase : here.get(0).database().isEmpty())) {
      String name = all.get(0).name();
      throw new CommandFailure(
          ExitCode.CANNOT_SUCCEED,
          "nothing was changed: several coordinators share a PostgreSQL database, and %s %s its embedded journal. On its machine, run 'countersign node configure %s --database-url URL --database-password-file FILE' and restart it; then repeat this command%s"
              .formatted(
                  name,
                  here.isEmpty() ? "may still use" : "uses",
                  name,
                  here.isEmpty() ? " with --has-database" : ""));
    }
  }
}
