package io.countersign.deploy.cli.internal.grant;

import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.grant.GrantRequest;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.NoteOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign request grant}: asks the approvers to let this requester sign alone for a
 * while.
 */
@Command(
    name = "grant",
    description = {
      "Ask for leave to sign without further approvals.",
      "A grant covers a number of documents, for one key and a time. Approvers decide on it as on"
          + " any request, and do not see the documents. Use it with 'countersign sign FILE"
          + " --grant'. Repeating the command resumes a grant that still waits.",
      "Example: countersign request grant --key main --count 20 --valid-for 2h",
      "Exit codes: 0 approved (the id is printed); 1 local error; 2 remote error; 3 refused; 4"
          + " pending (the id is printed; repeat the command later); 5 cannot succeed at present."
    },
    subcommands = {GrantListCommand.class, GrantEndCommand.class},
    mixinStandardHelpOptions = true)
public final class GrantCommand implements Callable<Integer> {

  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--key",
      paramLabel = "NAME",
      defaultValue = "main",
      description = "Name of the key (default: main).")
  private String key = "";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "The number of documents, 1 to 10000. Required.")
  private int count;

  @Option(
      names = "--valid-for",
      paramLabel = "DURATION",
      converter = DurationConverter.Hours.class,
      description =
          "How long the grant lasts from its start (default: 2h; a bare number is hours).")
  private Duration valid = Duration.ofHours(2);

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Its start, such as 2031-05-04T09:00Z (default: now).")
  private String from = "";

  @Option(
      names = "--purpose",
      paramLabel = "PURPOSE",
      split = ",",
      description =
          "What it covers; may be repeated (default: the key's purpose, if it has only one).")
  private List<String> purposes = new ArrayList<>();

  @Mixin private NoteOption note = new NoteOption();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "60s",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for approval (default: 60s; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    GrantRequest request = new GrantRequest(key, purposes, count, from, valid, Instant.now());
    try (Session session =
        Session.current(options.existing(), Console::say, new Patience(wait, Console::say))) {
      return report(request.ask(session, note.text(), wait));
    }
  }

  private int report(Reply reply) {
    RequestView view = RequestOutcomes.view(reply.answer());
    ExitCode exit = Outcomes.exit(reply);
    Console.say(
        exit == ExitCode.DONE
            ? "the %s with key %s is approved, and ends at %s"
                .formatted(view.name(), view.key(), Instant.ofEpochSecond(view.notAfter()))
            : RequestOutcomes.sentence(reply, view.name()));
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("id", view.id());
      result.put("state", view.state());
      result.put("request", view);
      Console.json(result);
    } else {
      Console.print(view.id());
    }
    return exit.code();
  }
}
