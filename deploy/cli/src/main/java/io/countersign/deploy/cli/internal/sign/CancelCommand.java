package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.internal.Grants;
import io.countersign.client.internal.Patience;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign request cancel}: cancels a pending request of this requester. */
@Command(
    name = "cancel",
    description = {
      "Cancel a pending request.",
      "Only the requester who submitted it can cancel it. A batch or grant ends at the devices too, except a CI job's batch.",
      "Example: countersign request cancel REQUEST",
      "Exit codes: 0 it will not be signed; 1 local error; 2 coordinator unreachable or"
          + " no such request; 3 it is already signed."
    },
    mixinStandardHelpOptions = true)
public final class CancelCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private OidcOptions oidc = new OidcOptions();

  @Parameters(paramLabel = "REQUEST", description = "The request id, or a unique prefix of it.")
  private String request = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    try (SigningSession session =
        oidc.openFor(request, options, new Patience(Duration.ZERO, Console::say))) {
      RequestView view =
          RequestOutcomes.view(Grants.cancel(session.access(), session.requestId(request)));
      if (options.json()) {
        Console.json(view);
      } else {
        Console.print(view.id() + " " + view.state() + ": " + view.reason());
      }
      boolean signed =
          view.state().equals(RequestView.SIGNED) || view.state().equals(RequestView.COMPLETED);
      return (signed ? ExitCode.REFUSED : ExitCode.DONE).code();
    }
  }
}
