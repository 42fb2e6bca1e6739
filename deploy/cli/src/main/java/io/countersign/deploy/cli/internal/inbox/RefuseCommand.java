package io.countersign.deploy.cli.internal.inbox;

import io.countersign.protocol.evidence.Dissent;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign refuse}: signs a final refusal with the approver's card. */
@Command(
    name = "refuse",
    description = {
      "Refuse a request with your card.",
      "You cannot take a refusal back. The requester and the other approvers see the reason."
          + " A person's refusal ends a grant, and any request of a key with a veto. Otherwise others can still approve.",
      "Example: countersign refuse REQUEST --reason 'wrong draft' --card ada.card"
          + " --connection local.connection",
      "Exit codes: 0 refused; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 too late, or your card is not accepted; 4 more delegates must sign; 6 the data shown does not match"
          + " the signed request."
    },
    mixinStandardHelpOptions = true)
public final class RefuseCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();
  @Mixin private ForOption behalf = new ForOption();

  @Parameters(paramLabel = "REQUEST", description = "The request id, or a unique prefix of it.")
  private String request = "";

  @Option(
      names = "--reason",
      required = true,
      paramLabel = "TEXT",
      description = "The reason, at most 256 characters.")
  private String reason = "";

  @SuppressWarnings("UnusedVariable") // A refusal never asks, but scripts pass what approve takes.
  @Option(
      names = {"-y", "--yes"},
      description = "Accepted as for 'approve'. A refusal never asks for confirmation.")
  private boolean yes;

  @Override
  public Integer call() throws InterruptedException {
    return Decisions.dissent(options, behalf, request, Dissent.REFUSE, reason);
  }
}
