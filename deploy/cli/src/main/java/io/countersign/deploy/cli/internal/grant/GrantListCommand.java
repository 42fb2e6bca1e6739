package io.countersign.deploy.cli.internal.grant;

import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.client.internal.Grants;
import io.countersign.coordinator.internal.request.NotableRequestViews;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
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
      "List grants that have not ended.",
      "With a card, it lists every requester's live grants for the keys that you may approve. Without one, it lists this requester's, and names the others on standard error if it may propose changes of the ring.",
      "Example: countersign request grant list",
      "Exit codes: 0 listed; 1 local error; 2 remote error; 3 your card is not accepted."
    },
    mixinStandardHelpOptions = true)
final class GrantListCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (options.isPerson()) {
      listForCard();
    } else {
      listForRequester();
    }
    return ExitCode.DONE.code();
  }

  private void listForCard() throws InterruptedException {
    try (Approver person = options.open()) {
      List<LiveGrant> grants = NotableRequestViews.grants(person.inbox().list());
      if (options.json()) {
        Console.json(grants);
      } else if (grants.isEmpty()) {
        Console.say("the keys of " + person.name() + " have no live grants");
      } else {
        grants.forEach(grant -> Console.print(grant.line()));
      }
    }
  }

  private void listForRequester() throws InterruptedException {
    try (Session session = options.requester()) {
      List<Grants.Listed> grants = Grants.list(session.access().coordinators());
      if (options.json()) {
        Console.json(grants.stream().map(Row::of).toList());
      } else if (grants.isEmpty()) {
        Console.say("this requester has no grants");
      } else {
        grants.forEach(grant -> Console.print(Row.of(grant).line()));
      }
      // Scripts take each line of standard output for a grant that they can use.
      session.api().oversight().grants().stream()
          .filter(grant -> !grant.requester().equals(session.config().requester()))
          .forEach(grant -> Console.say("live grant " + grant.line()));
    }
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
