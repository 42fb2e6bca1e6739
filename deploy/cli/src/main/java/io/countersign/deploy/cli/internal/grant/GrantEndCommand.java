package io.countersign.deploy.cli.internal.grant;

import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Grants;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign request grant end}. */
@Command(
    name = "end",
    description = {
      "End a grant of this requester.",
      "The devices are told too, and sign nothing more under it. An approver ends a grant with"
          + " 'countersign refuse'.",
      "Example: countersign request grant end ID",
      "Exit codes: 0 it has ended; 1 local error; 2 coordinator unreachable or no such request; 3"
          + " the request is not a grant."
    },
    mixinStandardHelpOptions = true)
final class GrantEndCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Parameters(paramLabel = "ID", description = "The grant's id, or a unique prefix of it.")
  private String id = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    String digits = RequestIds.digits(id);
    try (Session session = Session.current(options.existing(), Console::say)) {
      RequestView view = RequestOutcomes.view(Grants.end(session.access(), digits));
      if (options.json()) {
        Console.json(view);
      } else {
        Console.print(view.id() + " " + view.state() + ": " + view.reason());
      }
      return (view.over() ? ExitCode.DONE : ExitCode.REMOTE).code();
    }
  }
}
