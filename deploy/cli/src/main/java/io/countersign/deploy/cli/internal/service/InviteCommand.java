package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.service.internal.admin.Calls;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign service invite}: lets an operator enrol a second factor. */
@Writes(DefaultOutput.INVITATION)
@Command(
    name = "invite",
    description = {
      "Print a link with which an operator sets up a second factor.",
      "The link works once, for one day, and only with the operator's password or certificate. The policy must"
          + " give the operator a role.",
      "Example: countersign service invite local:demo"
    })
final class InviteCommand extends AdminCommand {
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(paramLabel = "NAME", description = "The operator's logon name, with its prefix.")
  private String name = "";

  @Override
  ExitCode run(OperatorClient service) throws InterruptedException {
    confirmation.require(
        List.of("Any second factor and session that " + name + " has at this server will end."),
        options().isNonInteractive());
    Calls.Invitation invitation =
        service.post("invite", new Calls.Invite(name), Calls.Invitation.class);
    Console.say("Give this link to " + name + " only. It expires at " + invitation.expires() + ".");
    return print(invitation, List.of(invitation.link()));
  }
}
