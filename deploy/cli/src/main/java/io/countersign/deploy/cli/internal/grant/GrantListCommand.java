package io.countersign.deploy.cli.internal.grant;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Grants;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code countersign request grant list}. */
@Command(
    name = "list",
    description = {
      "List this requester's grants that have not ended.",
      "Example: countersign request grant list",
      "Exit codes: 0 listed; 1 local error; 2 remote error."
    },
    mixinStandardHelpOptions = true)
final class GrantListCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Override
  public Integer call() throws InterruptedException {
    try (Session session = Session.open(options.existing())) {
      List<Grants.Listed> grants = Grants.list(session.access().coordinators());
      if (options.json()) {
        Console.json(grants.stream().map(Row::of).toList());
      } else if (grants.isEmpty()) {
        Console.say("this requester has no grants");
      } else {
        grants.forEach(grant -> Console.print(Row.of(grant).line()));
      }
    }
    return ExitCode.DONE.code();
  }

  /** One grant of the output. Times are seconds since 1970. */
  record Row(
      String id,
      String state,
      String key,
      List<String> purposes,
      int used,
      int count,
      long notBefore,
      long notAfter,
      String missing) {
    static Row of(Grants.Listed grant) {
      return new Row(
          grant.id(),
          grant.used() < grant.count() ? grant.state() : "used-up",
          grant.key(),
          grant.purposes(),
          grant.used(),
          grant.count(),
          grant.notBefore(),
          grant.notAfter(),
          grant.missing());
    }

    String line() {
      return "%s  %-10s  key %s (%s), %d of %d used, %s to %s%s"
          .formatted(
              id,
              state,
              key,
              String.join(", ", purposes),
              used,
              count,
              Instant.ofEpochSecond(notBefore),
              Instant.ofEpochSecond(notAfter),
              missing.isEmpty() ? "" : "; " + missing);
    }
  }
}
