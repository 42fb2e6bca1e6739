package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.inbox.Approver;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign watch}: polls requests and prints their progress until they end. */
@Command(
    name = "watch",
    description = {
      "Follow requests until they end.",
      "Without REQUEST, the command follows all your open requests: with a card, those"
          + " that your devices could sign; without one, those of this requester.",
      "Example: countersign watch REQUEST --wait 1h",
      "Exit codes: 0 all signed; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 one was refused or expired; 4 one is still open after --wait."
    },
    mixinStandardHelpOptions = true)
public final class WatchCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Time to keep retrying an unreachable coordinator, long enough for it to restart. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(1);

  @Mixin private ApproverOptions options = new ApproverOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "REQUEST",
      description = "Id of one request, or a unique prefix (default: all open ones).")
  private String request = "";

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "0",
      converter = DurationConverter.Seconds.class,
      description = "Time limit (default: 0, no limit; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  private final Clock clock = Clock.systemUTC();
  private final Map<String, RequestView> followed = new LinkedHashMap<>();
  private final Map<String, RequestProgress> progress = new HashMap<>();

  /** Fetches the current state of the watched requests. */
  @FunctionalInterface
  private interface Source {
    List<RequestView> now() throws InterruptedException;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (!request.isEmpty()) {
      request = RequestIds.digits(request);
    }
    if (options.isPerson()) {
      try (Approver person = options.open()) {
        return follow(
            request.isEmpty()
                ? () -> person.inbox().list()
                : () -> List.of(person.inbox().show(id(person), POLL).view()));
      }
    }
    try (Session session = options.requester()) {
      return follow(
          request.isEmpty()
              ? () -> session.api().requests()
              : () -> List.of(session.api().show(id(session), POLL)));
    }
  }

  /**
   * Resolves and stores the full id, so that a later request with the same prefix causes no
   * ambiguity.
   */
  private String id(Approver person) throws InterruptedException {
    request = RequestIds.resolve(request, person.inbox());
    return request;
  }

  private String id(Session session) throws InterruptedException {
    request = RequestIds.resolve(request, session.api());
    return request;
  }

  private int follow(Source source) throws InterruptedException {
    Instant end = wait.isZero() ? Instant.MAX : clock.instant().plus(wait);
    Instant reached = clock.instant();
    while (true) {
      try {
        source.now().forEach(this::observe);
        reached = clock.instant();
        if (followed.values().stream().allMatch(view -> view.over() || hasSucceeded(view))) {
          return report();
        }
      } catch (ApiException e) {
        boolean nothingToTell = followed.isEmpty() && !clock.instant().isBefore(end);
        boolean gone = clock.instant().isAfter(reached.plus(RECONNECT_TIMEOUT));
        if (!e.transientFailure() || nothingToTell || gone) {
          throw e;
        }
      }
      if (!clock.instant().isBefore(end) && !followed.isEmpty()) {
        return report();
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
    }
  }

  /** Tracks a request if it was named on the command line or has been seen open. */
  private void observe(RequestView view) {
    if (!view.over() || followed.containsKey(view.id()) || !request.isEmpty()) {
      followed.put(view.id(), view);
      progress.computeIfAbsent(view.id(), id -> new RequestProgress(Console::say)).accept(view);
    }
  }

  /** Returns true for a signed request, and for a batch or grant that is approved or completed. */
  private static boolean hasSucceeded(RequestView view) {
    return List.of(RequestView.SIGNED, RequestView.APPROVED, RequestView.COMPLETED)
        .contains(view.state());
  }

  private int report() {
    ExitCode exit = ExitCode.DONE;
    for (RequestView view : followed.values()) {
      if (hasSucceeded(view)) {
        continue;
      }
      if (!view.over()) {
        exit = ExitCode.PENDING;
      } else if (exit == ExitCode.DONE) {
        exit = ExitCode.REFUSED;
      }
    }
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("requests", followed.values());
      Console.json(result);
    } else {
      followed.values().forEach(view -> Console.print(view.id() + " " + view.state()));
      if (followed.isEmpty()) {
        Console.say("no requests are open");
      }
    }
    return exit.code();
  }
}
