package io.countersign.deploy.cli.internal.agent;

import io.countersign.admin.internal.approving.accounts.ConsoleChoice;
import io.countersign.admin.internal.approving.accounts.ConsoleNodes;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.member.InvitationTerm;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign member account invite}: prints a one-time link to a node's web console. */
@Writes({DefaultOutput.INVITATION, DefaultOutput.NAMED_ENROLMENT})
@Command(
    name = "invite",
    description = {
      "Print a one-time link to enrol in a browser.",
      "At a site or in a local ring, it switches a node's console on and starts it. If no node of a local ring may serve the person, it"
          + " first proposes a record that adds one.",
      "Example: countersign member account invite uma --device amber",
      "Example: sudo countersign member account invite uma --device all --enrol",
      "Example: countersign member account invite audit --viewer",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class AgentInviteCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private InvitationTerm term = new InvitationTerm();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(paramLabel = "NAME", description = "The person's name in the ring.")
  private String name = "";

  @Option(names = "--device", paramLabel = "DEVICE", description = "The device to serve, or all.")
  private String device = "";

  @Option(
      names = "--viewer",
      description = "Invite an operator or auditor, who can read but never approves.")
  private boolean viewer;

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description = "The approvers' node that serves the console (default: a suitable one here).")
  private Optional<String> node = Optional.empty();

  @Option(
      names = "--enrol",
      description =
          "Wait for the person's consent phrase, and write NAME.enrol, as 'member account consent' does. The link goes to standard error.")
  private boolean enrol;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Instant until = term.until(name);
    if (viewer != device.isEmpty()) {
      throw Names.mistake("give either --device for an approver, or --viewer");
    }
    ConsoleNodes nodes =
        new ConsoleNodes(
            new RingHome(
                options.home(),
                options.ring(),
                change.confirmation().advisory(options.isNonInteractive())));
    ConsoleChoice choice = ConsoleChoice.of(nodes, name, device, node);
    String host = choice.node();
    if (choice.isNew()) {
      Console.say("no approvers' node here may serve " + name + ", so the ring gets " + host);
      int exit = FailureHandler.exit(nodes.add(host, change.settings(options)).outcome()).code();
      if (exit != ExitCode.DONE.code()) {
        if (options.json()) {
          Console.json(Map.of("exit", exit, "node", host));
        }
        return exit;
      }
    }
    ConsoleNodes.Node at = nodes.started(host);
    String link = at.invite(at.url(), name, choice.device(), until);
    if (enrol) {
      Console.say(link);
    } else if (options.json()) {
      Console.json(Map.of("node", host, "name", name, "link", link, "until", until.toString()));
    } else {
      Console.print(link);
    }
    Console.say(
        "give this link to %s privately; it works once, until %s. %s, run: %scountersign member account consent %s"
            .formatted(
                name,
                until,
                enrol
                    ? "If you end this command before they have enrolled"
                    : "When they tell you their consent phrase",
                SystemPlace.forHome(options.home()).isPresent() ? "sudo " : "",
                name));
    if (at.isSelfSigned() && RingSites.isApprovers(at.ring(), host)) {
      Console.say(
          "browsers warn of this node's self-signed certificate, and may refuse passkeys"
              + at.fingerprint()
                  .map(hash -> ". Have %s compare its SHA-256: %s".formatted(name, hash))
                  .orElse(""));
    } else if (at.isSelfSigned()) {
      Console.say(
          "browsers warn of this node's self-signed certificate, and may refuse passkeys. On this machine, run 'countersign serve console --node %s', and put its address before the link's '#'"
              .formatted(host));
    }
    return enrol ? AgentConsentCommand.after(options, at, name) : ExitCode.DONE.code();
  }
}
