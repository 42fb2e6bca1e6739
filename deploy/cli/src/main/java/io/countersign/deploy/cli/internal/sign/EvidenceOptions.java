package io.countersign.deploy.cli.internal.sign;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.PlainArguments;
import picocli.CommandLine.Option;

/**
 * The {@code --evidence} and {@code --combine} options of {@code sign}. Evidence is opt-in because
 * it names people, and files beside a release are easily published with it.
 */
final class EvidenceOptions {
  private static final String LATER = "later";

  @Option(
      names = "--evidence",
      description = "Also write FILE.evidence, which names who requested, approved and signed.")
  private boolean evidence;

  @Option(
      names = "--combine",
      paramLabel = "now|later",
      defaultValue = "now",
      description =
          "With 'later', write a bundle of partial signatures to --output, for 'countersign"
              + " request combine' to finish offline (default: now).")
  private String combine = "now";

  void take(PlainArguments arguments) {
    evidence = arguments.flag("--evidence");
  }

  /** Returns true if a bundle is written for offline combining, in place of the signature. */
  boolean later() {
    return combine.equals(LATER);
  }

  /** Returns true if evidence is to be written beside the signature. */
  boolean wanted() {
    return evidence;
  }

  /**
   * Rejects contradictory options.
   *
   * @param named true if the user gave {@code --output}
   */
  void check(String mode, boolean named) {
    if (!combine.equals("now") && !later()) {
      throw new CommandFailure(ExitCode.LOCAL, "--combine is now or later, got '" + combine + "'");
    }
    if (later() && (mode.equals("serial") || !named || evidence)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--combine later needs --output BUNDLE and parallel mode (in serial mode the last device"
              + " combines), and excludes --evidence, which the bundle already holds");
    }
  }
}
