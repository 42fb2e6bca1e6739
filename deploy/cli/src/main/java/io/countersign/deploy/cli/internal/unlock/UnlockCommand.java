package io.countersign.deploy.cli.internal.unlock;

import io.countersign.admin.internal.approving.unlock.Unlocking;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.NoteOption;
import io.countersign.deploy.cli.internal.options.ProposerOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key unlock}. */
@Command(
    name = "unlock",
    description = {
      "Ask a key's approvers to open its locked shares.",
      "With unlock = arming, each device then keeps its share open until it stops or disarms. With"
          + " unlock = request, the shares open only for a pending resharing, or to renew a lock for changed cards. See docs/administer/keys.md#locked-shares.",
      "Example: countersign key unlock main",
      "Exit codes: 0 nothing is left to unlock; 1 local error; 2 coordinator unreachable; 3"
          + " refused; 4 waiting for approval; 5 cannot succeed at present."
    },
    mixinStandardHelpOptions = true)
public final class UnlockCommand implements Callable<Integer> {

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ProposerOptions who = new ProposerOptions();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private NoteOption note = new NoteOption();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for approvals (default: 5m; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Session session = who.open(options, Console::say, new Patience(wait, Console::say))) {
      RecordSync.refresh(session);
      Unlocking.Result result = new Unlocking(session, key).run(note.text(), wait);
      int exit = FailureHandler.exit(result.outcome()).code();
      if (options.json()) {
        Console.json(
            Map.of(
                "exit", exit, "request", result.request().orElse(""), "shares", result.shares()));
      } else {
        LockText.lines(result.locks(), session.ring(), result.key()).forEach(Console::print);
      }
      return exit;
    }
  }
}
