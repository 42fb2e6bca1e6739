package io.countersign.deploy.cli.internal.change;

import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.deploy.cli.internal.options.ProposerOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/** The options of every command that changes the ring's configuration. */
public final class ChangeOptions {
  /** The last line of such a command's help. */
  public static final String EXITS =
      "Exit codes: 0 done; 2 coordinator unreachable; 3 refused; 4 waiting for approval;"
          + " 5 cannot succeed at present; 6 integrity failure.";

  @Mixin private ChangeTerms terms = new ChangeTerms();
  @Mixin private ProposerOptions who = new ProposerOptions();
  @Mixin private LoseKeyOption lost = new LoseKeyOption();

  public Confirmation confirmation() {
    return terms.confirmation();
  }

  public ChangeSettings settings(RingOptions options) {
    return terms.settings().by(who.proposer(options));
  }

  /** Returns the ring's directory, which only a requester needs to have. */
  public RingFolder folder(RingOptions options) {
    return who.folder(options);
  }

  /** Opens the ring for a change that reports to the terminal. */
  public RingUpdater open(RingOptions options) throws IOException, InterruptedException {
    return RingUpdater.open(
            folder(options), settings(options), confirmation().advisory(options.isNonInteractive()))
        .losing(lost.keys());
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
