package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.NewDelegation;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.EndConverter;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign card delegate}: issues a delegation certificate. */
@Command(
    name = "delegate",
    description = {
      "Let others approve in your name until a date.",
      "The delegates' signatures make your held key sign. With --plain, which suits any card, one"
          + " delegate signs with their own card. See docs/approve/delegation.md.",
      "Example: countersign card delegate ada --to ben,cy,dee --need 2 --until 2027-01-06",
      "Exit codes: 0 delegated; 1 local error; 2 coordinator or node unreachable; 3 refused."
    },
    mixinStandardHelpOptions = true)
public final class DelegateCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "Your approver name (default: the card's).")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--to",
      required = true,
      split = ",",
      paramLabel = "PERSON",
      description = "The delegates, up to 8.")
  private List<String> to = new ArrayList<>();

  @Option(
      names = "--need",
      paramLabel = "N",
      description = "The number of delegates who must act together, up to 4 (default: 1).")
  private int need = 1;

  @Option(
      names = "--until",
      required = true,
      paramLabel = "DATE",
      converter = EndConverter.class,
      description =
          "The last day in UTC, a time with a zone, or a duration such as 14d; within 366 days.")
  private Instant until = Instant.EPOCH;

  @Option(
      names = "--keys",
      split = ",",
      paramLabel = "KEY",
      description = "The keys to cover (default: all of yours except the admin key).")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "End after this many approved requests.")
  private Optional<Integer> count = Optional.empty();

  @Option(
      names = "--plain",
      description =
          "Let one delegate sign with their own card, and attach the certificate. It unlocks nothing.")
  private boolean plain;

  @Override
  public Integer call() throws InterruptedException {
    NewDelegation delegation = new NewDelegation(name, to, need, until, keys, count, plain);
    try (Approver person = options.open()) {
      NewDelegation.Result issued =
          delegation.issue(person, confirmation.listener(options.isNonInteractive()));
      if (options.json()) {
        Console.json(issued.view());
      } else {
        Console.print("delegation " + issued.id());
      }
    }
    return ExitCode.DONE.code();
  }
}
