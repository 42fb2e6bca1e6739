package io.countersign.deploy.cli.internal.grant;

import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Grants;
import io.countersign.client.internal.Submitter;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.FrozenSigning;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Grant;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign grant}: asks the approvers to let this requester sign alone for a while. */
@Command(
    name = "grant",
    description = {
      "Ask for leave to sign without further approvals.",
      "A grant covers a number of documents, for one key and a time. Approvers decide on it as on"
          + " any request, and do not see the documents. Use it with 'countersign sign FILE"
          + " --grant'. Repeating the command resumes a grant that still waits.",
      "Example: countersign grant --key main --count 20 --valid 2h",
      "Exit codes: 0 approved (the id is printed); 1 local error; 2 remote error; 3 refused; 4"
          + " pending (the id is printed; repeat the command later); 5 cannot succeed at present."
    },
    subcommands = {GrantListCommand.class, GrantEndCommand.class},
    mixinStandardHelpOptions = true)
public final class GrantCommand implements Callable<Integer> {
  private static final Duration SHORTEST = Duration.ofMinutes(5);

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
      names = "--valid",
      paramLabel = "DURATION",
      defaultValue = "2h",
      converter = DurationConverter.Hours.class,
      description =
          "How long the grant lasts from its start (default: 2h; a bare number is hours).")
  private Duration valid = Duration.ZERO;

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

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "60s",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for approval (default: 60s; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (count < 1 || count > Grant.MAX_COUNT) {
      throw usage("give --count, the number of documents, from 1 to " + Grant.MAX_COUNT);
    }
    Optional<Instant> start = start(Instant.now());
    try (Session session = Session.current(options.existing(), Console::say)) {
      Grants.Wish wish =
          new Grants.Wish(key, purposes(session.signingKey(key)), count, start, valid);
      RequestProgress progress = new RequestProgress(Console::say);
      return report(
          Grants.ask(
              session.access(), wish, wait, seen -> progress.accept(FrozenSigning.view(seen))));
    }
  }

  private Optional<Instant> start(Instant now) {
    Duration longest = Duration.ofSeconds(SigningRequest.MAX_VALIDITY_SECONDS);
    if (valid.compareTo(SHORTEST) < 0 || valid.compareTo(longest) > 0) {
      throw usage("--valid must be 5 minutes to 400 days, got " + Durations.text(valid));
    }
    if (from.isEmpty()) {
      return Optional.empty();
    }
    Instant start;
    try {
      start = OffsetDateTime.parse(from.strip()).toInstant();
    } catch (DateTimeParseException e) {
      throw usage(
          "--from is a time with its zone, such as 2031-05-04T09:00Z, got '"
              + Name.printable(from)
              + "'");
    }
    Instant end = start.plus(valid);
    if (end.isBefore(now.plusSeconds(60)) || end.isAfter(now.plus(longest))) {
      throw usage(
          "the grant would end at "
              + end
              + ", but must end within the next 400 days: change --from or --valid");
    }
    return Optional.of(start);
  }

  private List<String> purposes(Ring.KeySet keySet) {
    List<String> has = keySet.record().purposes().names();
    if (has.contains(Purposes.ADMIN)) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "no grant covers the admin key: each change of the ring is approved by itself");
    }
    if (purposes.isEmpty() && has.size() == 1) {
      return has;
    }
    if (purposes.isEmpty() || !has.containsAll(purposes)) {
      throw usage(
          "give --purpose, one or more of those of key " + key + ": " + String.join(", ", has));
    }
    return purposes.stream().distinct().sorted().toList();
  }

  private int report(Answer answer) {
    RequestView view = FrozenSigning.view(answer);
    ExitCode exit = exit(answer);
    Console.say(
        exit == ExitCode.DONE
            ? "the %s with key %s is approved, and ends at %s"
                .formatted(view.name(), view.key(), Instant.ofEpochSecond(view.notAfter()))
            : Outcomes.sentence(view, exit, view.name()));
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

  private static ExitCode exit(Answer answer) {
    if (Submitter.isApproved(answer)) {
      return ExitCode.DONE;
    }
    if (answer.status().hasEnded()) {
      return ExitCode.REFUSED;
    }
    return answer.status().canSucceed() ? ExitCode.PENDING : ExitCode.CANNOT_SUCCEED;
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.LOCAL, message);
  }
}
