package io.countersign.deploy.cli.internal.sign;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import picocli.CommandLine.Option;

/**
 * What {@code sign} leaves besides the signature, or instead of it. Evidence is asked for and not
 * the rule: it names people, and whoever publishes a file with what lies beside it would publish
 * them.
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
              + " combine' to finish offline (default: now).")
  private String combine = "now";

  /** Whether the signature is made by whoever gets the bundle. */
  boolean later() {
    return combine.equals(LATER);
  }

  /** True if evidence is to be written beside the signature. */
  boolean wanted() {
    return evidence;
  }

  /**
   * Refuses options that contradict each other.
   *
   * @param named whether the user named an output
   */
  void check(String mode, boolean named) {
    if (!combine.equals("now") && !later()) {
      throw new CommandFailure(ExitCode.LOCAL, "--combine is now or later, got '" + combine + "'");
    }
    if (later() && (mode.equals("serial") || !named || evidence)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--combine later wants --output BUNDLE and mode parallel, for the last device of a chain"
              + " has the signature itself; the bundle holds the evidence");
    }
  }
}
