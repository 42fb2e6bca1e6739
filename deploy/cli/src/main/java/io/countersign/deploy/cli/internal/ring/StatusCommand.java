package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.ring.NodeHost;
import io.countersign.admin.internal.ring.RingStatus;
import io.countersign.admin.internal.session.DelegationText;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.options.PlainArguments;
import io.countersign.deploy.cli.internal.options.PlainCommand;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.unlock.LockText;
import io.countersign.deploy.doctor.internal.InterimWarning;
import io.countersign.deploy.doctor.internal.Publication;
import io.countersign.deploy.doctor.internal.RotationWarnings;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.deploy.local.internal.SharedProcess;
import io.countersign.protocol.evidence.Software;
import java.time.Clock;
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
public final class StatusCommand implements PlainCommand {
  @Mixin private RingOptions options = new RingOptions();

  @Override
  public void take(PlainArguments arguments) {
    options.take(arguments);
  }

  @Override
  public Integer call() throws InterruptedException {
    RingFolder folder = NodeHost.requireRequester(options.existing());
    try (Session session = Session.open(folder)) {
      RingStatus found = RingStatus.read(session, folder, Console::say);
      if (options.json()) {
        Console.json(found.json());
      } else {
        print(found);
        if (session.config().coordinators().size() > 1) {
          Console.print("coordinators");
          session
              .api()
              .coordinators()
              .forEach((name, state) -> Console.print("  %-14s %s".formatted(name, state)));
        }
      }
      Consumer<String> out = options.json() ? Console::say : Console::print;
      Publication.of(session.api(), found.ring(), /* fetch= */ false, Clock.systemUTC().instant())
          .forEach(
              one ->
                  out.accept((one.works() ? "" : "warning: ") + one.subject() + ": " + one.text()));
      found.missingRecords().ifPresent(out);
      InterimWarning.of(session.ring()).ifPresent(out);
      RotationWarnings.of(session.ring().services()).forEach(out);
      SharedProcess.notice(folder).ifPresent(out);
      ErasingNotice.lines(session.ring(), folder).forEach(out);
      ExpiryNotice.print(session, folder);
    }
    return ExitCode.DONE.code();
  }

  private static void print(RingStatus found) {
    Software software = found.ring().software();
    StatusText.lines(
            found.status(),
            found.ring(),
            found.orders(),
            device -> found.running().isExcluded(device, software))
        .forEach(Console::print);
    if (!software.builds().isEmpty()) {
      Console.print("software");
      found.running().lines(software).forEach(line -> Console.print("  " + line));
    }
    if (!found.locks().shares().isEmpty()) {
      Console.print("locks");
      LockText.lines(found.locks(), found.ring()).forEach(line -> Console.print("  " + line));
    }
    if (!found.delegations().isEmpty()) {
      Console.print("delegations");
      found.delegations().forEach(one -> Console.print("  " + DelegationText.line(one)));
    }
    Copies.statusLines(found.ring(), found.copies()).forEach(Console::print);
  }
}
