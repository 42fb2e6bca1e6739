package io.countersign.deploy.cli.internal.change;

import io.countersign.admin.internal.change.ChangeSettings;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.NoteOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every command that changes the ring's configuration. */
public final class ChangeOptions {
  /** The last line of such a command's help. */
  public static final String EXITS =
      "Exit codes: 0 done; 2 coordinator unreachable; 3 refused; 4 waiting for approval;"
          + " 5 cannot succeed at present; 6 integrity failure.";

  @Mixin private Confirmation confirmation = new Confirmation();

  @Mixin private NoteOption note = new NoteOption();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the signature (default: 5m; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--valid-for",
      paramLabel = "DURATION",
      converter = DurationConverter.Hours.class,
      description =
          "How long approvers have, from 1h to 7d (default: 4d if the ring has people, otherwise"
              + " as long as --wait).")
  private Optional<Duration> validFor = Optional.empty();

  @Option(
      names = "--replace-pending",
      description = "Cancel this requester's other changes that still wait for approval.")
  private boolean replacePending;

  @Option(
      names = "--not-local",
      description =
          "Ask the admin key's usual quorums, even if the change concerns only a local class.")
  private boolean notLocal;

  /** Returns options for a step of another command. */
  public static ChangeOptions waiting(Duration wait) {
    ChangeOptions options = new ChangeOptions();
    options.wait = wait;
    return options;
  }

  public Confirmation confirmation() {
    return confirmation;
  }

  public ChangeSettings settings() {
    return new ChangeSettings(wait, validFor, replacePending, notLocal, note.text());
  }

  /** Opens the ring for a change that reports to the terminal. */
  public RingUpdater open(RingOptions options) throws IOException, InterruptedException {
    return RingUpdater.open(
        options.existing(), settings(), confirmation.listener(options.isNonInteractive()));
  }

  /** Opens the ring, runs an operation, prints its result and returns the exit code. */
  public int run(RingOptions options, RingUpdater.Operation operation)
      throws IOException, InterruptedException {
    try (RingUpdater updater = open(options)) {
      return options.report(operation.on(updater));
    }
  }

  /** Like {@link #run}, for a change that needs no further step. */
  public int apply(RingOptions options, RingUpdater.Change change, String done)
      throws IOException, InterruptedException {
    return run(options, updater -> updater.apply(change, done));
  }
}
