package io.countersign.deploy.cli.internal.inbox;

import io.countersign.protocol.evidence.Dissent;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign request withdraw}: withdraws an approval before any device is asked to sign.
 */
@Command(
    name = "withdraw",
    description = {
      "Withdraw your approval of a request.",
      "This is possible until a device is asked to sign. You may approve once more"
          + " afterwards.",
      "Example: countersign request withdraw REQUEST --card ada.card"
          + " --connection local.connection",
      "Exit codes: 0 withdrawn; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 too late, nothing to withdraw, or your card is not accepted; 4 more delegates must sign; 6 the data"
          + " shown does not match the signed request."
    },
    mixinStandardHelpOptions = true)
public final class WithdrawCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();
  @Mixin private ForOption behalf = new ForOption();

  @Parameters(paramLabel = "REQUEST", description = "The request id, or a unique prefix of it.")
  private String request = "";

  @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, for the audit trail.")
  private String reason = "";

  @Override
  public Integer call() throws InterruptedException {
    return Decisions.dissent(options, behalf, request, Dissent.WITHDRAW, reason);
  }
}
