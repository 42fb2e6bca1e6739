package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin replace-node}: gives a party that holds no shares new keys. */
@Command(
    name = "replace-node",
    description = {
      "Give a node or requester new identity, agreement and TLS keys.",
      "Use it when its keys are lost, stolen or old. The join request comes from 'countersign node"
          + " new' with the same name and role. The former keys stop working at once. For a"
          + " device, use 'countersign admin replace-device'.",
      "Example: countersign admin replace-node agents-1.join",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class ReplaceNodeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Mixin private Handover handover = new Handover();

  @Mixin private NodeSettings settings = new NodeSettings();

  @Parameters(paramLabel = "FILE", description = "The join request, or with --local the name.")
  private String file = "";

  @Option(names = "--force", description = "Change the only coordinator although nodes are down.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (RingUpdater updater = change.open(options)) {
      List<JoinRequest> requests =
          handover.isLocal()
              ? List.of(localRequest(updater))
              : handover.read(List.of(file), updater.ring(), options.isNonInteractive());
      JoinRequest request = requests.get(0);
      if (request.name().equals(updater.session().config().requester())) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "a requester cannot replace its own keys: run this as another one, which 'countersign"
                + " admin add-requester --key swa' adds");
      }
      if (!force && !PartyChanges.isListed(updater.ring(), request)) {
        Handover.requireAllReachable(updater, request.name());
      }
      if (request.role() != Role.COORDINATOR) { // That one may be the only way to the devices.
        updater.revoking();
      }
      List<String> warnings = new ArrayList<>();
      warnings.add(request.name() + " is out of service until its new keys are installed.");
      if (request.role() == Role.SATELLITE) {
        warnings.add("A satellite that has lost its log has every device switched on.");
      }
      handover.prepare(updater, options, requests, List.of(file), options.home(), settings);
      return options.report(
          updater.apply(
              ring -> PartyChanges.replace(ring, request),
              warnings,
              request.name() + " has new keys"));
    }
  }

  /** Returns a request with new keys for the party's present role and addresses. */
  private JoinRequest localRequest(RingUpdater updater) throws IOException {
    RingRecord.PartyEntry old = PartyChanges.replaceable(updater.ring(), file);
    Role role = Role.ofLabel(old.role());
    if (role == Role.REQUESTER) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a requester has its own home: run 'countersign node new' there, and give its join"
              + " request");
    }
    settings.check(updater.ring());
    if (Files.notExists(updater.folder().node(file).config())) {
      settings.requireComplete(role, updater.ring().inForce(Role.COORDINATOR).size());
    }
    String api =
        updater.session().config().coordinators().stream()
            .filter(one -> one.name().equals(file))
            .map(one -> one.api().toString())
            .findFirst()
            .orElse("");
    Newcomer newcomer = Newcomer.of(options.home(), file);
    newcomer.create(role, old.address(), api, Clock.systemUTC().instant());
    return newcomer.request();
  }
}
