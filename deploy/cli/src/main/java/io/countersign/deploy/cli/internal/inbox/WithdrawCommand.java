package io.countersign.deploy.cli.internal.inbox;

import io.countersign.protocol.evidence.Dissent;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign withdraw}. */
@Command(
    name = "withdraw",
    description = {
      "Take your approval back, as long as no device was asked to sign. You may approve once more.",
      "Example: countersign withdraw REQUEST --card ada.p12",
      "Exit codes: 0 taken back, 1 local error, 2 not reached or no such request, 3 too late,"
          + " nothing",
      "to take back, or your card does not count, 6 what was shown is not what was asked."
    },
    mixinStandardHelpOptions = true)
public final class WithdrawCommand implements Callable<Integer> {
  @Mixin private Approver.Options options = new Approver.Options();

  @Parameters(paramLabel = "REQUEST", description = "Its id, or a unique prefix of it.")
  private String request = "";

  @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for those who ask later.")
  private String reason = "";

  @Override
  public Integer call() throws InterruptedException {
    return Decisions.dissent(options, request, Dissent.WITHDRAW, reason);
  }
}
