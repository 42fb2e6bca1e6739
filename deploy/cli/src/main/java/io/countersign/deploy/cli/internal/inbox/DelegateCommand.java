package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.inbox.Approver;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.EndConverter;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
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
          + " delegate signs with their own card. See docs/delegation.md.",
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
      description = "Let one delegate sign with their own card, and attach the certificate.")
  private boolean plain;

  @Override
  public Integer call() throws InterruptedException {
    if (count.filter(most -> most < 1).isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--count must be at least 1; leave it out for no limit");
    }
    try (Approver person = options.open()) {
      if (name.filter(typed -> !typed.equals(person.name())).isPresent()) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "this is the card of %s, and only '%s' can delegate their own right: a delegate cannot pass it on"
                .formatted(person.name(), Name.printable(name.get())));
      }
      DelegationCertificate terms = draft(person);
      confirmation.require(List.of(consequence(terms)), options.isNonInteractive());
      // Said first, because a failed command may still have installed the delegation.
      Console.say("to end it early: countersign card revoke-delegation " + terms.id());
      DelegationView view = person.delegating().issue(terms);
      if (options.json()) {
        Console.json(view);
      } else {
        Console.print("delegation " + terms.id());
      }
    }
    return ExitCode.DONE.code();
  }

  private DelegationCertificate draft(Approver person) throws InterruptedException {
    try {
      return person
          .delegating()
          .draft(plain, stripped(to), need, until, stripped(keys), count.orElse(0));
    } catch (EvidenceException e) {
      throw new CommandFailure(
          e.check().startsWith("delegation:") ? ExitCode.REFUSED : ExitCode.LOCAL,
          "nothing is signed: " + e.getMessage());
    }
  }

  private static List<String> stripped(List<String> names) {
    return names.stream().map(String::strip).toList();
  }

  private static String consequence(DelegationCertificate terms) {
    return "%s%s can approve and refuse for %s until %s, for %s%s"
        .formatted(
            terms.names().size() > 1 ? "any " + terms.need() + " of " : "",
            String.join(", ", terms.names()),
            terms.principal(),
            Instant.ofEpochSecond(terms.until()),
            terms.keys().isEmpty()
                ? "all keys except the admin key"
                : "key " + String.join(", ", terms.keys()),
            terms.count() == 0 ? "" : "; approved requests: at most " + terms.count());
  }
}
