package io.countersign.deploy.cli.internal.ring;

import io.countersign.acme.internal.TrialCa;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.member.LocalService;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.service.ServiceControl;
import io.countersign.admin.internal.setup.TrialSetup;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The crypto service and the CA that {@code up} adds to a running local ring on request.
 *
 * @param trial the cards that approve these steps, if the ring has trial cards
 * @param created true if this command has made the ring, whose changes then need no confirmation
 * @param patience how long a step may take
 */
record TrialAdditions(
    RingOptions options, Optional<TrialSetup> trial, boolean created, Duration patience) {

  /** Adds and unseals the service, if it is wanted and missing. Returns the exit code. */
  int provideService(boolean wanted) throws IOException, InterruptedException {
    LocalService local = new LocalService(home());
    if (local.exists()) {
      Console.say(
          "a service is sealed after each start: see 'countersign service status' and 'service unseal'");
      return ExitCode.DONE.code();
    }
    if (!wanted) {
      return ExitCode.DONE.code();
    }
    int exit = report(change("the crypto service", local::create));
    if (exit == ExitCode.DONE.code()) {
      Console.say(
          "asking the ring to unseal the new service; after each later start, run 'countersign service unseal'");
      exit = FailureHandler.exit(unseal().outcome()).code();
      local.introduction(options.ring().equals(RingOptions.DEFAULT_RING)).forEach(Console::say);
    }
    return exit;
  }

  private ServiceControl.Result unseal() throws IOException, InterruptedException {
    return run(
        wait ->
            ServiceControl.unsealWhenUp(
                options.existing(), LocalService.NODE, patience, wait, listener()),
        result -> result.outcome().isUnfinished() ? List.of(result.status().request()) : List.of());
  }

  /** Adds the trial's root and ACME key, unless they exist. Returns the exit code. */
  int provideCa() throws IOException, InterruptedException {
    TrialCa ca = new TrialCa(home());
    ChangeResult result = change("the trial CA", ca::create);
    if (result.isDone()) {
      ca.introduction().forEach(Console::say);
    }
    return report(result);
  }

  private ChangeResult change(String subject, TrialSetup.Step<ChangeResult> step)
      throws IOException, InterruptedException {
    trial.ifPresent(any -> Console.say("the trial cards approve " + subject));
    return run(
        step,
        result ->
            result.outcome().isUnfinished() ? List.of(result.request().orElse("")) : List.of());
  }

  private <T> T run(TrialSetup.Step<T> step, Function<T, List<String>> waitingRequests)
      throws IOException, InterruptedException {
    return trial.isPresent()
        ? trial.get().approving(step, waitingRequests, PeopleOptions.connection(options), patience)
        : step.run(patience);
  }

  private int report(ChangeResult result) {
    return RingOptions.of(options.home(), options.ring(), /* nonInteractive= */ true)
        .report(result);
  }

  private RingHome home() {
    return new RingHome(options.home(), options.ring(), listener());
  }

  /** With trial cards each step is repeated, and would print its lines each time. */
  private Listener listener() {
    return trial.isPresent()
        ? Listener.SILENT
        : new Confirmation().advisory(created || options.isNonInteractive());
  }
}
