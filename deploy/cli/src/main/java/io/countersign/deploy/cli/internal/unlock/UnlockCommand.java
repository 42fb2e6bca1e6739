package io.countersign.deploy.cli.internal.unlock;

import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.unlock.UnlockRequests;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Signing;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign unlock}. */
@Command(
    name = "unlock",
    description = {
      "Ask a key's approvers to open its locked shares.",
      "With unlock = arming, each device then keeps its share open until it stops or disarms. With"
          + " unlock = request, the shares open only for a pending resharing, or to renew a lock for changed cards. See docs/unlocking.md.",
      "Example: countersign unlock main",
      "Exit codes: 0 no running device is locked; 1 local error; 2 coordinator unreachable; 3"
          + " refused; 4 waiting for approval; 5 cannot succeed at present."
    },
    mixinStandardHelpOptions = true)
public final class UnlockCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(250);

  private static final Duration LOCKING = Duration.ofSeconds(15);
  private static final Duration NEXT_REPORT = Duration.ofSeconds(2);

  @Mixin private RingOptions options = new RingOptions();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for approvals (default: 5m; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Session session = Session.open(options.existing(), Console::say)) {
      RecordSync.refresh(session);
      key = session.key(key).name();
      LocksView locks = await(session, LockState.LOCKING, LOCKING);
      Optional<RequestView> request = UnlockRequests.file(session, key);
      ExitCode exit = ExitCode.DONE;
      if (request.isPresent()) {
        Signing signing =
            new Signing(
                session.api(),
                session.requests(),
                Clock.systemUTC(),
                new RequestProgress(Console::say));
        exit = ended(signing.await(request.get(), wait));
        locks =
            exit == ExitCode.DONE
                ? await(session, LockState.LOCKED, NEXT_REPORT)
                : session.api().locks();
      }
      List<LocksView.Share> shares = shares(locks).toList();
      if (request.isEmpty()
          && !shares.isEmpty()
          && shares.stream().noneMatch(UnlockCommand::isOpen)) {
        Console.say(
            "no device of key "
                + key
                + " is ready to be unlocked: start them, and run this command again");
        exit = ExitCode.CANNOT_SUCCEED;
      }
      if (options.json()) {
        Console.json(
            Map.of(
                "exit",
                exit.code(),
                "request",
                request.map(RequestView::id).orElse(""),
                "shares",
                shares));
      } else {
        LockText.lines(locks, session.ring(), key).forEach(Console::print);
      }
      return exit.code();
    }
  }

  private static boolean isOpen(LocksView.Share share) {
    return share.state().equals(LockState.ARMED) || share.state().equals(LockState.HELD);
  }

  private static ExitCode ended(RequestView view) {
    if (view.state().equals(RequestView.COMPLETED)) {
      Console.say("request " + view.id() + " is completed");
      return ExitCode.DONE;
    }
    Console.say(
        Outcomes.sentence(view, view.over() ? ExitCode.REFUSED : ExitCode.PENDING, view.name()));
    if (view.over()) {
      return ExitCode.REFUSED;
    }
    return view.canSucceed() ? ExitCode.PENDING : ExitCode.CANNOT_SUCCEED;
  }

  private Stream<LocksView.Share> shares(LocksView locks) {
    return locks.shares().stream().filter(share -> share.key().equals(key));
  }

  /** Waits briefly until none of the key's shares is in a state. */
  private LocksView await(Session session, String state, Duration limit)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    LocksView locks = session.api().locks();
    while (shares(locks).anyMatch(share -> share.state().equals(state))
        && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
      locks = session.api().locks();
    }
    return locks;
  }
}
