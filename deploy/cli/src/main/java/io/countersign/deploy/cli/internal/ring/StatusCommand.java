package io.countersign.deploy.cli.internal.ring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.ring.NodeHost;
import io.countersign.admin.internal.session.DelegationText;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.software.RunningBuilds;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.status.Margin;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.unlock.LockText;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.doctor.internal.MissingRecords;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code countersign status}: prints the coordinator's view of the ring. */
@Command(
    name = "status",
    description = {
      "Show the ring's devices, approvers, keys and requests.",
      "Exit codes: 0 shown; 1 local error; 2 coordinator unreachable."
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Override
  public Integer call() throws InterruptedException {
    RingFolder folder = NodeHost.requireRequester(options.existing());
    try (Session session = Session.open(folder)) {
      StatusView status = session.api().status();
      Optional<String> missingRecords = MissingRecords.of(status, session.ring());
      if (session.ring().sequence() < status.record()) {
        fetchRecords(session);
      }
      LocksView locks =
          PolicyDetails.exist(session.ring()) ? session.api().locks() : new LocksView(List.of());
      List<CustodyView.Order> orders =
          PolicyDetails.exist(session.ring()) && status.halted().isEmpty()
              ? session.api().custody().orders()
              : List.of();
      List<DelegationView> delegations =
          PolicyDetails.exist(session.ring()) && status.halted().isEmpty()
              ? session.api().delegations()
              : List.of();
      Software software = session.ring().software();
      // A standby that hangs would delay the status, so only a ring that names builds asks them.
      RunningBuilds running =
          RunningBuilds.survey(
              session,
              folder,
              name -> name.equals(status.coordinator()) || !software.builds().isEmpty());
      if (options.json()) {
        ObjectNode tree =
            json(status, session.ring(), orders).putPOJO("software", running.json(software));
        Console.json(
            PolicyDetails.exist(session.ring())
                ? tree.putPOJO("locks", locks.shares())
                    .putPOJO("delegations", delegations)
                    .putPOJO("copies", CopyState.all(session.ring()))
                : tree);
      } else {
        StatusText.lines(
                status, session.ring(), orders, device -> running.isExcluded(device, software))
            .forEach(Console::print);
        if (!software.builds().isEmpty()) {
          Console.print("software");
          running.lines(software).forEach(line -> Console.print("  " + line));
        }
        if (!locks.shares().isEmpty()) {
          Console.print("locks");
          LockText.lines(locks, session.ring()).forEach(line -> Console.print("  " + line));
        }
        if (!delegations.isEmpty()) {
          Console.print("delegations");
          delegations.forEach(one -> Console.print("  " + DelegationText.line(one)));
        }
        Copies.statusLines(session.ring()).forEach(Console::print);
        if (session.config().coordinators().size() > 1) {
          Console.print("coordinators");
          session
              .api()
              .coordinators()
              .forEach((name, state) -> Console.print("  %-14s %s".formatted(name, state)));
        }
      }
      Consumer<String> out = options.json() ? Console::say : Console::print;
      missingRecords.ifPresent(out);
      ErasingNotice.lines(session.ring(), folder).forEach(out);
      ExpiryNotice.print(session, folder);
    }
    return ExitCode.DONE.code();
  }

  /** Returns the status with each key's epoch and margin, and the pending resharings. */
  private static ObjectNode json(StatusView status, Ring ring, List<CustodyView.Order> orders) {
    ObjectNode tree =
        Json.read("status", Json.write(PolicyDetails.json(status, ring)), ObjectNode.class);
    for (Margin margin : Margin.of(status, ring)) {
      for (JsonNode key : tree.path("keys")) {
        if (key.path("name").asText().equals(margin.key())) {
          ((ObjectNode) key)
              .put("epoch", margin.epoch())
              .put("margin", margin.spare())
              .put("marginText", margin.text());
        }
      }
    }
    return tree.putPOJO("resharings", orders);
  }

  /**
   * Fetches newer configuration records, since another requester may have changed quorums or
   * erasing.
   */
  private static void fetchRecords(Session session) throws InterruptedException {
    try {
      RecordSync.fetch(session);
    } catch (ApiException | EvidenceException | IOException e) {
      Console.say(
          "cannot tell whether erasing was changed after record %d (%s): run countersign admin record"
              .formatted(session.ring().sequence(), Causes.of(e)));
    }
  }
}
