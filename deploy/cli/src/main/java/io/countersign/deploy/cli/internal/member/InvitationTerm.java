package io.countersign.deploy.cli.internal.member;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.protocol.evidence.Name;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Option;

/** The option that says how long an invitation is valid. */
public final class InvitationTerm {
  private static final int MAX_DAYS = 90;

  @Option(
      names = "--days",
      paramLabel = "DURATION",
      defaultValue = "7d",
      converter = DurationConverter.Days.class,
      description = "Validity of the invitation (default: 7d; a bare number is days).")
  private Duration validity = Duration.ZERO;

  /** Checks the invited name and the option, and returns when the invitation expires. */
  public Instant until(String name) {
    if (!Name.isValid(name)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "'" + Name.printable(name) + "' is not 1 to 32 of a-z, 0-9 and '-'");
    }
    if (validity.toMinutes() < 1 || validity.compareTo(Duration.ofDays(MAX_DAYS)) > 0) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--days must be from a minute to " + MAX_DAYS + " days");
    }
    return Clock.systemUTC().instant().plus(validity).truncatedTo(ChronoUnit.SECONDS);
  }
}
